import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.DataMovement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Runs simulated storage nodes and their clients. Reads one command per line and prints one line
/// for each: a result, or `error: ...`. See [#execute].
///
/// Arguments: `DIRECTORY ADMIN_IDENTITY CAPACITY_BYTES SERVER...`. Used by the large-cluster check.
@SuppressWarnings("DefaultPackage") // launched from source
final class LargeCluster {
  private static final String ROOT = "/" + SimulatedWriter.NAMESPACE;
  private static final int BATCH_FILES = 250;
  private static final int DIRECTORY_FILES = 1_000;
  private static final int LOADERS = 4;
  private static final int DIRECTORY_MODE = 0755;
  private static final double UTILIZATION = 0.6;

  /// A movement has ended once the cluster has reported none for this long.
  private static final Duration QUIET = Duration.ofSeconds(12);

  private static final Duration MAX_STALL = Duration.ofMinutes(10);
  private static final Duration LIGHT_WRITE_INTERVAL = Duration.ofMillis(200);

  private final Skerry skerry;
  private final SimulatedFleet fleet;
  private final SimulatedWriter writer;

  private LargeCluster(ClientConfig config, SimulatedFleet fleet) throws IOException {
    this.skerry = Skerry.connect(config);
    this.fleet = fleet;
    this.writer = new SimulatedWriter(config, fleet);
  }

