package io.skerry.testkit.cluster;

import io.skerry.client.JoinedIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// What a server that has joined a test cluster finds in its folder: its configuration and its
/// certificate.
final class JoinedFiles {
  private static final String TLS =
      "tls: {certificate: conf/certificate.pem, key: conf/key.pem, authority:"
          + " conf/authority.pem}\n";

  private JoinedFiles() {}

  /// @param role storage or worker
  /// @return the server, not started
  static ClusterNode write(
      Foundation foundation, ClusterSpec spec, String role, String name, JoinedIdentity joined) {
    boolean stores = role.equals("storage");
    Path folder = foundation.node(name);
    write(
        folder.resolve("conf"),
        role + ".yaml",
        (stores ? storage(foundation, spec) : "") + common(foundation, name, joined) + TLS,
        joined);
    return new ClusterNode(
        name,
        stores ? Foundation.STORAGE_MAIN : Foundation.WORKER_MAIN,
        folder,
        "conf/" + role + ".yaml",
        spec);
  }

  private static String common(Foundation foundation, String name, JoinedIdentity joined) {
    return """
    cluster: %s
    node: %s
    site: %s
    statusListen: 127.0.0.1:%d
    metadataServers: [%s]
    """
        .formatted(
            joined.cluster(),
            name,
            joined.site(),
            foundation.port(),
            String.join(", ", foundation.servers()));
  }

  private static String storage(Foundation foundation, ClusterSpec spec) {
    String address = "127.0.0.1:" + foundation.port();
    return """
    listen: %s
    advertise: %s
    data: data
    capacityBytes: %d
    minFreeBytes: 67108864
    """
        .formatted(address, address, spec.capacityBytes());
  }

  private static void write(Path folder, String file, String yaml, JoinedIdentity joined) {
    try {
      Path conf = Files.createDirectories(folder);
      Files.writeString(conf.resolve("certificate.pem"), joined.certificateChain());
      Files.writeString(conf.resolve("key.pem"), joined.privateKey());
      Files.setPosixFilePermissions(
          conf.resolve("key.pem"), PosixFilePermissions.fromString("rw-------"));
      Files.writeString(conf.resolve("authority.pem"), joined.authority());
      Files.writeString(conf.resolve(file), yaml);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
