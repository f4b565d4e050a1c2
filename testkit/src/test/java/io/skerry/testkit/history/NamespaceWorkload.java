package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.TestReporter;

/// Runs eight clients that perform random namespace operations while faults are injected, and
/// checks the history for linearizability.
///
/// Directories are used in sequence to keep each history short enough to check. For a long run,
/// pass `-Dhistory.operations=20000 -Dhistory.faults=10`. `-Dseed=` reproduces the random choices.
final class NamespaceWorkload {
  static final int OPERATIONS = Integer.getInteger("history.operations", 3_000);
  static final int CLIENTS = 8;

  private static final int FAULTS = Integer.getInteger("history.faults", 3);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_MINUTES = 15;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /// More than one, because a single stale response may be correct by chance.
  private static final int READS_PER_STALE_CLIENT = 5;

  /// Workload parameters.
  ///
  /// @param operations total across all clients
  /// @param operationsPerDirectory operations before moving to the next directory
  /// @param mutationsPerMille mutations per 1,000 operations
  /// @param cacheBytes metadata cache size of each client
  /// @param delayNanos delay between a client's operations
  /// @param followerSites sites that each get one client with follower reads enabled
  record Mix(
      int operations,
      int operationsPerDirectory,
      int mutationsPerMille,
      long cacheBytes,
      long delayNanos,
      List<String> followerSites) {}

  interface Fault {
    /// Injects a fault, then reverts it at least far enough for clients to make progress.
    ///
    /// @param number sequence number of the fault, starting at 1
    void inject(int number, SplittableRandom random) throws Exception;
  }

  private final long seed = Long.getLong("seed", new Random().nextLong());
  private final LocalCluster cluster;
  private final Mix mix;
  private final Path directory;
  private final AtomicInteger nextOperation = new AtomicInteger();
  private final LongAdder cacheHits = new LongAdder();
  private final LongAdder followerReads = new LongAdder();
  private final List<List<Event<NameOperation, NameResult>>> histories = new ArrayList<>();

  /// @param directory where non-linearizable histories are saved
  NamespaceWorkload(LocalCluster cluster, Mix mix, Path directory) {
    this.cluster = cluster;
    this.mix = mix;
    this.directory = directory;
  }

  long cacheHits() {
    return cacheHits.sum();
  }

  long followerReads() {
    return followerReads.sum();
  }

  /// Waits until `count` more operations have started, or all of them have.
  void awaitCalls(int count) {
    int from = nextOperation.get();
    awaitStarted(Math.min(mix.operations(), from + count));
  }

  /// Returns the JVM option that reproduces this run's random choices.
  String seedOption() {
    return "-Dseed=" + seed;
  }

  void check(TestReporter reporter, Fault fault) {
    reporter.publishEntry("seed", Long.toString(seed));
    assertDoesNotThrow(() -> check(fault), seedOption());
  }

  private void check(Fault fault) throws Exception {
    for (int i = 0; i <= mix.operations() / mix.operationsPerDirectory(); i++) {
      histories.add(new ArrayList<>());
    }
    createDirectories();
    run(new SplittableRandom(seed), fault);
    int completed = 0;
    for (int i = 0; i < histories.size(); i++) {
      List<Event<NameOperation, NameResult>> events = histories.get(i);
      Optional<String> violation = Linearizability.violation(new DirectoryModel(), events);
      saveIfViolated(i, events, violation);
      assertEquals(Optional.empty(), violation, "directory " + i);
      completed += (int) events.stream().filter(event -> event.result().isPresent()).count();
    }
    int required = mix.operations() * 8 / 10;
    int actual = completed;
    assertTrue(
        actual >= required,
        () -> "only " + actual + " of " + mix.operations() + " operations completed");
  }

  /// Connects clients that discover the current leader and then stay idle.
  StaleClients connectStaleClients() throws SkerryException {
    return new StaleClients();
  }

  /// Clients that miss a leader change and therefore send their reads to the deposed leader.
  final class StaleClients implements AutoCloseable {
    private final List<Skerry> clients = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();

    private StaleClients() throws SkerryException {
      for (int i = 0; i < CLIENTS; i++) {
        Skerry client = Skerry.connect(cluster.config("alice", "a").withCallTimeout(CALL_TIMEOUT));
        clients.add(client);
        client.files().list(directory(0));
      }
    }

