package io.skerry.testkit.cluster;

import io.skerry.client.Skerry;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs a cluster in a separate process, for tests that use an older JDK than the servers need.
///
/// Usage: `ClusterProcess DIR NAMESPACE...`. Creates the namespaces, owned by alice, in addition to
/// `/demo`. When the cluster is ready, writes a client configuration to `DIR` with the profile
/// `test` and one profile per namespace.
public final class ClusterProcess {
  /// Name of the client configuration file in `DIR`.
  public static final String CONFIG = "client.yaml";

  private static final List<String> USERS = List.of("alice", "bob", "admin");

  private ClusterProcess() {}

  /// Runs until standard input is closed.
  public static void main(String[] arguments) throws IOException {
    Path dir = Path.of(arguments[0]).toAbsolutePath();
    List<String> namespaces = List.of(arguments).subList(1, arguments.length);
    try (LocalCluster cluster = LocalCluster.start(ClusterSpec.standard(), dir)) {
      try (Skerry admin = cluster.connect("admin")) {
        for (String namespace : namespaces) {
          admin.cluster().createNamespace(TestNamespaces.plain(namespace).withOwner("alice"));
        }
      }
      DurableFiles.replace(
          dir.resolve(CONFIG), config(cluster, namespaces), FileProtection.READABLE);
      while (System.in.read() >= 0) {
        // Discard input until end of file.
      }
    }
  }

  static String config(LocalCluster cluster, List<String> namespaces) {
    StringBuilder yaml = new StringBuilder("default: test\nclusters:\n");
    String servers = String.join(", ", cluster.metadataServers());
    yaml.append("  test: {servers: [%s], identity: alice, site: a}\n".formatted(servers));
    for (String profile : namespaces) {
      yaml.append("  %s: {servers: [%s], identity: alice}\n".formatted(profile, servers));
    }
    yaml.append("identities:\n");
    for (String user : USERS) {
      Path identity = cluster.identity(user);
      yaml.append("  %s:\n".formatted(user));
      yaml.append("    certificate: %s\n".formatted(identity.resolve("certificate.pem")));
      yaml.append("    key: %s\n".formatted(identity.resolve("key.pem")));
      yaml.append("    ca: %s\n".formatted(identity.resolve("authority.pem")));
    }
    return yaml.toString();
  }
}
