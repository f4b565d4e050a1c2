package io.skerry.storage.testing;

import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A node directory with the layout that `dev start` and `join` create: `conf` (including
/// certificates) and `data`.
public record TestNodeDirectory(Path directory, String name, int port, int statusPort) {
  public static TestNodeDirectory create(
      Path directory, TestCa ca, String name, List<String> metadataServers) throws Exception {
    return create(directory, ca, ca.issue(Role.STORAGE, name), name, metadataServers);
  }

  public static TestNodeDirectory create(
      Path directory, TestCa ca, MutualTls tls, String name, List<String> metadataServers)
      throws Exception {
    TestNodeDirectory dir =
        new TestNodeDirectory(directory, name, TestPorts.next(), TestPorts.next());
    TestCa.write(tls, directory.resolve("conf/tls"));
    Files.writeString(
        dir.config(),
        """
        cluster: %s
        node: %s
        listen: 127.0.0.1:%d
        advertise: 127.0.0.1:%d
        statusListen: 127.0.0.1:%d
        dataDir: data
        minFreeSpace: 1048576
        metadataServers: [%s]
        tls:
          certificate: conf/tls/certificate.pem
          key: conf/tls/key.pem
          ca: conf/tls/authority.pem
        """
            .formatted(
                ca.cluster(),
                name,
                dir.port,
                dir.port,
                dir.statusPort,
                String.join(", ", metadataServers)));
    return dir;
  }

  public Path config() {
    return directory.resolve("conf/storage.yaml");
  }

  public String address() {
    return "127.0.0.1:" + port;
  }
}
