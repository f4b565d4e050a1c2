package io.skerry.testkit.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.CommandLineRunner;
import io.skerry.cli.Main;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs CLI commands in this JVM against a test cluster.
///
/// @param home the home and working directory, which contains the client configuration
/// @param environment the environment variables of commands that run in this JVM
public record CliRun(Path home, Map<String, String> environment) {
  public CliRun(Path home) {
    this(home, Map.of());
  }

  /// The exit code and output of a command.
  public record Result(int exitCode, String out, String err) {
    public List<String> errorLines() {
      return err.lines().toList();
    }
  }

  /// Writes a client configuration with the identities of `users`. The first is the default.
  public static CliRun of(LocalCluster cluster, Path home, List<String> users) throws IOException {
    return of(cluster, home, users, cluster.metadataServers());
  }

  /// Writes a client configuration that uses the given metadata server addresses.
  public static CliRun of(LocalCluster cluster, Path home, List<String> users, List<String> servers)
      throws IOException {
    StringBuilder yaml = new StringBuilder("default: test\nclusters:\n  test:\n    servers: [");
    yaml.append(String.join(", ", servers.stream().map(s -> '"' + s + '"').toList()));
    yaml.append("]\n    identity: ").append(users.get(0)).append("\nidentities:\n");
    for (String user : users) {
      Path dir = cluster.identity(user);
      yaml.append("  ").append(user).append(": {certificate: \"");
      yaml.append(dir.resolve("certificate.pem")).append("\", key: \"");
      yaml.append(dir.resolve("key.pem")).append("\", ca: \"");
      yaml.append(dir.resolve("authority.pem")).append("\"}\n");
    }
    Path config = home.resolve(".config/skerry/config.yaml");
    Files.createDirectories(config.getParent());
    Files.writeString(config, yaml.toString());
    return new CliRun(home);
  }

  /// Creates a user and joins with the operator role.
  public static CliRun ofNewOperator(LocalCluster cluster, Path home, String name)
      throws IOException {
    CliRun admin = of(cluster, home.resolve("admin"), List.of("admin"));
    admin.succeed("user", "create", name);
    CliRun operator = new CliRun(home);
    operator.succeed("join", admin.succeed("token", "create", "operator", name));
    return operator;
  }

  /// Returns the start of a command line that runs the CLI in a new JVM with this home directory.
  public List<String> processCommand(String... jvmOptions) {
    List<String> command = new ArrayList<>(List.of("env", "HOME=" + home));
    command.addAll(TestJvm.client(Main.class, jvmOptions));
    return command;
  }

  public Result run(List<String> arguments) {
    return run(arguments, new ByteArrayOutputStream());
  }

  /// Runs a command with the given standard output.
  public Result run(List<String> arguments, ByteArrayOutputStream out) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CommandContext context =
        new CommandContext(
            new GlobalOptions(),
            new Terminal(out, err, false),
            environment,
            home,
            home,
            Optional.empty());
    int exitCode = new CommandLineRunner(context).run(arguments.toArray(String[]::new));
    context.terminal().flush();
    return new Result(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /// Asserts that a command exits with 1 and that its standard output contains all the texts.
  public void assertReportsFailure(List<String> arguments, String... texts) {
    Result result = run(arguments);
    assertEquals(1, result.exitCode(), result.toString());
    for (String text : texts) {
      assertTrue(result.out().contains(text), () -> text + " is not in " + result);
    }
  }

  /// Runs a command, asserts that it succeeds, and returns its stripped standard output.
  public String succeed(String... arguments) {
    Result result = run(List.of(arguments));
    assertEquals(0, result.exitCode(), () -> Arrays.toString(arguments) + ": " + result.err());
    return result.out().strip();
  }
}
