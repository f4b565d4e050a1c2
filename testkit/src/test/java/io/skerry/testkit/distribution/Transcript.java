package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs shell commands against the assembled distribution, one per line, in a single shell. Every
/// command must succeed unless its comment says `fails with "TEXT"`. The output must contain the
/// TEXT of that comment or of `prints "TEXT"`.
final class Transcript {
  static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

  private static final Pattern EXPECTED = Pattern.compile("# .*(prints|fails with) \"([^\"]+)\"");
  private static final int TIMEOUT_MINUTES = 20;

  /// The home directory of an installed package, to test instead of this build.
  private static final Optional<Path> INSTALLED =
      Optional.ofNullable(System.getProperty("skerry.installed")).map(Path::of);

  private Transcript() {}

  /// Runs the commands in a directory where `./skerry` works, and wipes the local cluster at the
  /// end.
  static void run(Path directory, List<String> commands) throws Exception {
    buildCaches();
    Files.createSymbolicLink(
        directory.resolve("skerry"),
        INSTALLED.map(it -> it.resolve("bin/skerry")).orElse(REPOSITORY.resolve("skerry")));
    StringBuilder script =
        new StringBuilder("trap 'kill $(jobs -p); ./skerry sync stop; ./skerry dev stop' EXIT\n");
    for (int i = 0; i < commands.size(); i++) {
      String command = commands.get(i);
      String negation = command.contains("fails with \"") ? "! " : "";
      script.append(
          "%s{ %s\n} >%d.out 2>&1 || exit; echo $SECONDS >%3$d.ok\n"
              .formatted(negation, command, i));
    }
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("shell.out").toFile());
    builder.environment().put("SKERRY_NO_BUILD", "1");
    builder.environment().put("SKERRY_WARM", "0");
    // These servers end before the optimizing compiler pays off.
    builder.environment().put("SKERRY_SERVER_OPTS", "-XX:TieredStopAtLevel=1");
    builder.environment().put("SKERRY_DIR", directory.resolve(".skerry").toString());
    builder.environment().put("SKERRY_CONFIG", directory.resolve("config.yaml").toString());
    builder.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
    builder.environment().put("TMPDIR", directory.toString());
    Process shell = builder.start();
    if (!shell.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      shell.descendants().forEach(ProcessHandle::destroy);
      shell.destroy();
      shell.waitFor(1, TimeUnit.MINUTES);
    }
    for (int i = 0; i < commands.size(); i++) {
      check(commands.get(i), directory.resolve(i + ".out"), directory.resolve(i + ".ok"));
    }
  }

  /// Builds the startup caches of the CLI and the standalone server, once for each build.
  private static void buildCaches() throws Exception {
    Path script = INSTALLED.orElse(REPOSITORY.resolve("deploy/target/skerry")).resolve("bin/warm");
    Process warm = new ProcessBuilder(script.toString(), "cli").redirectErrorStream(true).start();
    String output = new String(warm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, warm.waitFor(), output);
  }

  private static void check(String command, Path outputFile, Path okFile) throws IOException {
    String output = Files.readString(outputFile);
    String report = "$ " + command + '\n' + output;
    assertTrue(Files.exists(okFile), () -> report + serverMessages(okFile));
    System.out.println("[" + Files.readString(okFile).strip() + " s] " + report);
    Matcher expected = EXPECTED.matcher(command);
    assertTrue(
        !expected.find() || output.contains(expected.group(2)),
        () -> report + serverMessages(okFile));
  }

  private static String serverMessages(Path sibling) {
    try {
      return "server.log:\n" + Files.readString(sibling.resolveSibling("server.log"));
    } catch (IOException e) {
      return "";
    }
  }
}
