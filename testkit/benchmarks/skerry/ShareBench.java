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
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The load of the benchmark `shares`. Alice owns `/bench`, in which bob has no role.
///
/// Arguments: `IDENTITIES_DIR SERVER prepare|measure|share COUNT|tree COUNT`.
@SuppressWarnings("DefaultPackage") // launched from source
final class ShareBench {
  private static final String SHARE = "/bench/projects/team";
  private static final String DIRECTORY = SHARE + "/a/b";
  private static final int FILES = 50;
  private static final int THREADS = 16;
  private static final int CLONED = 1_000;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration MEASURED = Duration.ofSeconds(2);

  private ShareBench() {}

  private interface Task {
    void run(int number) throws IOException;
  }

  public static void main(String[] arguments) throws Exception {
    String user = arguments[2].equals("measure") ? "bob" : "alice";
    var config = ClientConfig.ofIdentity(Path.of(arguments[0], user), List.of(arguments[1]));
    try (Skerry skerry = Skerry.connect(config.withoutCaches())) {
      FileSystem files = skerry.files();
      switch (arguments[2]) {
        case "prepare" -> prepare(files);
        case "measure" -> measure(files);
        case "share" -> share(files, Integer.parseInt(arguments[3]));
        default -> tree(files, Integer.parseInt(arguments[3]));
      }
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

  private static void measure(FileSystem files) throws Exception {
    report("stat", i -> files.stat(DIRECTORY + "/" + i % FILES));
    report("open", i -> files.open(DIRECTORY + "/" + i % FILES).close());
    report("list", _ -> files.list(DIRECTORY).forEach(_ -> {}));
  }

  private static void report(String workload, Task task) throws Exception {
    var _ = repeat(task, WARM_UP);
    System.out.println(workload + " " + repeat(task, MEASURED) / MEASURED.toSeconds());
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

  private static void share(FileSystem files, int count) throws Exception {
    inParallel(
        count,
        i -> {
          String directory = "/bench/others/" + i / CLONED + "/" + i;
          files.createDirectories(directory, 0755);
          files.shares().add(directory, "user:bob", NamespaceRole.WRITER, _ -> {});
        });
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
    time(
        "unshare",
        _ -> files.shares().remove(files.shares().list("/bench/tree").getFirst(), _ -> {}));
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
