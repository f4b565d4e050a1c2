package io.skerry.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.proto.types.OperatingSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Tests exit codes, one-line errors and help output without a cluster.
class CommandLineRunnerTest {
  @TempDir Path directory = Path.of("");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private CommandContext context() {
    return new CommandContext(
        new GlobalOptions(),
        new Terminal(out, err, false),
        Map.of(),
        directory,
        directory,
        Optional.empty());
  }

  private int run(String... arguments) {
    CommandContext context = context();
    int exitCode = new CommandLineRunner(context).run(arguments);
    context.terminal().flush();
    return exitCode;
  }

  private String error() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mount",
        "unmount",
        "quickstart",
        "dev start",
        "warm",
        "init",
        "enroll",
        "server",
        "backup restore",
        "backup recover",
        "cert issue",
        "node simulate"
      })
  void commandThatNeedsLinuxSaysSoElsewhereAndInItsHelp(String command) throws IOException {
    for (OperatingSystem system : List.of(OperatingSystem.MACOS, OperatingSystem.WINDOWS)) {
      for (String arguments : List.of("", " a b")) {
        err.reset();
        var runner = new CommandLineRunner(context(), system);
        assertEquals(ExitCode.FAILED, runner.run((command + arguments).split(" ", -1)));
        assertTrue(error().matches("skerry: " + command + " needs Linux; .*\n"), error());
      }
    }
    assertEquals(0, out.size());
    try (Stream<Path> created = Files.list(directory)) {
      assertEquals(List.of(), created.toList());
    }
    var runner = new CommandLineRunner(context(), OperatingSystem.WINDOWS);
    assertEquals(ExitCode.DONE, runner.run((command + " --help").split(" ", -1)));
    String help = out.toString(StandardCharsets.UTF_8);
    assertTrue(help.matches("(?s).*Needs\\sLinux\\.\\s+Usage:.*"), help);
  }

  @Test
  void otherCommandsRunOnEverySystem() {
    var runner = new CommandLineRunner(context(), OperatingSystem.WINDOWS);
    assertEquals(ExitCode.DONE, runner.run("sync", "list"), this::error);
  }

  static Stream<String> everyCommand() {
    CommandContext context =
        new CommandContext(
            new GlobalOptions(),
            new Terminal(new ByteArrayOutputStream(), new ByteArrayOutputStream(), false),
            Map.of(),
            Path.of("/"),
            Path.of("/"),
            Optional.empty());
    List<String> names = new ArrayList<>();
    collect(new CommandTable(context).commandLine(""), "", names);
    return names.stream();
  }

  private static void collect(CommandLine line, String prefix, List<String> names) {
    line.getSubcommands()
        .forEach((name, sub) -> {
          if (!name.equals(sub.getCommandName())) {
            return; // an alias
          }
          names.add(prefix + name);
          collect(sub, prefix + name + ' ', names);
        });
  }

  @ParameterizedTest
  @CsvSource({"umount, unmount"})
  void aliasResolvesToCommand(String alias, String name) {
    assertEquals(ExitCode.DONE, run(alias, "--help"));

    String help = out.toString(StandardCharsets.UTF_8);
    assertTrue(help.contains("Usage: skerry " + name), help);
    assertTrue(help.contains("  skerry " + alias + " "), help);
    out.reset();
    assertEquals(ExitCode.DONE, run("--help"));
    assertTrue(out.toString(StandardCharsets.UTF_8).contains(name + ", " + alias), out::toString);
  }

  @ParameterizedTest
  @MethodSource("everyCommand")
  void helpOfEveryCommandShowsExamples(String command) {
    List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
    arguments.add("--help");

    assertEquals(ExitCode.DONE, run(arguments.toArray(String[]::new)));

    String help = out.toString(StandardCharsets.UTF_8);
    assertTrue(help.contains("Usage: skerry " + command), help);
    assertTrue(help.contains("Examples:\n"), help);
    assertTrue(help.contains("  skerry "), help);
    assertEquals("", error());
  }

  @ParameterizedTest
  @CsvSource({
    "ls -z, Unknown option: '-z'",
    "nothing, unknown command: nothing",
    "put onlyone, missing TARGET",
    "stat, PATH",
    "ls relative/path, not a cluster path",
    "mv /demo/a, missing TARGET",
    "ls skerry:///x, missing cluster name",
    "ls http://host/x, unknown scheme",
    "chmod u+q /demo/x, invalid mode",
    "chown : /demo/x, expected OWNER",
    "find /demo -type x, -type must be",
    "find /demo -size 12Q, not a size",
    "dev start --storage many, many",
    "dev start --storage 99, between 1 and",
    "dev partition m1 maybe, on or off",
    "server nonsense --config x, unknown role",
    "join nonsense, not a join token",
    "bench io --size 0, --size must be",
    "bench io --seconds 0, --seconds must be",
    "bench small --path /, --path must be",
    "bench meta --list -1, --list must not",
    "bench meta --fill 1000 --threads 0, --threads must be",
    "bench meta --large 250 --hot, cannot be combined with",
    "namespace set demo colour=red, valid keys: replicas",
    "namespace set demo trash, expected KEY=VALUE",
    "namespace set demo trash=1d trash=2d, duplicate key",
    "namespace set demo leader-site=, missing value",
    "namespace set demo trash=soon, expected trash=DURATION|disabled",
    "namespace set demo quota-bytes=7d, not a size",
    "namespace set demo erasure-coding=rs-1-0, invalid scheme",
    "namespace create demo --replicas 0, replicas must be 1 to 9",
    "token create console c9, role must be",
    "touch -d yesterday /demo/x, invalid time"
  })
  void usageErrorPrintsOneLineAndExitsWithTwo(String line, String expected) {
    assertEquals(ExitCode.USAGE, run(line.split(" ", -1)), line + ": " + error());
    assertOneLine(expected.replace('\'', expected.contains("-z") ? '\'' : '"'));
  }

  @ParameterizedTest
  @CsvSource({
    "ls /demo, no cluster",
    "put . /demo, no cluster",
    "health, no cluster",
    "namespace list, no cluster",
    "-C missing ls /demo, unknown cluster",
    "ls -C missing /demo, unknown cluster"
  })
  void commandsFailWithoutCluster(String line, String expected) {
    assertEquals(ExitCode.FAILED, run(line.split(" ", -1)));
    assertOneLine(expected);
  }

  @ParameterizedTest
  @CsvSource({"ls /demo", "sync add team /data/team", "-C office ls /"})
  void machineThatHasNotJoinedIsToldAboutJoin(String line) {
    assertEquals(ExitCode.FAILED, run(line.split(" ", -1)));
    assertOneLine("skerry join TOKEN");
  }

  @ParameterizedTest
  @CsvSource({
    "snyc a /demo/a, sync",
    "--as bob jion x, join",
    "usr invite bob --groups team, user",
    "user invte bob --groups team, invite",
    "user invite bob --group team, --groups",
    "user invite --gruops=team bob, --groups",
    "namespace lst, list",
    "sync stauts, status",
    "sync ad team /demo/team, add",
    "sync ad --start team /demo/team, add",
    "sync puase team, pause",
    "sync --wach a /demo/a, --watch",
    "sync a /demo/a --direction donw, down",
    "rm --recursiv, --recursive",
    "ls --jsno /demo, --json",
    "namespace set demo verions=3, versions",
    "mount -o writebak /demo ., writeback"
  })
  void typoGetsSuggestion(String line, String meant) {
    assertEquals(ExitCode.USAGE, run(line.split(" ", -1)), error());
    assertOneLine("(did you mean \"" + meant + "\"?)");
  }

  @Test
  void unrelatedWordGetsNoSuggestion() {
    assertEquals(ExitCode.USAGE, run("frobnicate"));
    assertEquals("skerry: unknown command: frobnicate (see: skerry --help)\n", error());
  }

  @Test
  void globalOptionsAreAcceptedBeforeAndAfterCommand() {
    assertEquals(ExitCode.FAILED, run("--as", "bob", "ls", "/demo"));
    assertEquals(ExitCode.FAILED, run("ls", "/demo", "--as", "bob"));
    assertFalse(error().contains("Unknown option"), error());
  }

  @ParameterizedTest
  @CsvSource({"wipe", "start"})
  void devRejectsDirectoryItDidNotCreate(String verb) throws IOException {
    Path key = Files.createDirectories(directory.resolve("etc/keys")).resolve("master.key");
    Files.writeString(key, "the only one");
    assertEquals(ExitCode.FAILED, run("dev", verb, "--dir", "etc"));
    assertOneLine("was not created by skerry dev");
    assertTrue(Files.exists(key));
  }

  @Test
  void wipeRefusesAClusterThatIsNotMarkedAsDisposable() throws IOException {
    Path key = Files.createDirectories(directory.resolve("server/keys")).resolve("master.key");
    Files.writeString(key, "the only one");
    Files.writeString(
        directory.resolve("server/cluster.yaml"), "cluster: c\nidentity: alice\nnodes: []\n");
    assertEquals(ExitCode.FAILED, run("dev", "wipe", "--dir", "server"));
    assertOneLine("may be in production");
    assertTrue(Files.exists(key));
  }

  @Test
  void wipeOfADirectoryWithoutAClusterDeletesNothing() throws IOException {
    Path lock = Files.createDirectories(directory.resolve("notes")).resolve("lock");
    Files.writeString(lock, "the combination");
    assertEquals(ExitCode.DONE, run("dev", "wipe", "--dir", "notes"));
    assertEquals("the combination", Files.readString(lock));
  }

  @Test
  void argumentThatStartsWithAtIsNotReadAsAFile() throws IOException {
    Path options = Files.writeString(directory.resolve("options"), "--help");
    assertEquals(ExitCode.USAGE, run("ls", "@" + options));
    assertOneLine("not a cluster path");
  }

  @Test
  void overlongNameFailsWithOneLineError() {
    assertEquals(ExitCode.FAILED, run("ls", "/demo/" + "x".repeat(256)));
    assertOneLine("File name too long");
  }

  @Test
  void completionIncludesEveryCommand() {
    assertEquals(ExitCode.DONE, run("completion"));

    String script = out.toString(StandardCharsets.UTF_8);
    everyCommand().forEach(name -> assertTrue(script.contains(completionFunction(name)), name));
  }

  /// Returns the name that picocli uses for a command's shell completion function.
  private static String completionFunction(String command) {
    return command.replace(' ', '_').replaceAll("[^A-Za-z0-9_]", "");
  }

  private void assertOneLine(String expected) {
    String text = error();
    assertTrue(text.startsWith("skerry: "), text);
    assertTrue(text.contains(expected), text);
    assertEquals(1, text.lines().count(), text);
  }
}
