package io.skerry.testkit.cluster;

import io.skerry.localcluster.ServerRole;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Command lines of the JVMs that tests start. There are hundreds, and most live for seconds.
public final class TestJvm {
  static final String COMMAND_LINE = "io.skerry.cli.Main";

  private static final List<String> FLAGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled",
          "-XX:+UseSerialGC",
          "-XX:+IgnoreUnrecognizedVMOptions", // only Linux knows the next one
          "-XX:+UseTransparentHugePages",
          "-Xlog:pagesize=off");

  private static final List<String> QUICK_COMPILER = List.of("-XX:TieredStopAtLevel=1");

  /// Only the optimising compiler uses the processor's instructions for ciphers.
  private static final List<String> CIPHERS_FIRST =
      List.of(
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.01");

  private TestJvm() {}

  /// The command line of a program that uses the library, to which its arguments may be added.
  ///
  /// @param options Java's, such as the size of the heap
  public static List<String> client(Class<?> main, String... options) {
    List<String> all = new ArrayList<>(AotCaches.options(main.getName()));
    all.addAll(List.of(options));
    return command(main.getName(), all, Libraries.OF_TESTS.dirs());
  }

  /// The same for any main class.
  ///
  /// @param dirs come behind the jars, where caches do not mind them
  static List<String> command(String mainClass, List<String> options, List<Path> dirs) {
    if (System.getProperty("skerry.test.tier", "").equals("default")) {
      throw new IllegalStateException("a test that starts a JVM needs @Tag(\"e2e\")");
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    command.addAll(isClient(mainClass) ? CIPHERS_FIRST : QUICK_COMPILER);
    command.addAll(options);
    command.add("-Djava.library.path=" + Libraries.OF_TESTS.natives());
    command.add("-cp");
    command.add(
        Stream.concat(Libraries.OF_TESTS.jars().stream(), dirs.stream())
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator)));
    command.add(mainClass);
    return command;
  }

  /// Workers are, too.
  static boolean isClient(String mainClass) {
    return !mainClass.equals(ServerRole.METADATA.mainClass())
        && !mainClass.equals(ServerRole.STORAGE.mainClass());
  }
}
