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
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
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

/// Runs four clients that concurrently replace, append to and read one file, and checks the history
/// for linearizability.
///
/// The clients regularly move to a new file, which keeps histories short and accumulates data that
/// must survive later faults. In every other file, they overwrite one interior record instead of
/// replacing the whole file.
final class DataWorkload implements AutoCloseable {
  /// Reached only by a failing test.
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final int CLIENTS = 4;
  private static final int OPERATIONS_PER_FILE = 16;
  private static final int INLINE_BYTES = 4 << 10;
  private static final int BLOCK_BYTES = 64 << 10;

  /// Two frames, so that full chunks are streamed.
  private static final int CHUNK_BYTES = 512 << 10;

  /// Maximum delay between a client's operations. Leaves CPU time for the servers.
  private static final Duration MAX_DELAY = Duration.ofMillis(150);

  private static final List<OperationKind> KINDS = List.of(OperationKind.values());

  /// Initial record lengths of the files that are overwritten in place. None is block-aligned.
  private static final List<Integer> RECORD_LENGTHS = List.of(5_001, 1_003, 70_001, 530_003, 5_001);

  /// Index of the record that each operation overwrites.
  private static final Map<OperationKind, Integer> RECORD_INDEXES =
      Map.of(
          OperationKind.REPLACE_INLINE,
          1,
          OperationKind.REPLACE_SMALL,
          2,
          OperationKind.REPLACE_LARGE,
          3);

  private enum OperationKind {
    READ,
    REPLACE_INLINE,
    REPLACE_SMALL,
    REPLACE_LARGE,
    APPEND_INLINE,
    APPEND_SMALL,
    APPEND_LARGE
  }

  /// A file's initial record IDs and the operations performed on it.
  private record History(String path, List<Long> initial, Queue<Event<Access, Content>> events) {}

  private final LocalCluster cluster;
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private final List<Future<?>> clients = new ArrayList<>();
  private final List<History> histories = new CopyOnWriteArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /// Counts successful operations that started after this map was installed.
  private volatile Map<OperationKind, Integer> succeeded = new ConcurrentHashMap<>();

  private volatile boolean stopped;

  DataWorkload(LocalCluster cluster) {
    this.cluster = cluster;
  }

