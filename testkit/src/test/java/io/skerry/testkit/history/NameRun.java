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

/// Eight clients at work on the names of a few directories while somebody disturbs the servers, and
/// the question whether one order explains what they saw.
///
/// Directories are used one after the other, so that each has a history short enough to be checked.
/// `-Dhistory.operations=20000 -Dhistory.faults=10` makes it long; `-Dseed=` repeats the choices.
final class NameRun {
  static final int OPERATIONS = Integer.getInteger("history.operations", 3_000);
  static final int CLIENTS = 8;

  private static final int FAULTS = Integer.getInteger("history.faults", 3);
  private static final Duration CALL = Duration.ofSeconds(20);
  private static final int MAX_MINUTES = 15;
  private static final Duration POLL = Duration.ofMillis(10);

  /// Of each latecomer. One old answer may happen to be true.
  private static final int QUESTIONS = 5;

  /// What clients do.
  ///
  /// @param operations of all clients
  /// @param inDirectory so many, one directory after the other
  /// @param changesPerMille how many of them change something
  /// @param cacheBytes what clients may keep answers in
  /// @param pauseNanos of each client between two calls
  /// @param followerSites at each stands a client that asks the server there, whoever leads
  record Mix(
      int operations,
      int inDirectory,
      int changesPerMille,
      long cacheBytes,
      long pauseNanos,
      List<String> followerSites) {}

  /// Who disturbs the servers.
  interface Fault {
    /// Makes one and takes it back, as far as clients cannot go on without.
    ///
    /// @param number counted from 1
    void make(int number, SplittableRandom random) throws Exception;
  }

  private final long seed = Long.getLong("seed", new Random().nextLong());
  private final LocalCluster cluster;
  private final Mix mix;
  private final Path directory;
  private final AtomicInteger next = new AtomicInteger();
  private final LongAdder fromMemory = new LongAdder();
  private final LongAdder fromFollowers = new LongAdder();
  private final List<List<Event<NameOperation, NameResult>>> histories = new ArrayList<>();

  /// @param directory where histories that no order explains are kept
  NameRun(LocalCluster cluster, Mix mix, Path directory) {
    this.cluster = cluster;
    this.mix = mix;
    this.directory = directory;
  }

  /// How many calls clients answered from memory.
  long fromMemory() {
    return fromMemory.sum();
  }

  long fromFollowers() {
    return fromFollowers.sum();
  }

  /// Waits until clients have begun so many more calls, or are done.
  void awaitCalls(int count) {
    int from = next.get();
    awaitBegun(Math.min(mix.operations(), from + count));
  }

  /// What repeats the choices of this run.
  String repetition() {
    return "-Dseed=" + seed;
  }

  void check(TestReporter reporter, Fault fault) {
    reporter.publishEntry("seed", Long.toString(seed));
    assertDoesNotThrow(() -> check(fault), repetition());
  }

  private void check(Fault fault) throws Exception {
    for (int i = 0; i <= mix.operations() / mix.inDirectory(); i++) {
      histories.add(new ArrayList<>());
    }
    makeDirectories();
    run(new SplittableRandom(seed), fault);
    int answered = 0;
    for (int i = 0; i < histories.size(); i++) {
      List<Event<NameOperation, NameResult>> events = histories.get(i);
      Optional<String> violation = Linearizability.violation(new DirectoryModel(), events);
      keep(i, events, violation);
      assertEquals(Optional.empty(), violation, "directory " + i);
      answered += (int) events.stream().filter(event -> event.result().isPresent()).count();
    }
    int least = mix.operations() * 8 / 10;
    int seen = answered;
    assertTrue(
        seen >= least, () -> "only " + seen + " of " + mix.operations() + " calls had an answer");
  }

  /// Clients that know who leads now, and ask nobody until they are told to.
  Latecomers latecomers() throws SkerryException {
    return new Latecomers();
  }

  /// Clients that learn of nothing: they ask a server that was the leader when they came.
  final class Latecomers implements AutoCloseable {
    private final List<Skerry> clients = new ArrayList<>();
    private final List<Thread> asking = new ArrayList<>();

