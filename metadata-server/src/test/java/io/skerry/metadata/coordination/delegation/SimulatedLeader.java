package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Simulates the commit loop and lookups of one leader over a shared store. After losing leadership
/// it still responds to lookups that it has already executed, as a paused server would.
final class SimulatedLeader {
  private static final String PRINCIPAL = MetadataFixture.ADMIN.principal();
  private static final int MAX_BATCH = 3;

  private final VirtualTime time;
  private final SplittableRandom random;
  private final MemoryStore store;
  private final DelegationTable table;
  private final Deque<QueuedCommand> queue = new ArrayDeque<>();
  private Optional<Runnable> inFlight = Optional.empty();
  private boolean isLeader = true;
  private boolean running;
  private long slowestMicros;

  private record QueuedCommand(Command command, long sinceMicros) {}

  /// The inode ID and modification time at a path; both are empty if the lookup failed.
  record LookupResult(Optional<Long> inode, Optional<Long> mtime) {
    /// Returns the part that is unaffected by changes to the directory's entries.
    LookupResult withoutAttributes() {
      return new LookupResult(inode, Optional.empty());
    }
  }

  /// A lookup result with its delegation.
  ///
  /// @param dentryOnly whether only the name-to-inode mapping may be cached
  record Reply(
      LookupResult result, OptionalLong grant, List<Long> invalidationKeys, boolean dentryOnly) {}

  SimulatedLeader(
      VirtualTime time,
      SplittableRandom random,
      MemoryStore store,
      long term,
      boolean hasEarlierLeases) {
    this.time = time;
    this.random = random;
    this.store = store;
    this.table = new DelegationTable(time::nanos, task -> time.within(2, task), Long.MAX_VALUE);
    table.onLeaderStart(term, hasEarlierLeases ? DelegationTable.LEASE : Duration.ZERO);
  }

  DelegationTable table() {
    return table;
  }

  /// Returns whether this server is still the leader, which lease renewal requires.
  boolean isLeader() {
    return isLeader;
  }

  /// Returns the maximum command latency so far.
  long slowestMicros() {
    return slowestMicros;
  }

  static LookupResult lookup(StateReader rows, String path) {
    try {
      var inode = new Lookup(MetadataFixture.BOB, MetadataFixture.at(path)).execute(rows);
      return new LookupResult(
          Optional.of(inode.id().value()), Optional.of(inode.times().mtimeNanos()));
    } catch (RejectedException e) {
      return new LookupResult(Optional.empty(), Optional.empty());
    }
  }

  /// Executes a lookup immediately, then grants a delegation and responds after a delay.
  void handleLookup(String path, long lease, Consumer<Reply> client) {
    if (!isLeader) {
      return;
    }
    long before = table.nanos();
    ReadSet rows = new ReadSet(store);
    LookupResult result = lookup(rows, path);
    time.within(
        random.nextInt(20) == 0 ? 1_500 : 2,
        () -> {
          OptionalLong fullGrant = table.grant(lease, PRINCIPAL, rows.dependencies(), before);
          Reply reply = new Reply(result, fullGrant, invalidationKeys(rows.dependencies()), false);
          if (fullGrant.isEmpty() && result.inode().isPresent()) {
            Set<DelegationKey> dentryKeys =
                rows.dentryDependencies(new InodeId(result.inode().get()));
            OptionalLong grant = table.grant(lease, PRINCIPAL, dentryKeys, before);
            reply =
                new Reply(result.withoutAttributes(), grant, invalidationKeys(dentryKeys), true);
          }
          Reply response = reply;
          time.within(20, () -> client.accept(response));
        });
  }

  private static List<Long> invalidationKeys(Set<DelegationKey> keys) {
    return keys.stream().map(DelegationKey::invalidationKey).toList();
  }

  void submit(Command command) {
    queue.add(new QueuedCommand(command, time.micros()));
    scheduleBatch();
  }

  private void scheduleBatch() {
    if (!running && isLeader) {
      running = true;
      time.within(2, this::runBatch);
    }
  }

  private void runBatch() {
    running = false;
    if (!isLeader || queue.isEmpty()) {
      return;
    }
    InFlightBatch inFlightBatch = table.startBatch();
    Batch batch = new Batch(store, OpenFileLeases.NONE, Optional.empty(), inFlightBatch);
    List<QueuedCommand> executed = new ArrayList<>();
    while (!queue.isEmpty() && executed.size() < MAX_BATCH) {
      QueuedCommand next = queue.remove();
      Submission submission = new Submission(Caller.SERVICE, Optional.empty(), next.command());
      if (batch.tryExecute(submission).isPresent()) {
        executed.add(next);
      } else {
        park(next, inFlightBatch.takeRecallWait());
      }
    }
    List<Change> changes = batch.changes();
    inFlight = Optional.of(() -> store.commit(store.appliedIndex() + 1, changes));
    running = true;
    time.within(30, () -> commitBatch(inFlightBatch, executed));
  }

  private void park(QueuedCommand waiting, RecallWait wait) {
    table.park(
        wait,
        () -> {
          queue.add(waiting);
          scheduleBatch();
        });
    time.afterMicros(
        TimeUnit.MILLISECONDS.toMicros(table.millisUntil(wait.deadlineNanos())),
        () -> table.expire(wait));
  }

  private void commitBatch(InFlightBatch inFlightBatch, List<QueuedCommand> executed) {
    running = false;
    if (isLeader) {
      inFlight.orElseThrow().run();
      inFlight = Optional.empty();
      for (QueuedCommand done : executed) {
        slowestMicros = Math.max(slowestMicros, time.micros() - done.sinceMicros());
      }
    }
    inFlightBatch.finish();
    scheduleBatch();
  }

  /// Ends this server's leadership. The batch in flight is randomly committed or dropped.
  void depose() {
    isLeader = false;
    if (random.nextBoolean()) {
      inFlight.ifPresent(Runnable::run);
    }
    inFlight = Optional.empty();
    // The deposed leader detects the change only after a delay.
    time.within(2_000, table::onLeaderStop);
  }
}
