package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.security.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ConsoleCommandTest {
  @TempDir private Path home;
  private CliRun cli;
  private String certificate;
  private String key;

  /// Configures a server address that nothing listens on.
  @BeforeEach
  void configure(LocalCluster cluster) throws IOException {
    cli = CliRun.of(cluster, home, List.of("alice"), List.of("127.0.0.1:1"));
    Path conf = cluster.server("m1").directory().resolve("conf/tls");
    certificate = conf.resolve("certificate.pem").toString();
    key = conf.resolve("key.pem").toString();
  }

  @Test
  void signsInWithoutServersAndReplacesUsedLink(LocalCluster cluster) throws Exception {
    Path file = home.resolve("link.txt");
    try (Running running = new Running("--link-file", "link.txt", "--no-loopback-tls");
        TestConsole client = new TestConsole(cluster, "bob")) {
      assertNull(running.url().getFragment());
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      String first = Files.readString(file);
      String session = client.logIn(URI.create(first.strip())).ok().get("token").asString();
      var request =
          client
              .anonymous(running.url() + "api/session")
              .header("Authorization", "Bearer " + session);
      assertEquals("alice", client.send(request).ok().get("user").asString());

      await().atMost(Duration.ofMinutes(1)).until(() -> !Files.readString(file).equals(first));
      client.logIn(URI.create(Files.readString(file).strip())).ok();
    }
    assertFalse(Files.exists(file));
  }

  @Test
  void servesTlsOnlyForNamesInTheCertificate() throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry(
        "console", Pem.certificates(Files.readString(Path.of(certificate))).getFirst());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);

    try (Running running = new Running("--tls-cert", certificate, "--tls-key", key)) {
      URI url = running.url();
      assertEquals("https", url.getScheme());
      Callable<Socket> connect =
          () ->
              tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), url.getPort());
      assertEquals(200, TestConsole.rawStatus(connect.call(), url.getAuthority(), "/"));
      assertEquals(421, TestConsole.rawStatus(connect.call(), "evil.example", "/"));
    }
  }

  @Test
  void choosesAnotherPortOnlyByDefault() throws Exception {
    try (Running first = new Running();
        Running second = new Running()) {
      assertNotEquals(first.url().getPort(), second.url().getPort());
      assertEquals("https", first.url().getScheme());
      var plain = new Socket(InetAddress.getLoopbackAddress(), first.url().getPort());
      assertEquals(400, TestConsole.rawStatus(plain, first.url().getAuthority(), "/"));
      assertRefused("cannot listen on 127.0.0.1", "--listen", first.url().getAuthority());
    }
  }

  @Test
  void refusesUnsafeOptions(LocalCluster cluster) throws IOException {
    String otherKey = cluster.identity("bob").resolve("key.pem").toString();

    assertRefused("given together", "--tls-cert", certificate);
    assertRefused("not a PEM certificate", "--tls-cert", key, "--tls-key", key);
    assertRefused(
        "not an unencrypted PEM key", "--tls-cert", certificate, "--tls-key", certificate);
    assertRefused("not the RSA or EC key of", "--tls-cert", certificate, "--tls-key", otherKey);
    assertRefused("directory is missing", "--link-file", "no/link");
    Path notes = Files.writeString(home.resolve("notes"), "keep");
    assertRefused("is not a login link", "--link-file", "notes");
    assertEquals("keep", Files.readString(notes));
  }

  private void assertRefused(String message, String... options) {
    CliRun.Result result = cli.run(command(options));
    assertNotEquals(0, result.exitCode());
    assertTrue(result.err().contains(message), result.err());
  }

  private static List<String> command(String... options) {
    return Stream.concat(Stream.of("console", "--json"), Stream.of(options)).toList();
  }

  private final class Running implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Future<CliRun.Result> result;

    Running(String... options) {
      result = thread.submit(() -> cli.run(command(options), out));
    }

    URI url() throws IOException {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> result.isDone() || out.toString(UTF_8).contains("}"));
      assertFalse(result.isDone(), () -> result.resultNow().err());
      return URI.create(new ObjectMapper().readTree(out.toByteArray()).get("url").asString());
    }

    @Override
    public void close() {
      thread.shutdownNow();
      thread.close();
      assertEquals(0, result.resultNow().exitCode(), result.resultNow().err());
    }
  }
}
