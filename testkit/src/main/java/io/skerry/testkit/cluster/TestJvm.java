package io.skerry.testkit.cluster;

import io.skerry.provision.ServerRole;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the command lines of test subprocesses. They are tuned for fast startup, because a test
/// run starts hundreds of short-lived JVMs.
public final class TestJvm {
  static final String CLI_MAIN_CLASS = "io.skerry.cli.Main";

  private static final List<String> FLAGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
          "-Daws.disableEc2Metadata=true",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled",
          "-XX:TieredStopAtLevel=1", // the native cipher needs no C2
          "-XX:+UseSerialGC",
          "-XX:+IgnoreUnrecognizedVMOptions", // the next option is Linux-only
          "-XX:+UseTransparentHugePages",
          "-Xlog:pagesize=off");

  /// The coverage agent of the test JVM, if it has one.
  private static final List<String> AGENTS =
      ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
          .filter(option -> option.startsWith("-javaagent:") && option.contains("jacoco"))
          .toList();

  private TestJvm() {}

  static boolean isDefaultTier() {
    return System.getProperty("skerry.test.tier", "").equals("default");
  }

  /// Returns a mutable command line for a client program, to which the caller may add arguments.
  ///
  /// @param options JVM options, such as the heap size
  public static List<String> client(Class<?> main, String... options) {
    List<String> all = new ArrayList<>(AotCaches.options(main.getName()));
    all.addAll(List.of(options));
    return command(main.getName(), all, Libraries.INSTANCE.dirs());
  }

  /// Returns a mutable command line for any main class.
  ///
  /// @param dirs class directories, appended after the jars so that the AOT cache remains valid
  static List<String> command(String mainClass, List<String> options, List<Path> dirs) {
    if (isDefaultTier()) {
      throw new IllegalStateException("a test that starts a JVM needs @Tag(\"e2e\")");
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    command.addAll(options);
    command.addAll(AGENTS);
    command.add("-Djava.library.path=" + Libraries.INSTANCE.natives());
    command.add("-cp");
    command.add(
        Stream.concat(Libraries.INSTANCE.jars().stream(), dirs.stream())
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator)));
    command.add(mainClass);
    return command;
  }

  /// Returns whether the program uses the client library, which includes workers.
  static boolean isClient(String mainClass) {
    return !mainClass.equals(ServerRole.METADATA.mainClass())
        && !mainClass.equals(ServerRole.STORAGE.mainClass());
  }
}
