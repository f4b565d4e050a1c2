package io.skerry.hadoop;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;

/// The cluster shared by all tests in this module. It runs in a separate Java 25 process that exits
/// when its standard input closes. The `test` profile exposes the whole cluster, and `scratch`
/// exposes one namespace as the root.
public final class TestCluster {
  /// URI of a file system rooted at the cluster root.
  public static final String CLUSTER_URI = "skerry://test/";

  /// URI of a file system rooted at a namespace that tests may wipe.
  public static final String SCRATCH_URI = "skerry://scratch/";

  private static final String MAIN = "io.skerry.testkit.cluster.ClusterProcess";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final long POLL_MILLIS = 100;

  /// Starts the cluster on first use.
  private static final class LazyHolder {
    static final Path CONFIG = start();

    private LazyHolder() {}
  }

  private TestCluster() {}

  /// Returns the path of the client configuration file.
  public static Path config() {
    return LazyHolder.CONFIG;
  }

  /// Returns a configuration with the given default file system, so that unqualified paths cannot
  /// reach the local disk.
  public static Configuration configuration(String fileSystem) {
    Configuration configuration = new Configuration();
    configuration.set("fs.defaultFS", fileSystem);
    configuration.set("fs.AbstractFileSystem.skerry.impl", SkerryFs.class.getName());
    configuration.set("fs.skerry.config", config().toString());
    configuration.set("fs.skerry.cluster.scratch.root", "/scratch");
    return configuration;
  }

  private static Path start() {
    try {
      Path dir = recreate(Path.of("target", "cluster").toAbsolutePath());
      Process process =
          new ProcessBuilder(
                  java25(),
                  "-XX:VMOptionsFile=" + System.getProperty("skerry.test.jvmOptions"),
                  "--enable-native-access=ALL-UNNAMED",
                  "--sun-misc-unsafe-memory-access=allow",
                  "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
                  "-Xms768m",
                  "-Xmx1536m",
                  "-XX:MetaspaceSize=256m",
                  "-Dskerry.heapShares=6",
                  "-XX:+UseParallelGC",
                  "-Dio.netty.jfr.enabled=false",
                  "-cp",
                  System.getProperty("java.class.path"),
                  MAIN,
                  dir.toString(),
                  "scratch")
              .redirectErrorStream(true)
              .redirectOutput(log(dir).toFile())
              .start();
      return awaitReady(process, dir);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Deletes the files of the previous run, which were left in place for debugging.
  private static Path recreate(Path dir) throws IOException {
    if (Files.exists(dir)) {
      try (Stream<Path> files = Files.walk(dir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return Files.createDirectories(dir);
  }

  /// Waits for the configuration file, which is written once the cluster is ready.
  private static Path awaitReady(Process process, Path dir) throws IOException {
    Path config = dir.resolve("client.yaml");
    Instant deadline = Instant.now().plus(START_TIMEOUT);
    try {
      while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)
          && Instant.now().isBefore(deadline)) {
        if (Files.exists(config)) {
          return config;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroy();
    throw new IOException("the cluster failed to start: " + Files.readString(log(dir)));
  }

  private static Path log(Path dir) {
    return dir.resolve("cluster.log");
  }

  /// Locates the JDK 25 `java` executable in the same way as the launcher scripts.
  private static String java25() throws IOException {
    String script = System.getProperty("skerry.test.findJava");
    Process process =
        new ProcessBuilder(
                List.of("bash", "-c", ". \"$1\"; find_java; printf %s \"$java_home\"", "-", script))
            .start();
    String home = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (home.isEmpty()) {
      throw new IOException("no JDK 25 was found for the servers");
    }
    return home + File.separator + "bin" + File.separator + "java";
  }
}