    /// Starts reads on every client and returns once each has sent its first request.
    void sendReads() {
      int index = Math.min(nextOperation.get(), mix.operations()) / mix.operationsPerDirectory();
      for (int i = 0; i < CLIENTS; i++) {
        RandomNamespaceClient client =
            new RandomNamespaceClient(
                CLIENTS + i, clients.get(i).files(), new SplittableRandom(i), 0);
        readers.add(Thread.ofPlatform().start(() -> sendReads(client, index)));
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> readers.stream().allMatch(StaleClients::isWaitingOrDone));
    }

    private void sendReads(RandomNamespaceClient client, int index) {
      for (int i = 0; i < READS_PER_STALE_CLIENT; i++) {
        Optional<Event<NameOperation, NameResult>> event = client.runOperation(directory(index));
        if (event.isEmpty()) {
          return;
        }
        add(histories.get(index), event.get());
      }
    }

    private static boolean isWaitingOrDone(Thread thread) {
      return switch (thread.getState()) {
        case WAITING, TIMED_WAITING, TERMINATED -> true;
        default -> false;
      };
    }

    /// Waits for the reads to finish and closes the clients.
    @Override
    public void close() {
      try {
        for (Thread thread : readers) {
          assertTrue(thread.join(CALL_TIMEOUT.multipliedBy(2)), "a request exceeded its deadline");
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while waiting for reads", e);
      } finally {
        clients.forEach(Skerry::close);
      }
    }
  }

  private String directory(int number) {
    return "/demo/h" + mix.operationsPerDirectory() + '-' + number;
  }

  private void createDirectories() throws SkerryException {
    try (Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < histories.size(); i++) {
        alice.files().createDirectory(directory(i), 0755);
      }
    }
  }

  private void run(SplittableRandom random, Fault fault) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS + 1)) {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        int number = i;
        SplittableRandom threadRandom = random.split();
        running.add(threads.submit(() -> runClient(number, threadRandom)));
      }
      SplittableRandom threadRandom = random.split();
      running.add(threads.submit(() -> injectFaults(threadRandom, fault)));
      try {
        for (Future<?> future : running) {
          future.get(MAX_MINUTES, TimeUnit.MINUTES);
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private ClientConfig config(int client) {
    ClientConfig defaults = cluster.config("alice", "a").withCallTimeout(CALL_TIMEOUT);
    return client < mix.followerSites().size()
        ? defaults
            .withSite(mix.followerSites().get(client))
            .withMetadataCacheBytes(1 << 20)
            .withFollowerReads(true)
        : defaults.withMetadataCacheBytes(mix.cacheBytes());
  }

  private void runClient(int number, SplittableRandom random) {
    try (Skerry skerry = Skerry.connect(config(number))) {
      RandomNamespaceClient client =
          new RandomNamespaceClient(number, skerry.files(), random, mix.mutationsPerMille());
      for (int i = nextOperation.getAndIncrement();
          i < mix.operations();
          i = nextOperation.getAndIncrement()) {
        int index = i / mix.operationsPerDirectory();
        Optional<Event<NameOperation, NameResult>> event = client.runOperation(directory(index));
        event.ifPresent(e -> add(histories.get(index), e));
        LockSupport.parkNanos(mix.delayNanos());
      }
      followerReads.add(skerry.metadataCache().followerReads());
      cacheHits.add(skerry.metadataCache().hits());
    }
  }

  private static void add(
      List<Event<NameOperation, NameResult>> history, Event<NameOperation, NameResult> event) {
    synchronized (history) {
      history.add(event);
    }
  }

  /// Injects faults at evenly spaced operation counts.
  private Void injectFaults(SplittableRandom random, Fault fault) throws Exception {
    for (int number = 1; number <= FAULTS; number++) {
      awaitStarted(mix.operations() * number / (FAULTS + 1));
      fault.inject(number, random);
    }
    return null;
  }

  private void awaitStarted(int calls) {
    await()
        .atMost(Duration.ofMinutes(MAX_MINUTES))
        .pollInterval(POLL_INTERVAL)
        .until(() -> nextOperation.get() >= calls);
  }

  private void saveIfViolated(
      int number, List<Event<NameOperation, NameResult>> events, Optional<String> violation)
      throws IOException {
    if (violation.isPresent()) {
      Path file = directory.resolve("h" + number + ".history");
      Files.writeString(file, "# " + violation.get().replace("\n", "\n# ") + "\n");
      Files.writeString(file, NameHistory.format(events), StandardOpenOption.APPEND);
    }
  }
}
