package io.skerry.metadata.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.metadata.raft.TestPorts;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// An in-memory HashiCorp Vault server, configured with the commands from docs/operations/keys.md.
/// Tests that use it are skipped if `vault` is not on the PATH.
public final class Vault implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String ROOT = "root-of-a-test";
  private static final String POLICY =
      """
      path "transit/encrypt/skerry" { capabilities = ["update"] }
      path "transit/decrypt/skerry" { capabilities = ["update"] }
      path "transit/rewrap/skerry"  { capabilities = ["update"] }
      """;

  private final Path directory;
  private final int port;
  private final Process server;

  public Vault(Path directory) throws IOException {
    this.directory = directory;
    assumeTrue(isInstalled(), "needs HashiCorp Vault on the PATH");
    port = TestPorts.next();
    TestPorts.next(); // Vault also listens on the next port
    server =
        new ProcessBuilder(
                "vault",
                "server",
                "-dev",
                "-dev-tls",
                "-dev-tls-cert-dir=" + directory,
                "-dev-root-token-id=" + ROOT,
                "-dev-no-store-token",
                "-dev-listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("vault.log").toFile())
            .start();
    await("vault, see " + directory.resolve("vault.log"))
        .atMost(TIMEOUT)
        .until(() -> exitCode("status") == 0);
    run("secrets", "enable", "transit");
    run("write", "-f", "transit/keys/skerry");
    Path policy = directory.resolve("policy.hcl");
    Files.writeString(policy, POLICY);
    run("policy", "write", "skerry", policy.toString());
    changeToken(run("token", "create", "-policy=skerry", "-period=768h", "-field=token"));
  }

  private static boolean isInstalled() {
    String path = System.getenv().getOrDefault("PATH", "");
    return List.of(path.split(":", -1)).stream()
        .anyMatch(pathEntry -> Files.isExecutable(Path.of(pathEntry, "vault")));
  }

  private Process command(String... args) throws IOException {
    List<String> all = new ArrayList<>(List.of("vault"));
    all.addAll(List.of(args));
    ProcessBuilder command = new ProcessBuilder(all).redirectErrorStream(true);
    command
        .environment()
        .putAll(
            Map.of(
                "VAULT_ADDR",
                "https://127.0.0.1:" + port,
                "VAULT_CACERT",
                directory.resolve("vault-ca.pem").toString(),
                "VAULT_TOKEN",
                ROOT));
    return command.start();
  }

  private int exitCode(String... args) throws IOException, InterruptedException {
    Process process = command(args);
    process.getInputStream().transferTo(OutputStream.nullOutputStream());
    return process.waitFor();
  }

  private String run(String... args) throws IOException {
    Process process = command(args);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("vault " + String.join(" ", args) + ": " + output);
    }
    return output;
  }

  /// Returns the key store entry for this server's Transit key.
  public KeyStoreText.Transit entry() {
    return new KeyStoreText.Transit(
        "https://127.0.0.1:" + port,
        "transit",
        "skerry",
        "",
        directory.resolve("vault-token").toString(),
        directory.resolve("vault-ca.pem").toString());
  }

  /// Writes a key store with this key only.
  public void writeStore(Path file) throws IOException {
    SecretFiles.create(
        file, new KeyStoreText(List.of(entry())).text().getBytes(StandardCharsets.US_ASCII));
  }

  void rotate() throws IOException {
    run("write", "-f", "transit/keys/skerry/rotate");
  }

  /// Disables decryption with key versions below `version`.
  void setMinDecryptionVersion(int version) throws IOException {
    run("write", "transit/keys/skerry/config", "min_decryption_version=" + version);
  }

  void changeToken(String text) throws IOException {
    Path file = directory.resolve("vault-token");
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  /// Kills the server, discarding its keys.
  public void stop() {
    server.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    stop();
  }
}
