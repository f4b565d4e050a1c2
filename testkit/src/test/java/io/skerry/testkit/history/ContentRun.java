package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.history.ContentModel.Access;
import io.skerry.testkit.history.ContentModel.Content;
import io.skerry.testkit.support.Contents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Four clients that replace, extend and read the same file, and the question whether one order
/// explains what they saw. They go from file to file, so that each has a short history, and many
/// contents stay that must not be lost. Of every second file they replace a piece in its midst
/// instead of all.
final class ContentRun implements AutoCloseable {
  /// Only a test that fails waits so long.
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final int CLIENTS = 4;
  private static final int CALLS_ON_FILE = 16;
  private static final int INLINE_BYTES = 4 << 10;
  private static final int BLOCK_BYTES = 64 << 10;

  /// Two frames: such a chunk is sent as a stream.
  private static final int CHUNK_BYTES = 512 << 10;

  /// Between two calls of a client; the servers need a processor, too.
  private static final Duration MAX_PAUSE = Duration.ofMillis(150);

  private static final List<Kind> KINDS = List.of(Kind.values());

  /// The pieces that every second file begins with. None ends where a block does.
  private static final List<Integer> LENGTHS = List.of(5_001, 1_003, 70_001, 530_003, 5_001);

  /// Which of them is replaced.
  private static final Map<Kind, Integer> PLACES =
      Map.of(Kind.REPLACE_INLINE, 1, Kind.REPLACE_SMALL, 2, Kind.REPLACE_LARGE, 3);

  /// What a client does.
  private enum Kind {
    READ,
    REPLACE_INLINE,
    REPLACE_SMALL,
    REPLACE_LARGE,
    APPEND_INLINE,
    APPEND_SMALL,
    APPEND_LARGE
  }

  /// One file, the pieces that it had at first, and what was done to it.
  private record History(String path, List<Long> initial, Queue<Event<Access, Content>> events) {}

  private final LocalCluster cluster;
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private final List<Future<?>> clients = new ArrayList<>();
  private final List<History> histories = new CopyOnWriteArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /// Calls that have succeeded, of those that began since this map was made.
  private volatile Map<Kind, Integer> succeeded = new ConcurrentHashMap<>();

  private volatile boolean stopped;

  ContentRun(LocalCluster cluster) {
    this.cluster = cluster;
  }