  public static void main(String[] arguments) throws Exception {
    List<String> servers = List.of(arguments).subList(3, arguments.length);
    ClientConfig config =
        ClientConfig.ofIdentity(Path.of(arguments[1]), servers)
            .withCallTimeout(Duration.ofMinutes(2));
    var fleet = new SimulatedFleet(Path.of(arguments[0]), Long.parseLong(arguments[2]));
    var cluster = new LargeCluster(config, fleet);
    var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      try {
        System.out.println(cluster.execute(List.of(line.split(" ", -1))));
      } catch (Exception e) {
        e.printStackTrace(System.err);
        System.out.println("error: " + e);
      }
    }
    System.exit(0);
  }

  private String execute(List<String> words) throws Exception {
    List<Integer> numbers = words.stream().skip(1).map(Integer::valueOf).toList();
    return switch (words.getFirst()) {
      case "join" -> join(numbers.getFirst());
      case "load" -> load(numbers.get(0), Duration.ofSeconds(numbers.get(1)));
      case "settle" -> move(() -> 0L);
      case "grow" -> move(() -> grow(numbers.getFirst()));
      case "drain" -> drain(numbers.getFirst());
      case "lose-rack" -> move(() -> bytesOn(fleet.loseRack()));
      case "kill" -> failOver(ProcessHandle.of(numbers.getFirst()).orElseThrow());
      case "lose-chunk" -> loseChunk();
      case "verify" -> verify();
      default -> throw new IllegalArgumentException("unknown command " + words);
    };
  }

  private String join(int count) throws Exception {
    long start = System.nanoTime();
    fleet.join(skerry.cluster(), count);
    return "%d nodes joined in %.0f s".formatted(count, secondsSince(start));
  }

  /// Creates files until the count or the time is reached, and then sizes the nodes to fit them.
  ///
  /// @return the number of files, and the files per second
  private String load(int files, Duration limit) throws Exception {
    long start = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    skerry.files().createDirectories(ROOT + "/light", DIRECTORY_MODE);
    Callable<Object> loader =
        () -> {
          for (int i = next.getAndIncrement();
              i < files / DIRECTORY_FILES && secondsSince(start) < limit.toSeconds();
              i = next.getAndIncrement()) {
            List<String> directory = List.of("" + i / DIRECTORY_FILES, "" + i % DIRECTORY_FILES);
            skerry
                .files()
                .createDirectories(ROOT + "/" + String.join("/", directory), DIRECTORY_MODE);
            for (int done = 0; done < DIRECTORY_FILES; done += BATCH_FILES) {
              writer.create(directory, BATCH_FILES);
            }
          }
          return true;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(LOADERS)) {
      for (Future<Object> done : threads.invokeAll(Collections.nCopies(LOADERS, loader))) {
        done.get();
      }
    }
    fleet.setCapacity((long) (fleet.storedBytes() / UTILIZATION / fleet.running().size()));
    return "%d %.0f".formatted(fleet.files(), fleet.files() / secondsSince(start));
  }

  /// Returns the bytes that bring the new nodes to the mean.
  private long grow(int count) throws Exception {
    long minimum = fleet.storedBytes() / (fleet.running().size() + count) * count;
    fleet.join(skerry.cluster(), count);
    return minimum;
  }

  /// Drains and removes the nodes with the highest numbers among the first half.
  private String drain(int count) throws Exception {
    int last = fleet.running().size() / 2;
    List<String> names =
        Stream.iterate(last, i -> i - 1).limit(count).map(number -> "s" + number).toList();
    List<SimulatedNode> nodes =
        fleet.running().stream().filter(node -> names.contains(node.name())).toList();
    return move(
        () -> {
          long minimum = bytesOn(nodes);
          for (String name : names) {
            skerry.cluster().drainNode(name);
          }
          return minimum;
        },
        nodes);
  }

  private static long bytesOn(List<SimulatedNode> nodes) {
    return nodes.stream().mapToLong(node -> node.store().bytes()).sum();
  }

  private String move(Callable<Long> change) throws Exception {
    return move(change, List.of());
  }

  /// Makes a change while a client writes five files per second, and waits for its end.
  ///
  /// @param change returns the bytes that must move at least
  /// @param drained the nodes to remove afterward
  private String move(Callable<Long> change, List<SimulatedNode> drained) throws Exception {
    long start = System.nanoTime();
    long bytesBefore = fleet.copiedBytes();
    long chunksBefore = fleet.copiedChunks();
    var latencies = new ConcurrentLinkedQueue<Double>();
    long minimum;
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> light = thread.submit(() -> writeSteadily(latencies));
      try {
        minimum = change.call();
        awaitQuiet();
        if (light.isDone()) {
          light.get();
        }
      } finally {
        light.cancel(/* mayInterruptIfRunning= */ true);
      }
    }
    double seconds = secondsSince(start) - QUIET.toSeconds();
    for (SimulatedNode node : drained) {
      skerry.cluster().removeNode(node.name(), /* lost= */ false);
      node.crash();
    }
    double moved = fleet.copiedBytes() - bytesBefore;
    List<Double> sorted = latencies.stream().sorted().toList();
    return "%.0f s, %d replicas and %.2f TB moved%s; %s; a write took %.0f ms, p99 %.0f ms"
        .formatted(
            seconds,
            fleet.copiedChunks() - chunksBefore,
            moved / 1e12,
            minimum == 0 ? "" : ", %.2f times the minimum".formatted(moved / minimum),
            balance(),
            sorted.get(sorted.size() / 2) * 1e3,
            sorted.get(sorted.size() * 99 / 100) * 1e3);
  }

  private Object writeSteadily(ConcurrentLinkedQueue<Double> latencies) throws Exception {
    while (true) {
      long start = System.nanoTime();
      writer.create(List.of("light"), 1);
      latencies.add(secondsSince(start));
      Thread.sleep(LIGHT_WRITE_INTERVAL);
    }
  }

  /// Waits until nothing is copied, no problem remains, and all surplus replicas are deleted.
  private void awaitQuiet() throws SkerryException, InterruptedException {
    long busyAt = System.nanoTime();
    long progressAt = busyAt;
    long lastProgress = -1;
    while (secondsSince(busyAt) < QUIET.toSeconds()) {
      Thread.sleep(Duration.ofSeconds(3));
      HealthReport health = skerry.cluster().health();
      long surplus = fleet.storedChunks() - SimulatedFleet.REPLICAS * fleet.files();
      // The writer's current chunk is not committed yet, and an interrupted one never is.
      boolean done =
          Math.abs(surplus) <= 10 * SimulatedFleet.REPLICAS
              && health.problems().isEmpty()
              && health.movements().stream().allMatch(DataMovement::complete);
      busyAt = done ? busyAt : System.nanoTime();
      long progress = fleet.copiedChunks() - surplus / 100;
      progressAt = progress == lastProgress ? progressAt : System.nanoTime();
      lastProgress = progress;
      System.err.printf(
          "%s copied %d, surplus %d, %s, %s%n",
          Instant.now(), fleet.copiedChunks(), surplus, balance(), health.movements());
      if (secondsSince(progressAt) > MAX_STALL.toSeconds()) {
        throw new IllegalStateException(surplus + " surplus replicas, and " + health.problems());
      }
    }
  }

  private String balance() {
    DoubleSummaryStatistics used =
        fleet.running().stream()
            .mapToDouble(node -> 100.0 * node.store().bytes() / fleet.capacity())
            .summaryStatistics();
    return "utilization %.1f%% (%+.1f to %+.1f points)"
        .formatted(
            used.getAverage(),
            used.getMin() - used.getAverage(),
            used.getMax() - used.getAverage());
  }

  /// Kills a metadata server under load, and watches the nodes for three lease periods.
  private String failOver(ProcessHandle leader) throws Exception {
    String directory = ROOT + "/failover-" + leader.pid();
    skerry.files().createDirectories(directory, DIRECTORY_MODE);
    try (FailoverLoad load = new FailoverLoad(skerry.files(), directory, 2)) {
      Thread.sleep(Duration.ofSeconds(2));
      long killedAt = System.nanoTime();
      leader.destroyForcibly();
      load.writes().arm(killedAt + Duration.ofMillis(100).toNanos());
      Set<SimulatedNode> interrupted = new HashSet<>();
      double allServingAfter = 0;
      while (secondsSince(killedAt) < 30) {
        var stopped = fleet.running().stream().filter(it -> it.serving().isEmpty()).toList();
        interrupted.addAll(stopped);
        allServingAfter = stopped.isEmpty() ? allServingAfter : secondsSince(killedAt);
        Thread.sleep(Duration.ofMillis(100));
      }
      if (load.errors() > 0 || !load.writes().succeeded()) {
        throw new IllegalStateException(load.errors() + " requests failed, or none succeeded");
      }
      return "writes resumed after %.1f s; %d storage nodes stopped serving, the last until %.1f s"
          .formatted(
              load.writes().millisSince(killedAt) / 1e3, interrupted.size(), allServingAfter);
    }
  }

  private String loseChunk() throws SkerryException {
    fleet.loseEveryReplica(writer.create(List.of("light"), 1));
    return "a chunk is lost";
  }

  private String verify() {
    long lacking = fleet.countMissingReplicas();
    if (lacking > 0 || fleet.unsafeDeletions() > 0) {
      throw new IllegalStateException(
          "%d replicas are missing, and %d deletions left too few replicas"
              .formatted(lacking, fleet.unsafeDeletions()));
    }
    return "all %d chunks are at three sites, and no deletion lowered redundancy"
        .formatted(fleet.files());
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
