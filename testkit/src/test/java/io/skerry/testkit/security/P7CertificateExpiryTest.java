package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.server.OfflineCertificateIssuer;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P7: a server's data directory and the master key are enough to regain access without a valid
/// certificate.
@Tag("e2e")
class P7CertificateExpiryTest {
  @TempDir Path directory;

  @Test
  void issuesAdminAndServerCertificatesOffline() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"))) {
      assertRefused(cluster, "admin", "admin", "in use by a running server");
      cluster.stop("m1");
      assertRefused(cluster, "admin", "nobody", "no user");
      assertRefused(cluster, "metadata", "m2", "no metadata server");

      replace(cluster.identity("admin"), issueOffline(cluster, "admin", "admin"));
      replace(
          cluster.server("m1").directory().resolve("conf/tls"),
          issueOffline(cluster, "metadata", "m1"));
      cluster.restart("m1");

      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      assertFalse(cli.succeed("token", "create", "user", "alice").isEmpty());
    }
  }

  @Test
  void commandsWarnTwoWeeksBeforeExpiry() throws Exception {
    assertEquals(List.of(), warnings(15));
    List<String> warnings = warnings(13);
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("your certificate expires at"), warnings::toString);
  }

  /// Returns the warnings of a command run against an unreachable server with a 90-day certificate
  /// that expires in `daysLeft` days.
  private List<String> warnings(int daysLeft) throws Exception {
    Instant issued = Instant.now().minus(Duration.ofDays(90 - daysLeft));
    CertificateAuthority ca = CertificateAuthority.create("test", issued);
    KeyPair pair = CertificateAuthority.newKeyPair();
    X509Certificate certificate =
        ca.issue(new PeerIdentity("test", Role.USER, "alice"), pair.getPublic(), List.of(), issued);
    Path dir = Files.createDirectories(directory.resolve(".config/skerry"));
    Files.writeString(dir.resolve("c"), Pem.encode("CERTIFICATE", certificate.getEncoded()));
    Files.writeString(dir.resolve("a"), Pem.encode("CERTIFICATE", ca.certificate().getEncoded()));
    Files.writeString(dir.resolve("k"), Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
    Files.setPosixFilePermissions(dir.resolve("k"), PosixFilePermissions.fromString("rw-------"));
    Files.writeString(
        dir.resolve("config.yaml"),
        """
        default: test
        clusters:
          test: {servers: ["127.0.0.1:1"], identity: alice}
        identities:
          alice: {certificate: c, key: k, ca: a}
        """);
    return new CliRun(directory)
        .run(List.of("--timeout", "1", "ls", "/demo")).errorLines().stream()
            .filter(line -> line.startsWith("skerry: warning"))
            .toList();
  }

  private Path issueOffline(LocalCluster cluster, String role, String name) throws IOException {
    Path dir = directory.resolve(name);
    new OfflineCertificateIssuer(role, name, dir)
        .write(
            directory.resolve("cluster/keys/master.key"),
            cluster.server("m1").directory().resolve("data"));
    return dir;
  }

  private void assertRefused(LocalCluster cluster, String role, String name, String reason) {
    String message =
        assertThrows(IOException.class, () -> issueOffline(cluster, role, name)).toString();
    assertTrue(message.contains(reason), message);
  }

  private static void replace(Path old, Path replacement) throws IOException {
    for (String file : List.of("certificate.pem", "key.pem", "authority.pem")) {
      Files.move(replacement.resolve(file), old.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