  void start(SplittableRandom random) throws IOException {
    NamespaceSpec spec = NamespaceSpec.of("data").withOwner("alice");
    try (Skerry admin = connect("admin", "a")) {
      admin
          .cluster()
          .createNamespace(spec.withSizes(BLOCK_BYTES, CHUNK_BYTES).withInline(INLINE_BYTES));
    }
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      SplittableRandom own = random.split();
      clients.add(threads.submit(() -> work(client, own)));
    }
  }

  /// Waits until so many calls of every kind have begun from now on and have succeeded.
  void awaitSuccesses(int count) {
    Map<Kind, Integer> since = new ConcurrentHashMap<>();
    succeeded = since;
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              requireClients();
              assertTrue(
                  KINDS.stream().allMatch(kind -> since.getOrDefault(kind, 0) >= count),
                  () -> "only " + since + "; " + firstFailures());
            });
  }

  /// Reads the files from this one on, each until that succeeds, as a client that knows nothing.
  ///
  /// @return how many files there were
  int readBack(int from) {
    int end = histories.size();
    try (Skerry alice = connect("alice", "a")) {
      for (int i = from; i < end; i++) {
        History history = histories.get(i);
        await("a read of " + history.path())
            .atMost(TIMEOUT)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(5))
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(() -> read(CLIENTS, alice.files(), history));
      }
    }
    return end;
  }

  /// Lets the clients end, reads every file once more, and checks all histories.
  ///
  /// @return how much was done, in words
  String check() throws InterruptedException, ExecutionException {
    stopped = true;
    for (Future<?> client : clients) {
      client.get();
    }
    readBack(0);
    for (History history : histories) {
      assertEquals(
          Optional.empty(),
          Linearizability.violation(new ContentModel(history.initial()), telling(history)),
          history.path());
    }
    return calls + " calls on " + histories.size() + " files; " + firstFailures();
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdownNow();
    threads.close();
  }

  /// Throws what a client has died of.
  private void requireClients() throws InterruptedException, ExecutionException {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
  }

  private String firstFailures() {
    return failures.size() + " failed " + failures.stream().limit(5).toList();
  }

  /// Without the writes that failed and that nobody saw: each would multiply the orders to try.
  private static List<Event<Access, Content>> telling(History history) {
    Set<Long> seen =
        history.events().stream()
            .flatMap(event -> event.result().stream())
            .flatMap(content -> content.numbers().stream())
            .collect(Collectors.toSet());
    return history.events().stream()
        .filter(
            event ->
                switch (event.operation()) {
                  case Access.Replace(long number) -> seen.contains(number);
                  case Access.Append(long number) -> seen.contains(number);
                  case Access.Overwrite it -> seen.contains(it.number());
                  case Access.Read() -> true;
                })
        .toList();
  }

  private Skerry connect(String user, String site) {
    return Skerry.connect(cluster.config(user, site).withCallTimeout(TIMEOUT.dividedBy(2)));
  }

  /// Every second client stands at another site than the nodes: one of them passes its chunks on.
  private void work(int client, SplittableRandom random) {
    try (Skerry alice = connect("alice", client % 2 == 0 ? "a" : "b")) {
      while (!stopped) {
        int call = calls.getAndIncrement();
        History history = history(alice.files(), call / CALLS_ON_FILE);
        Kind kind = random.nextInt(3) == 0 ? Kind.READ : KINDS.get(random.nextInt(KINDS.size()));
        Map<Kind, Integer> tally = succeeded;
        try {
          if (kind == Kind.READ) {
            read(client, alice.files(), history);
          } else if (PLACES.containsKey(kind) && !history.initial().isEmpty()) {
            overwrite(
                client,
                alice.files(),
                history,
                new Access.Overwrite(PLACES.getOrDefault(kind, 0), call));
          } else {
            write(client, alice.files(), history, Piece.drawn(kind, call, random));
          }
          tally.merge(kind, 1, Integer::sum);
        } catch (IOException e) {
          failures.add(kind + " " + e.getMessage());
        }
        LockSupport.parkNanos(random.nextLong(MAX_PAUSE.toNanos()));
      }
    }
  }

  /// Of the file with this number, which is made if it is not there.
  private synchronized History history(FileSystem files, int number) {
    while (histories.size() <= number) {
      String path = "/data/f" + histories.size();
      List<Long> initial = new ArrayList<>();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (int length : histories.size() % 2 == 0 ? List.<Integer>of() : LENGTHS) {
        // Calls have the numbers from 0 on.
        initial.add(Pieces.TORN - 1 - (long) histories.size() * LENGTHS.size() - initial.size());
        bytes.writeBytes(Pieces.of(initial.getLast(), length));
      }
      await("a write of " + path)
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> Contents.overwrite(files, path, bytes.toByteArray()));
      histories.add(new History(path, initial, new ConcurrentLinkedQueue<>()));
    }
    return histories.get(number);
  }

  private static void read(int client, FileSystem files, History history) throws IOException {
    long invoked = System.nanoTime();
    byte[] bytes = Contents.read(files, history.path());
    long answered = System.nanoTime();
    Content content = new Content(Pieces.in(bytes));
    history.events().add(Event.of(client, new Access.Read(), content, invoked, answered));
  }

  private static void write(int client, FileSystem files, History history, Piece piece)
      throws IOException {
    CreateOptions usual = CreateOptions.defaults().withoutCreating();
    CreateOptions options = piece.appended() ? usual.appending() : usual.overwriting();
    long number = piece.number();
    Access access = piece.appended() ? new Access.Append(number) : new Access.Replace(number);
    byte[] bytes = Pieces.of(number, piece.length());
    long invoked = System.nanoTime();
    try (FileWriter writer = files.create(history.path(), options)) {
      writer.write(bytes);
    } catch (IOException e) {
      history.events().add(Event.unknown(client, access, invoked));
      throw e;
    }
    Content written = new Content(List.of(number));
    history.events().add(Event.of(client, access, written, invoked, System.nanoTime()));
  }

  private static void overwrite(
      int client, FileSystem files, History history, Access.Overwrite access) throws IOException {
    long position = LENGTHS.stream().limit(access.index()).mapToLong(length -> length).sum();
    byte[] bytes = Pieces.of(access.number(), LENGTHS.get(access.index()));
    CreateOptions options = CreateOptions.defaults().withoutCreating().updating();
    long invoked = System.nanoTime();
    try (FileEditor editor = files.edit(history.path(), options)) {
      editor.write(position, bytes, 0, bytes.length);
    } catch (IOException e) {
      history.events().add(Event.unknown(client, access, invoked));
      throw e;
    }
    Content written = new Content(List.of(access.number()));
    history.events().add(Event.of(client, access, written, invoked, System.nanoTime()));
  }

  /// What is to be written.
  private record Piece(long number, int length, boolean appended) {
    static Piece drawn(Kind kind, long number, SplittableRandom random) {
      int length =
          switch (kind) {
            case REPLACE_INLINE, APPEND_INLINE ->
                random.nextInt(Pieces.MIN_BYTES, INLINE_BYTES / 2);
            case REPLACE_SMALL, APPEND_SMALL -> random.nextInt(INLINE_BYTES + 1, 3 * BLOCK_BYTES);
            case REPLACE_LARGE, APPEND_LARGE ->
                random.nextInt(CHUNK_BYTES + 1, 5 * CHUNK_BYTES / 2);
            case READ -> throw new IllegalArgumentException("a read writes nothing");
          };
      Set<Kind> appends = Set.of(Kind.APPEND_INLINE, Kind.APPEND_SMALL, Kind.APPEND_LARGE);
      return new Piece(number, length, appends.contains(kind));
    }
  }
}
