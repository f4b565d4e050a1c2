package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// How a server of a local cluster is started: a virtual machine of its own on the jars of its
/// role, with their start-up cache if there is one. `bin/skerry server` does the same without a
/// second Java, for one server that has a machine to itself.
public final class ServerJvm {
  /// The variable with more options for Java.
  public static final String OPTIONS = "SKERRY_SERVER_OPTS";

  private static final String HEAP_DEFAULT = "512m";
  private static final List<String> FLAGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled",
          "-XX:+ExitOnOutOfMemoryError");

  /// A metadata server's commands and calls are many and deep. Compiled in large pieces, each turn
  /// of the load has them compiled again for seconds; and a collection of garbage stops every
  /// caller, so there should be few from the start (ADR 0112).
  private static final List<String> METADATA =
      List.of(
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=800",
          "-XX:MaxInlineLevel=9",
          "-XX:InitialRAMPercentage=100");

  /// Many small servers share a machine: one thread collects garbage.
  private static final String COLLECTOR = "-XX:+UseSerialGC";

  private static final Pattern COLLECTOR_CHOSEN = Pattern.compile("-XX:[+]Use[A-Za-z0-9]*GC");

  private static final Pattern COMPILER_CHOSEN = Pattern.compile("-XX:[+-]?(Tier|Compil).*");

  /// Most servers of a local cluster live for minutes, many on few processors, and never earn back
  /// what the optimising compiler costs. The quick one alone, called early, makes them fast within
  /// seconds.
  private static final List<String> QUICK_COMPILER =
      List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.1");

  /// Workers seal and open, for which they need instructions that only the optimising compiler
  /// uses: at once for that, and otherwise for what is really hot.
  private static final List<String> CIPHERS_FIRST =
      List.of(
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.01");

  /// A cache remembers what was compiled; so all that a load needs should be, soon.
  private static final List<String> EAGER_COMPILER =
      List.of(
          "-XX:Tier4InvocationThreshold=500",
          "-XX:Tier4MinInvocationThreshold=100",
          "-XX:Tier4CompileThreshold=1500",
          "-XX:Tier4BackEdgeThreshold=5000");

  /// A cache of another Java or of other jars is passed over; that is no news for a server's log.
  private static final String SILENT = "-Xlog:aot=off,cds=off,aot*=off,cds*=off";

  private ServerJvm() {}

  /// The command line of one server.
  ///
  /// @param arguments after the main class
  public static List<String> command(
      CommandContext shell, ServerRole role, List<String> arguments) {
    List<String> own = options(shell);
    List<String> options = new ArrayList<>();
    // RSA key generation in `init` is several times slower without the optimizing compiler.
    if (!chosen(own, COMPILER_CHOSEN) && !arguments.contains("init")) {
      options.addAll(role == ServerRole.WORKER ? CIPHERS_FIRST : QUICK_COMPILER);
    }
    Path cache = cache(shell, role);
    if (fits(cache, libraries(shell).resolve(role.word()))) {
      options.addAll(List.of("-XX:AOTCache=" + cache, SILENT));
    }
    return command(shell, role, options, arguments);
  }

  /// The command line of a server that remembers what it loads and compiles, and writes it as a
  /// cache when it ends.
  public static List<String> recording(
      CommandContext shell, ServerRole role, Path cache, List<String> arguments) {
    List<String> options = new ArrayList<>(EAGER_COMPILER);
    options.add("-XX:AOTCacheOutput=" + cache);
    return command(shell, role, options, arguments);
  }

  /// Whether a cache was made after these jars were put there. Java compares their sizes and times,
  /// which are the same for every build of one version.
  private static boolean fits(Path cache, Path jars) {
    try {
      FileTime placed = (FileTime) Files.getAttribute(jars, "unix:ctime");
      return Files.isReadable(cache) && Files.getLastModifiedTime(cache).compareTo(placed) > 0;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /// Where a role's cache is kept.
  public static Path cache(CommandContext shell, ServerRole role) {
    return libraries(shell).resolve(role.word() + ".aot");
  }

  /// What the user adds; it counts more than what is chosen here.
  private static List<String> options(CommandContext shell) {
    return shell.variable(OPTIONS).map(o -> List.of(o.split(" +"))).orElse(List.of());
  }

  private static boolean chosen(List<String> options, Pattern kind) {
    return options.stream().anyMatch(option -> kind.matcher(option).matches());
  }

  private static List<String> command(
      CommandContext shell, ServerRole role, List<String> options, List<String> arguments) {
    List<String> own = options(shell);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + shell.variable("SKERRY_SERVER_HEAP").orElse(HEAP_DEFAULT));
    command.addAll(FLAGS);
    command.addAll(HugePages.ofMachine().options());
    if (role == ServerRole.METADATA) {
      command.addAll(METADATA);
    }
    if (!chosen(own, COLLECTOR_CHOSEN)) {
      command.add(COLLECTOR);
    }
    command.addAll(options);
    command.add("-Djava.library.path=" + libraries(shell).resolve("native"));
    command.addAll(own);
    command.add("-cp");
    command.add(classPath(libraries(shell).resolve(role.word())));
    command.add(role.mainClass());
    command.addAll(arguments);
    return command;
  }

  /// By name: a cache fits only the same jars in the same order.
  private static String classPath(Path dir) {
    try (Stream<Path> files = Files.list(dir)) {
      List<String> jars =
          files.map(Path::toString).filter(file -> file.endsWith(".jar")).sorted().toList();
      return String.join(":", jars);
    } catch (IOException e) {
      throw CommandException.of(dir + ": cannot be read; the distribution is incomplete");
    }
  }

  private static Path libraries(CommandContext shell) {
    return shell.distributionOrFail().resolve("lib");
  }
}
