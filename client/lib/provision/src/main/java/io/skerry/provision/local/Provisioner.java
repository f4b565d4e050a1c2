package io.skerry.provision.local;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.RaftRole;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Joins servers and users to a local cluster through join tokens, and creates its first namespace.
public final class Provisioner {
  private static final String NAMESPACE = "demo";
  static final String OWNER = "alice";
  private static final int MAX_JOIN_ATTEMPTS = 5;

  private static final Duration TOKEN_TTL = Duration.ofMinutes(10);
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

  private final LocalLayout layout;
  private final Skerry admin;

  public Provisioner(LocalLayout layout, Skerry admin) {
    this.layout = layout;
    this.admin = admin;
  }

  /// Gets a certificate for a server and writes its configuration.
  public void join(LocalNode node) throws IOException {
    JoinedIdentity identity =
        joinWithRetry(
            node.host(),
            () ->
                admin
                    .cluster()
                    .createJoinToken(
                        node.role().role(), node.name(), node.site(), node.rack(), TOKEN_TTL));
    NodeFiles.writeServer(
        layout.node(node.name()),
        identity,
        new NodeFiles.Addresses(
            node.listenAddress(), node.address(), node.statusAddress(), node.joinAddress()),
        layout.masterKey(),
        RaftRole.VOTER);
  }

  /// Returns whether a metadata server is a voter in every metadata group.
  public boolean isVoter(String name) throws SkerryException {
    return admin.cluster().describe().groups().stream()
        .allMatch(group -> group.members().contains(name));
  }

  /// Returns the names of the servers that have registered and were not removed.
  public Set<String> registeredServers() throws SkerryException {
    return admin.cluster().describe().nodes().stream()
        .map(ClusterDescription.Node::name)
        .collect(Collectors.toSet());
  }

  /// Returns whether each storage node is up and either draining or a member of a placement group.
  public boolean arePlaced(List<LocalNode> servers) throws SkerryException {
    ClusterDescription description = admin.cluster().describe();
    Set<Integer> members = new HashSet<>();
    description.placementGroups().forEach(group -> members.addAll(group.nodes()));
    Set<String> placed = new HashSet<>();
    for (ClusterDescription.Node node : description.nodes()) {
      if (node.role() == Role.STORAGE
          && node.isUp()
          && (node.isDraining() || members.contains(node.id()))) {
        placed.add(node.name());
      }
    }
    return servers.stream().allMatch(server -> placed.contains(server.name()));
  }

  /// Returns whether any namespace may store data at a site.
  boolean hasNamespaceAt(String site) throws SkerryException {
    return admin.cluster().namespaces().stream()
        .anyMatch(it -> it.get(NamespaceSetting.SITES).allows(site));
  }

  /// Creates the users alice and bob and the namespace /demo, unless they exist. Everybody is a
  /// writer in it.
  ///
  /// @param settings those of a new namespace that differ from their defaults
  public void createDemo(NamespaceSettings settings) throws IOException {
    for (String name : List.of(OWNER, "bob")) {
      ensureUser(name);
    }
    NamespaceSpec spec =
        NamespaceSpec.of(NAMESPACE).withOwner(OWNER).withDefaultRole(NamespaceRole.WRITER);
    ensureNamespace(spec.with(settings));
  }

  /// Creates a namespace unless it exists.
  public void ensureNamespace(NamespaceSpec spec) throws SkerryException {
    if (admin.cluster().namespaces().stream().noneMatch(it -> it.name().equals(spec.name()))) {
      admin.cluster().createNamespace(spec);
    }
  }

  /// Returns whether every metadata group has a leader.
  public boolean leadersElected() throws SkerryException {
    return admin.cluster().describe().groups().stream().allMatch(it -> it.leader().isPresent());
  }

  private void ensureUser(String name) throws IOException {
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
          joinWithRetry(
              LocalNode.HOST,
              () -> admin.cluster().createJoinToken(Role.USER, name, "", "", TOKEN_TTL));
      NodeFiles.writeIdentity(layout.identityDir(name), identity);
    }
  }

  /// Creates join tokens.
  private interface TokenSource {
    String next() throws SkerryException;
  }

  /// Joins, retrying with a new token if one is rejected. On a busy machine, a request can time out
  /// after it has consumed its token.
  private static JoinedIdentity joinWithRetry(String host, TokenSource tokens) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return JoinClient.join(tokens.next(), List.of(host, "localhost"), JOIN_TIMEOUT);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.TOKEN_REFUSED || attempt == MAX_JOIN_ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
