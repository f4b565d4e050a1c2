import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/// The load of the benchmark `shares`. Alice owns `/bench`, in which bob has no role.
///
/// Arguments: `prepare|directories|share|tree|measure COUNT`, then `NAME IDENTITIES_DIR SERVER` for
/// each cluster. For `measure`, the count is that of the rounds.
@SuppressWarnings("DefaultPackage") // launched from source
final class ShareBench {
  private static final String SHARE = "/bench/projects/team";
  private static final String DIRECTORY = SHARE + "/a/b";
  private static final int FILES = 50;
  private static final int THREADS = 16;
  private static final int CLONED = 1_000;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration MEASURED = Duration.ofSeconds(1);

  private ShareBench() {}

  private interface Task {
    void run(int number) throws IOException;
  }

  public static void main(String[] arguments) throws Exception {
    String user = arguments[0].equals("measure") ? "bob" : "alice";
    int count = Integer.parseInt(arguments[1]);
    Map<String, Skerry> clusters = new LinkedHashMap<>();
    try {
      for (int i = 2; i < arguments.length; i += 3) {
        var config =
            ClientConfig.ofIdentity(Path.of(arguments[i + 1], user), List.of(arguments[i + 2]));
        clusters.put(arguments[i], Skerry.connect(config.withoutCaches()));
      }
      for (Skerry skerry : clusters.values()) {
        switch (arguments[0]) {
          case "prepare" -> prepare(skerry.files());
          case "directories" -> inParallel(count, n -> createOther(skerry.files(), n));
          case "share" -> share(skerry.files(), count);
          case "tree" -> tree(skerry.files(), count);
          default -> {}
        }
      }
      if (arguments[0].equals("measure")) {
        compare("stat", clusters, count, files -> i -> files.stat(DIRECTORY + "/" + i % FILES));
        compare(
            "open", clusters, count, files -> i -> files.open(DIRECTORY + "/" + i % FILES).close());
        compare("list", clusters, count, files -> _ -> files.list(DIRECTORY).forEach(_ -> {}));
      }
    } finally {
      clusters.values().forEach(Skerry::close);
    }
  }

  private static void prepare(FileSystem files) throws IOException {
    files.createDirectories(DIRECTORY, 0755);
    for (int i = 0; i < FILES; i++) {
      try (FileWriter out = files.create(DIRECTORY + "/" + i, CreateOptions.defaults())) {
        out.write(new byte[100]);
      }
    }
    files.shares().add(SHARE, "user:bob", NamespaceRole.WRITER, _ -> {});
  }

  /// Prints each cluster's median rate. One client alternates between them.
  private static void compare(
      String workload, Map<String, Skerry> clusters, int rounds, Function<FileSystem, Task> task)
      throws Exception {
    Map<String, long[]> rates = new LinkedHashMap<>();
    for (int round = -1; round < rounds; round++) {
      for (Map.Entry<String, Skerry> cluster : clusters.entrySet()) {
        long count = repeat(task.apply(cluster.getValue().files()), round < 0 ? WARM_UP : MEASURED);
        rates.computeIfAbsent(cluster.getKey(), _ -> new long[rounds])[Math.max(round, 0)] =
            count / MEASURED.toSeconds();
      }
    }
    rates.forEach((name, values) -> {
      Arrays.sort(values);
      System.out.println(workload + " " + name + " " + values[rounds / 2] + "/s");
    });
  }

  /// Returns how often all threads together ran the task.
  private static long repeat(Task task, Duration time) throws Exception {
    long end = System.nanoTime() + time.toNanos();
    long[] counts = new long[THREADS];
    inParallel(
        THREADS,
        thread -> {
          int count = 0;
          while (System.nanoTime() - end < 0) {
            task.run(count++);
          }
          counts[thread] = count;
        });
    return Arrays.stream(counts).sum();
  }

  private static String createOther(FileSystem files, int number) throws IOException {
    String directory = "/bench/others/" + number / CLONED + "/" + number;
    files.createDirectories(directory, 0755);
    return directory;
  }

  private static void share(FileSystem files, int count) throws Exception {
    inParallel(
        count,
        i -> files.shares().add(createOther(files, i), "user:bob", NamespaceRole.WRITER, _ -> {}));
    time("list all shares", _ -> files.shares().list("/bench"));
  }

  private static void tree(FileSystem files, int count) throws Exception {
    files.createDirectories("/bench/tree/0", 0755);
    inParallel(CLONED, i -> files.create("/bench/tree/0/" + i, CreateOptions.defaults()).close());
    for (int i = 1; i < count / CLONED; i++) {
      files.cloneTree("/bench/tree/0", "/bench/tree/" + i, false);
    }
    time(
        "share", _ -> files.shares().add("/bench/tree", "user:bob", NamespaceRole.WRITER, _ -> {}));
    var share = files.shares().list("/bench/tree").getFirst();
    time("unshare", _ -> files.shares().remove(share, _ -> {}));
    time("move into a share", _ -> files.rename("/bench/tree", SHARE + "/tree", false));
    time("move out", _ -> files.rename(SHARE + "/tree", "/bench/tree", false));
  }

  private static void time(String action, Task task) throws IOException {
    long start = System.nanoTime();
    task.run(0);
    System.out.println(
        action + " " + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
  }

  private static void inParallel(int count, Task task) throws Exception {
    try (ExecutorService pool = Executors.newFixedThreadPool(THREADS)) {
      List<Future<?>> results = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        int number = i;
        results.add(
            pool.submit(() -> {
              task.run(number);
              return null;
            }));
      }
      for (Future<?> result : results) {
        result.get();
      }
    }
  }
}