    private Latecomers() throws SkerryException {
      for (int i = 0; i < CLIENTS; i++) {
        Skerry client = Skerry.connect(cluster.config("alice", "a").withCallTimeout(CALL));
        clients.add(client);
        client.files().list(directory(0));
      }
    }

    /// Lets each ask, and returns when their first questions are on their way.
    void ask() {
      int at = Math.min(next.get(), mix.operations()) / mix.inDirectory();
      for (int i = 0; i < CLIENTS; i++) {
        NameClient client =
            new NameClient(CLIENTS + i, clients.get(i).files(), new SplittableRandom(i), 0);
        asking.add(Thread.ofPlatform().start(() -> ask(client, at)));
      }
      await().until(() -> asking.stream().allMatch(Latecomers::waits));
    }

    private void ask(NameClient client, int at) {
      for (int i = 0; i < QUESTIONS; i++) {
        Optional<Event<NameOperation, NameResult>> event = client.act(directory(at));
        if (event.isEmpty()) {
          return;
        }
        add(histories.get(at), event.get());
      }
    }

    private static boolean waits(Thread thread) {
      return switch (thread.getState()) {
        case WAITING, TIMED_WAITING, TERMINATED -> true;
        default -> false;
      };
    }

    /// Waits for the answers.
    @Override
    public void close() {
      try {
        for (Thread thread : asking) {
          assertTrue(thread.join(CALL.multipliedBy(2)), "a call goes on beyond its deadline");
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while latecomers waited", e);
      } finally {
        clients.forEach(Skerry::close);
      }
    }
  }

  private String directory(int number) {
    return "/demo/h" + mix.inDirectory() + '-' + number;
  }

  private void makeDirectories() throws SkerryException {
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
        SplittableRandom own = random.split();
        running.add(threads.submit(() -> client(number, own)));
      }
      SplittableRandom own = random.split();
      running.add(threads.submit(() -> disturb(own, fault)));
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
    ClientConfig usual = cluster.config("alice", "a").withCallTimeout(CALL);
    return client < mix.followerSites().size()
        ? usual
            .withSite(mix.followerSites().get(client))
            .withMetadataCacheBytes(1 << 20)
            .withFollowerReads(true)
        : usual.withMetadataCacheBytes(mix.cacheBytes());
  }

  private void client(int number, SplittableRandom random) {
    try (Skerry skerry = Skerry.connect(config(number))) {
      NameClient client = new NameClient(number, skerry.files(), random, mix.changesPerMille());
      for (int i = next.getAndIncrement(); i < mix.operations(); i = next.getAndIncrement()) {
        int at = i / mix.inDirectory();
        Optional<Event<NameOperation, NameResult>> event = client.act(directory(at));
        event.ifPresent(e -> add(histories.get(at), e));
        LockSupport.parkNanos(mix.pauseNanos());
      }
      fromFollowers.add(skerry.metadataCache().followerReads());
      fromMemory.add(skerry.metadataCache().hits());
    }
  }

  private static void add(
      List<Event<NameOperation, NameResult>> history, Event<NameOperation, NameResult> event) {
    synchronized (history) {
      history.add(event);
    }
  }

  /// Faults come when so many calls have begun, evenly over the run.
  private Void disturb(SplittableRandom random, Fault fault) throws Exception {
    for (int number = 1; number <= FAULTS; number++) {
      awaitBegun(mix.operations() * number / (FAULTS + 1));
      fault.make(number, random);
    }
    return null;
  }

  private void awaitBegun(int calls) {
    await()
        .atMost(Duration.ofMinutes(MAX_MINUTES))
        .pollInterval(POLL)
        .until(() -> next.get() >= calls);
  }

  private void keep(
      int number, List<Event<NameOperation, NameResult>> events, Optional<String> violation)
      throws IOException {
    if (violation.isPresent()) {
      Path file = directory.resolve("h" + number + ".history");
      Files.writeString(file, "# " + violation.get().replace("\n", "\n# ") + "\n");
      Files.writeString(file, NameHistory.format(events), StandardOpenOption.APPEND);
    }
  }
}
