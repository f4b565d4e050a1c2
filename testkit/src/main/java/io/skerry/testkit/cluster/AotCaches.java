package io.skerry.testkit.cluster;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.proto.files.DurableFiles;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// JVM ahead-of-time caches for test subprocesses, which halve their startup time. The caches are
/// recorded once with a small training cluster and reused from the build directory until a jar
/// changes. They are optional.
final class AotCaches {
  private static final Logger LOG = LoggerFactory.getLogger(AotCaches.class);

  /// Set by the full build. For a single test, training takes longer than it saves.
  private static final String ENABLED_PROPERTY = "skerry.test.startCaches";

  private static final Path DIR = Path.of("target", "start-caches").toAbsolutePath();
  private static final Path FINGERPRINT_FILE = DIR.resolve("made-for");
  private static final Duration CACHE_WRITE_TIMEOUT = Duration.ofMinutes(2);
  private static final int SMALL_FILES = 40;
  private static final int SMALL_BYTES = 3_000;
  private static final int LARGE_BYTES = 4 << 20;
  private static final Map<String, String> NODES =
      Map.of(ServerRole.METADATA.mainClass(), "m1", ServerRole.STORAGE.mainClass(), "s1");

  private static boolean attempted;

  private AotCaches() {}

  /// Returns the JVM options for a main class. Checks that the cache is current, because the JVM
  /// would accept one built from older jars with the same names and run stale code.
  static List<String> options(String mainClass) {
    Path cache = cache(DIR, TestJvm.isClient(mainClass) ? TestJvm.CLI_MAIN_CLASS : mainClass);
    return isUpToDate() && Files.exists(cache)
        ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot=off,cds=off,aot*=off,cds*=off")
        : List.of();
  }

  /// Builds the caches if they are enabled and missing or stale. Tries at most once per JVM.
  static synchronized void ensureBuilt() {
    if (attempted || !Boolean.getBoolean(ENABLED_PROPERTY)) {
      return;
    }
    attempted = true;
    try {
      Files.createDirectories(DIR);
      Path lock = DIR.resolve("lock");
      try (FileChannel file =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = file.lock()) { // another test JVM may be building them
        buildIfStale();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot build AOT caches; continuing without them", e);
    }
  }

  private static void buildIfStale() throws IOException {
    String fingerprint = jarFingerprint();
    if (fingerprint.isEmpty() || isUpToDate()) {
      return;
    }
    Files.deleteIfExists(FINGERPRINT_FILE);
    Files.deleteIfExists(cache(DIR, TestJvm.CLI_MAIN_CLASS));
    for (String mainClass : NODES.keySet()) {
      Files.deleteIfExists(cache(DIR, mainClass));
    }
    record(Files.createTempDirectory(DIR, "cluster-"));
    Files.writeString(FINGERPRINT_FILE, fingerprint);
  }

  /// Returns whether the caches were built from the current jars.
  private static boolean isUpToDate() {
    try {
      return Files.exists(FINGERPRINT_FILE)
          && Files.readString(FINGERPRINT_FILE).equals(jarFingerprint());
    } catch (IOException e) {
      return false;
    }
  }

  private static void record(Path directory) throws IOException {
    Set<String> names = Set.copyOf(NODES.values());
    ClusterSpec spec = ClusterSpec.standard().withProcesses(String.join("|", names));
    try (LocalCluster cluster = LocalCluster.startRecording(spec, directory, names)) {
      runTrainingWorkload(cluster);
      recordClient(cluster, directory);
      names.parallelStream().forEach(name -> cluster.server(name).stop(CACHE_WRITE_TIMEOUT));
      for (Map.Entry<String, String> node : NODES.entrySet()) {
        Path recorded = cluster.server(node.getValue()).recordedCache();
        DurableFiles.rename(recorded, cache(DIR, node.getKey()));
      }
    } finally {
      LocalLayout.delete(directory);
    }
  }

  /// Trains the client cache with `cp`, which loads most client classes.
  private static void recordClient(LocalCluster cluster, Path home) throws IOException {
    Path config = Files.createDirectories(home.resolve(".config/skerry")).resolve("config.yaml");
    Files.writeString(config, ClusterProcess.config(cluster, List.of()));
    String output = "-XX:AOTCacheOutput=" + cache(DIR, TestJvm.CLI_MAIN_CLASS);
    List<String> command = new ArrayList<>(List.of("env", "-i"));
    command.addAll(
        TestJvm.command(
            TestJvm.CLI_MAIN_CLASS, List.of(output, "-Xmx256m", "-Duser.home=" + home), List.of()));
    command.addAll(List.of("cp", "/demo/copied", "/demo/copy"));
    Commands.run(command.toArray(String[]::new));
  }

  private static void runTrainingWorkload(LocalCluster cluster) throws IOException {
    try (Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/practice", 0755);
      for (int i = 0; i < SMALL_FILES; i++) {
        write(alice, "/demo/practice/" + i, SMALL_BYTES);
        alice.files().stat("/demo/practice/" + i);
      }
      write(alice, "/demo/practice/large", LARGE_BYTES);
      try (FileReader reader = alice.files().open("/demo/practice/large")) {
        reader.stream().readAllBytes();
      }
      write(alice, "/demo/copied", LARGE_BYTES);
      alice.files().deleteTree("/demo/practice");
    }
  }

  private static void write(Skerry alice, String path, int length) throws IOException {
    try (FileWriter writer = alice.files().create(path, CreateOptions.defaults())) {
      writer.write(new byte[length]);
    }
  }

  /// Returns the path, size and mtime of each jar, or an empty string if an entry is not a file.
  private static String jarFingerprint() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path jar : Libraries.INSTANCE.jars()) {
      if (!Files.isRegularFile(jar)) {
        return "";
      }
      text.append(jar).append(' ').append(Files.size(jar));
      text.append(' ').append(Files.getLastModifiedTime(jar)).append('\n');
    }
    return text.toString();
  }

  private static Path cache(Path dir, String mainClass) {
    return dir.resolve(mainClass + ".aot");
  }
}
