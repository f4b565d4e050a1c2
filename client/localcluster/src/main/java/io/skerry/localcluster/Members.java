package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Joins servers and users to a local cluster through join tokens, and creates its first namespace.
public final class Members {
  private static final String NAMESPACE = "demo";
  static final String OWNER = "alice";
  private static final int ATTEMPTS = 5;

  /// The default replica count of a namespace.
  public static final int REPLICAS = 3;

  private static final Duration TOKEN = Duration.ofMinutes(10);
  private static final Duration JOIN = Duration.ofSeconds(30);

  private final LocalLayout layout;
  private final Skerry admin;

  public Members(LocalLayout layout, Skerry admin) {
    this.layout = layout;
    this.admin = admin;
  }

  /// Gets a certificate for a server and writes its configuration.
  public void join(LocalNode node) throws IOException {
    JoinedIdentity identity =
        joined(
            node.host(),
            () ->
                admin
                    .cluster()
                    .createToken(node.role().word(), node.name(), node.site(), node.rack(), TOKEN));
    NodeFiles.writeServer(
        layout.node(node.name()),
        identity,
        new NodeFiles.Addresses(
            node.listenAddress(), node.address(), node.statusAddress(), node.joinAddress()),
        layout.masterKey(),
        false);
  }

  /// Returns whether a metadata server is a voter in every metadata group.
  boolean votes(String name) throws SkerryException {
    return admin.cluster().describe().groups().stream()
        .allMatch(group -> group.members().contains(name));
  }

  /// Returns whether each storage node is up and either draining or a member of a placement group.
  boolean placed(List<ServerProcess> servers) throws SkerryException {
    ClusterDescription description = admin.cluster().describe();
    Set<Integer> members = new HashSet<>();
    description.placementGroups().forEach(group -> members.addAll(group.nodes()));
    Set<String> placed = new HashSet<>();
    for (ClusterDescription.Node node : description.nodes()) {
      if (node.role().equals(ServerRole.STORAGE.word())
          && node.state().equals("up")
          && (node.draining() || members.contains(node.id()))) {
        placed.add(node.name());
      }
    }
    return servers.stream().allMatch(server -> placed.contains(server.node().name()));
  }

  /// Creates the users alice and bob and the namespace /demo, unless they exist.
  public void people(int storageNodes) throws IOException {
    for (String name : List.of(OWNER, "bob")) {
      user(name);
    }
    namespace(NamespaceSpec.of(NAMESPACE).withOwner(OWNER), storageNodes);
  }

  /// Creates a namespace unless it exists, with at most one replica per storage node.
  void namespace(NamespaceSpec spec, int storageNodes) throws SkerryException {
    if (admin.cluster().namespaces().stream().noneMatch(it -> it.name().equals(spec.name()))) {
      boolean few = storageNodes < REPLICAS;
      admin.cluster().createNamespace(few ? spec.withReplicas(storageNodes, storageNodes) : spec);
    }
  }

  /// Returns whether every metadata group has a leader.
  boolean leadersElected() throws SkerryException {
    return admin.cluster().describe().groups().stream().allMatch(it -> it.leader().isPresent());
  }

  private void user(String name) throws IOException {
    List<UserAccount> users = admin.cluster().users();
    if (users.stream().noneMatch(user -> user.name().equals(name))) {
      try {
        admin.cluster().createUser(name, 0, List.of());
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
          throw e;
        }
      }
    }
    if (!layout.hasIdentity(name)) {
      JoinedIdentity identity =
          joined(LocalNode.HOST, () -> admin.cluster().createToken("user", name, "", "", TOKEN));
      NodeFiles.writeIdentity(layout.identityDir(name), identity);
    }
  }

  /// Creates join tokens.
  private interface Tokens {
    String next() throws SkerryException;
  }

  /// Joins, retrying with a new token if one is rejected. On a busy machine, a request can time out
  /// after it has consumed its token.
  private static JoinedIdentity joined(String host, Tokens tokens) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return JoinClient.join(tokens.next(), List.of(host, "localhost"), JOIN);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.TOKEN_REFUSED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
