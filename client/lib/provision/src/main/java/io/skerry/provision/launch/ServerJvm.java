package io.skerry.provision.launch;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Builds the JVM command line of a local cluster's server from its role's jars and AOT cache.
/// `bin/skerry server` is the equivalent for a server on a dedicated machine.
///
/// @param distribution the directory that contains `bin` and `lib`
public record ServerJvm(Path distribution, ProcessEnvironment environment) {
  /// Environment variable with additional JVM options.
  public static final String OPTIONS = "SKERRY_SERVER_OPTS";

  /// Environment variable that `bin/skerry` sets to the directory with current AOT caches.
  static final String CACHES = "SKERRY_CACHES";

  private static final String DEFAULT_HEAP = "512m";
  private static final List<String> FLAGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dcom.amazon.corretto.crypto.provider.useExternalLib=true",
          "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled",
          "-XX:Flags=/dev/null", // or else the JVM looks in the working directory
          "-XX:CompileCommandFile=/dev/null",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+UnlockDiagnosticVMOptions", // the following keep idle JVM threads asleep
          "-XX:-G1UseConcRefinement",
          "-XX:G1PeriodicGCInterval=86400000",
          "-XX:AsyncDeflationInterval=10000",
          "-XX:ServiceThreadCleanupInterval=10000");

  /// Limits inlining, because a metadata server's deep call chains otherwise take seconds to
  /// recompile whenever the workload changes. Starts with the full heap to reduce GC pauses (ADR
  /// 0032).
  private static final List<String> METADATA_FLAGS =
      List.of(
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=800",
          "-XX:MaxInlineLevel=9",
          "-XX:InitialRAMPercentage=100");

  /// Single-threaded, because many small servers share the machine.
  private static final String COLLECTOR = "-XX:+UseSerialGC";

  private static final Pattern COLLECTOR_OPTION = Pattern.compile("-XX:[+]Use[A-Za-z0-9]*GC");

  private static final Pattern COMPILER_OPTION = Pattern.compile("-XX:[+-]?(Tier|Compil).*");

  /// Uses only C1, with low thresholds. Local servers are usually short-lived and share few CPUs,
  /// so C2 compilation would not pay off.
  private static final List<String> QUICK_COMPILER =
      List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.1");

  /// Without the native cipher, workers need the AES-GCM intrinsics, which only C2 provides.
  /// Compiles the cipher code early, and other code only when it is very hot.
  private static final List<String> CIPHERS_FIRST =
      List.of(
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.01");

  /// Lowers the C2 thresholds so that a short training run records all hot methods in the AOT
  /// cache.
  private static final List<String> EAGER_COMPILER =
      List.of(
          "-XX:Tier4InvocationThreshold=500",
          "-XX:Tier4MinInvocationThreshold=100",
          "-XX:Tier4CompileThreshold=1500",
          "-XX:Tier4BackEdgeThreshold=5000");

  /// Suppresses warnings about a cache from a different JDK or build, which the JVM simply ignores.
  private static final String NO_AOT_LOGGING = "-Xlog:aot=off,cds=off,aot*=off,cds*=off";

  /// Returns the command line of a server.
  ///
  /// @param arguments the arguments of the main class
  public List<String> command(ServerRole role, List<String> arguments) {
    List<String> userOptions = userOptions();
    List<String> options = new ArrayList<>();
    // RSA key generation is several times slower without the optimizing compiler.
    boolean generatesKeys = arguments.contains("init") || arguments.contains("restore");
    if (!hasOption(userOptions, COMPILER_OPTION) && !generatesKeys) {
      options.addAll(role == ServerRole.WORKER ? CIPHERS_FIRST : QUICK_COMPILER);
    }
    environment
        .variable(CACHES)
        .map(dir -> Path.of(dir, role.label() + ".aot"))
        .filter(Files::isReadable)
        .ifPresent(cache -> options.addAll(List.of("-XX:AOTCache=" + cache, NO_AOT_LOGGING)));
    return command(role, options, arguments);
  }

  /// Returns the command line of a training run, which writes an AOT cache on exit.
  public List<String> trainingCommand(ServerRole role, Path cache, List<String> arguments) {
    List<String> options = new ArrayList<>(EAGER_COMPILER);
    options.add("-XX:AOTCacheOutput=" + cache);
    return command(role, options, arguments);
  }

  /// Returns the user's JVM options, which override the defaults here.
  private List<String> userOptions() {
    return environment.variable(OPTIONS).map(o -> List.of(o.split(" +"))).orElse(List.of());
  }

  private static boolean hasOption(List<String> options, Pattern kind) {
    return options.stream().anyMatch(option -> kind.matcher(option).matches());
  }

  private List<String> command(ServerRole role, List<String> options, List<String> arguments) {
    List<String> userOptions = userOptions();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + environment.variable("SKERRY_SERVER_HEAP").orElse(DEFAULT_HEAP));
    command.addAll(FLAGS);
    command.addAll(HugePages.detect().jvmOptions());
    if (role == ServerRole.METADATA) {
      command.addAll(METADATA_FLAGS);
    }
    if (!hasOption(userOptions, COLLECTOR_OPTION)) {
      command.add(COLLECTOR);
    }
    command.addAll(options);
    command.add("-Djava.library.path=" + libraries().resolve("native"));
    command.addAll(userOptions);
    command.add("-cp");
    command.add(classPath(libraries().resolve(role.label())));
    command.add(role.mainClass());
    command.addAll(arguments);
    return command;
  }

  /// Sorts the jars by name, because an AOT cache requires an identical class path.
  private static String classPath(Path dir) {
    try (Stream<Path> files = Files.list(dir)) {
      List<String> jars =
          files.map(Path::toString).filter(file -> file.endsWith(".jar")).sorted().toList();
      return String.join(":", jars);
    } catch (IOException e) {
      throw ProvisionException.of(dir + ": cannot be read; the distribution is incomplete");
    }
  }

  private Path libraries() {
    return distribution.resolve("lib");
  }
}
