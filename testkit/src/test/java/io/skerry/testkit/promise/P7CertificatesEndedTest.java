package io.skerry.testkit.promise;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.server.Certification;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P7: with a server's data and the master key there is a way back in without any certificate.
class P7CertificatesEndedTest {
  @TempDir Path directory;

  @Test
  void administratorAndServerGetNewOnes() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"))) {
      assertRefused(cluster, "admin", "admin", "in use by a running server");
      cluster.stop("m1");
      assertRefused(cluster, "admin", "nobody", "no user");
      assertRefused(cluster, "metadata", "m2", "no metadata server");

      replace(cluster.identity("admin"), certify(cluster, "admin", "admin"));
      replace(
          cluster.server("m1").directory().resolve("conf/tls"), certify(cluster, "metadata", "m1"));
      cluster.restart("m1");

      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      assertFalse(cli.succeed("token", "create", "user", "alice").isEmpty());
    }
  }

  private Path certify(LocalCluster cluster, String role, String name) throws IOException {
    Path folder = directory.resolve(name);
    new Certification(role, name, folder)
        .write(
            directory.resolve("cluster/keys/master.key"),
            cluster.server("m1").directory().resolve("data"));
    return folder;
  }

  private void assertRefused(LocalCluster cluster, String role, String name, String why) {
    String said = assertThrows(IOException.class, () -> certify(cluster, role, name)).toString();
    assertTrue(said.contains(why), said);
  }

  private static void replace(Path old, Path fresh) throws IOException {
    for (String file : List.of("certificate.pem", "key.pem", "authority.pem")) {
      Files.move(fresh.resolve(file), old.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