  void start(SplittableRandom random) throws IOException {
    NamespaceSpec spec = TestNamespaces.plain("data").withOwner("alice");
    try (Skerry admin = connect("admin", "a")) {
      admin
          .cluster()
          .createNamespace(
              spec.withSizes(BLOCK_BYTES, CHUNK_BYTES)
                  .with(NamespaceSetting.INLINE_THRESHOLD, INLINE_BYTES));
    }
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      SplittableRandom clientRandom = random.split();
      clients.add(threads.submit(() -> runClient(client, clientRandom)));
    }
  }

  /// Waits until `count` operations of each kind, started after this call, have succeeded.
  void awaitSuccesses(int count) {
    Map<OperationKind, Integer> counts = new ConcurrentHashMap<>();
    succeeded = counts;
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          rethrowClientFailures();
          assertTrue(
              KINDS.stream().allMatch(kind -> counts.getOrDefault(kind, 0) >= count),
              () -> "too few successes: " + counts + "; " + firstFailures());
        });
  }

  /// Reads all files starting at index `from` with a new client, retrying each until it succeeds.
  ///
  /// @return the index after the last file read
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

  /// Stops the clients, rereads every file and checks all histories.
  ///
  /// @return a human-readable summary
  String check() throws InterruptedException, ExecutionException {
    stopped = true;
    for (Future<?> client : clients) {
      client.get();
    }
    readBack(0);
    for (History history : histories) {
      assertEquals(
          Optional.empty(),
          Linearizability.violation(new ContentModel(history.initial()), relevantEvents(history)),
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

  /// Rethrows the exception of any failed client thread.
  private void rethrowClientFailures() throws InterruptedException, ExecutionException {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
  }

  private String firstFailures() {
    return failures.size() + " failed " + failures.stream().limit(5).toList();
  }

  /// Returns the history without writes that neither succeeded nor were observed. Each of those
  /// would multiply the search space.
  private static List<Event<Access, Content>> relevantEvents(History history) {
    Set<Long> seen =
        history.events().stream()
            .flatMap(event -> event.result().stream())
            .flatMap(content -> content.numbers().stream())
            .collect(Collectors.toSet());
    return history.events().stream()
        .filter(event ->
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

  /// Runs one client. Odd-numbered clients are at a remote site, which exercises chunk forwarding.
  private void runClient(int client, SplittableRandom random) {
    try (Skerry alice = connect("alice", client % 2 == 0 ? "a" : "b")) {
      while (!stopped) {
        int call = calls.getAndIncrement();
        History history = history(alice.files(), call / OPERATIONS_PER_FILE);
        OperationKind kind =
            random.nextInt(3) == 0 ? OperationKind.READ : KINDS.get(random.nextInt(KINDS.size()));
        Map<OperationKind, Integer> tally = succeeded;
        try {
          if (kind == OperationKind.READ) {
            read(client, alice.files(), history);
          } else if (RECORD_INDEXES.containsKey(kind) && !history.initial().isEmpty()) {
            overwrite(
                client,
                alice.files(),
                history,
                new Access.Overwrite(RECORD_INDEXES.getOrDefault(kind, 0), call));
          } else {
            write(client, alice.files(), history, WriteSpec.random(kind, call, random));
          }
          tally.merge(kind, 1, Integer::sum);
        } catch (IOException e) {
          failures.add(kind + " " + e.getMessage());
        }
        LockSupport.parkNanos(random.nextLong(MAX_DELAY.toNanos()));
      }
    }
  }

  /// Returns the history of the given file, creating the file if necessary.
  private synchronized History history(FileSystem files, int number) {
    while (histories.size() <= number) {
      String path = "/data/f" + histories.size();
      List<Long> initial = new ArrayList<>();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (int length : histories.size() % 2 == 0 ? List.<Integer>of() : RECORD_LENGTHS) {
        // Use negative IDs: operations use the IDs from 0 upward.
        initial.add(
            ChecksummedRecords.TORN
                - 1
                - (long) histories.size() * RECORD_LENGTHS.size()
                - initial.size());
        bytes.writeBytes(ChecksummedRecords.of(initial.getLast(), length));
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
    long completed = System.nanoTime();
    Content content = new Content(ChecksummedRecords.parseIds(bytes));
    history.events().add(Event.of(client, new Access.Read(), content, invoked, completed));
  }

  private static void write(int client, FileSystem files, History history, WriteSpec spec)
      throws IOException {
    CreateOptions defaults = CreateOptions.defaults().withoutCreating();
    CreateOptions options = spec.appended() ? defaults.appending() : defaults.overwriting();
    long number = spec.number();
    Access access = spec.appended() ? new Access.Append(number) : new Access.Replace(number);
    byte[] bytes = ChecksummedRecords.of(number, spec.length());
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
    long position = RECORD_LENGTHS.stream().limit(access.index()).mapToLong(length -> length).sum();
    byte[] bytes = ChecksummedRecords.of(access.number(), RECORD_LENGTHS.get(access.index()));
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

  private record WriteSpec(long number, int length, boolean appended) {
    static WriteSpec random(OperationKind kind, long number, SplittableRandom random) {
      int length =
          switch (kind) {
            case REPLACE_INLINE, APPEND_INLINE ->
                random.nextInt(ChecksummedRecords.MIN_BYTES, INLINE_BYTES / 2);
            case REPLACE_SMALL, APPEND_SMALL -> random.nextInt(INLINE_BYTES + 1, 3 * BLOCK_BYTES);
            case REPLACE_LARGE, APPEND_LARGE ->
                random.nextInt(CHUNK_BYTES + 1, 5 * CHUNK_BYTES / 2);
            case READ -> throw new IllegalArgumentException("not a write operation");
          };
      Set<OperationKind> appends =
          Set.of(
              OperationKind.APPEND_INLINE, OperationKind.APPEND_SMALL, OperationKind.APPEND_LARGE);
      return new WriteSpec(number, length, appends.contains(kind));
    }
  }
}
