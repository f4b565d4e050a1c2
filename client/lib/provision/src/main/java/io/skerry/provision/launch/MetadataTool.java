package io.skerry.provision.launch;

import io.skerry.client.config.Yaml;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the offline commands of the metadata server in a subprocess. Each method throws
/// [ProvisionException] if its command fails.
public record MetadataTool(ServerJvm jvm) {
  private static final Pattern CLUSTER = Pattern.compile("\"cluster\"\\s*:\\s*\"([^\"]+)\"");

  /// Generates the keys and server directories that a spec file describes.
  ///
  /// @return the cluster name
  public String initialize(Path spec, int timeoutSeconds) throws IOException {
    List<String> command =
        jvm.command(ServerRole.METADATA, List.of("init", "--spec", spec.toString()));
    Path outputFile = Files.createTempFile("skerry-init", ".log");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(outputFile.toFile())
              .start();
      if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw ProvisionException.of("init timed out after " + timeoutSeconds + " s");
      }
      String text = Files.readString(outputFile);
      Matcher matcher = CLUSTER.matcher(text);
      if (process.exitValue() != 0 || !matcher.find()) {

        throw ProvisionException.of("init failed: " + lastLine(text).orElse("no error output"));
      }
      return matcher.group(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ProvisionException.of("interrupted");
    } finally {
      Files.deleteIfExists(outputFile);
    }
  }

  /// Finds a backup in an external store and checks that the master key decrypts it.
  public BackupDescription describe(StoreBackupSource source) throws IOException {
    List<String> lines = new ArrayList<>();
    runWithSpec(List.of("describe-backup"), source.spec(), lines::add);
    return BackupDescription.of(Yaml.parse("the backup's description", String.join("\n", lines)));
  }

  /// Like [#initialize], but restores a backup from an external store.
  ///
  /// @param standalone whether the metadata server will have a single storage node and worker, with
  ///   the names that [#describe] returns
  /// @param warnings receives a line for each setting that these servers cannot satisfy
  public void restore(
      Path spec, StoreBackupSource source, boolean standalone, Consumer<String> warnings)
      throws IOException {
    Map<String, Object> values = source.spec();
    values.put("standalone", standalone);
    runWithSpec(List.of("restore", spec.toString()), values, warnings);
  }

  /// Runs a command whose last argument is a file with these values.
  private void runWithSpec(
      List<String> arguments, Map<String, Object> values, Consumer<String> output)
      throws IOException {
    Path file = Files.createTempFile("skerry-source", ".yaml");
    try {
      Files.writeString(file, Yaml.text(values));
      run(Stream.concat(arguments.stream(), Stream.of(file.toString())).toList(), output);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /// Writes a backup from the data directories of stopped servers, which are not modified.
  ///
  /// @param output receives the command's report line by line, as in the other methods
  public void recover(Path backup, Path masterKey, List<Path> survivors, Consumer<String> output)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("recover", backup.toString(), masterKey.toString()));
    survivors.forEach(dir -> arguments.add(dir.toString()));
    run(arguments, output);
  }

  /// A certificate to issue.
  ///
  /// @param role `admin` or `metadata`
  /// @param dir a new directory for the certificate, private key and CA certificate
  public record CertificateRequest(String role, String name, Path dir) {}

  /// Signs a certificate with the CA key in the data directory of a stopped server.
  public void issueCertificate(
      CertificateRequest request, Path masterKey, Path data, Consumer<String> output)
      throws IOException {
    run(
        List.of(
            "issue-cert",
            request.role(),
            request.name(),
            request.dir().toString(),
            masterKey.toString(),
            data.toString()),
        output);
  }

  /// Runs the placement planner on the topology in a spec file.
  public void simulate(Path spec, Consumer<String> output) throws IOException {
    run(List.of("simulate", "--spec", spec.toString()), output);
  }

  /// Runs the command and forwards its output. Its last line on standard error explains a failure.
  private void run(List<String> arguments, Consumer<String> output) throws IOException {
    List<String> command = jvm.command(ServerRole.METADATA, arguments);
    Path errors = Files.createTempFile("skerry-tool", ".log");
    try {
      Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
      try (var lines = process.inputReader()) {
        process.getOutputStream().close();
        lines.lines().forEach(output);
        if (process.waitFor() != 0) {
          throw ProvisionException.of(
              lastLine(Files.readString(errors)).orElse(arguments.getFirst() + " failed"));
        }
      } finally {
        process.destroy();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ProvisionException.of("interrupted");
    } finally {
      Files.deleteIfExists(errors);
    }
  }

  private static Optional<String> lastLine(String text) {
    return text.lines().filter(line -> !line.isBlank()).reduce((first, second) -> second);
  }
}
