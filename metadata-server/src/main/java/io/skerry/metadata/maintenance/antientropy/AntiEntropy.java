package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.command.replication.RecordInconsistencies;
import io.skerry.metadata.group.ChangedKeys;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.Job;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the chunks on storage nodes with one metadata group's rows and proposes repairs for the
/// differences. Runs on the group leader.
///
/// Only `Inconsistency` rows are persisted. A new leader indexes the allocations and repeats the
/// comparison.
public final class AntiEntropy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AntiEntropy.class);

  /// Rows indexed per batch, and (below) batches per step. The lock is released between batches.
  private static final int ROWS_PER_BATCH = 8_192;

  private static final int BATCHES_PER_STEP = 8;

  /// A heartbeat updates the index inline if at most this many changes are pending.
  private static final int MAX_INLINE_CHANGES = 4_096;

  private static final int MAX_PENDING_REPAIRS = 64;
  private static final int MAX_RECORDED_ROWS = 10_000;
  private static final long BACKOFF_NANOS = 30_000_000_000L;

  /// Time to compare every (placement group, node) pair twice, once the index is rebuilt after a
  /// pause.
  private static final long CATCH_UP_NANOS = 30_000_000_000L;

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final InstantSource clock;
  private final ChangedKeys changes = new ChangedKeys();
  private final ChunkTracker tracker = new ChunkTracker();
  private final Map<Integer, NodeVerifier> verifiers = new HashMap<>();
  private final List<PendingRepair> pendingRepairs = new ArrayList<>();
  private Optional<View> view = Optional.empty();
  private Optional<DigestSnapshot> snapshot = Optional.empty();

  /// Pairs left unverified by an index overflow and not yet persisted.
  private List<Inconsistency> unverified = List.of();

  private long term;
  private long nextProbeId;
  private long compared;
  private long backoffUntilNanos = System.nanoTime();
  private boolean closed;

  /// Whether the index has not been rebuilt since the last pause. Remains set on a follower.
  private boolean interrupted;

  private volatile long caughtUpAtNanos = System.nanoTime();

  private record PendingRepair(int node, ChunkDifference difference) {}

  AntiEntropy(GroupReplica replica, RootGroupCache rootCache, InstantSource clock) {
    this.replica = replica;
    this.rootCache = rootCache;
    this.clock = clock;
    replica.onApplying(this::onApplying);
  }

  public int group() {
    return replica.group();
  }

  private void onApplying(long index, List<EncodedChange> changed) {
    changes.add(index, changed);
  }

  /// Processes the digests in a storage node's heartbeat.
  ///
  /// @param storedGroups the placement groups for which the node stores chunks
  /// @return the probes to send to the node next
  public synchronized List<DigestProbe> heartbeat(
      int node, List<Integer> storedGroups, List<DigestResult> responses) {
    long index = replica.appliedIndex();
    if (changes.size() <= MAX_INLINE_CHANGES) {
      advance(0);
    }
    if (snapshot.isEmpty() || !tracker.isIndexed()) {
      return List.of();
    }
    DigestSnapshot current = snapshot.get();
    NodeVerifier verifier =
        verifiers.computeIfAbsent(node, id -> new NodeVerifier(id, () -> nextProbeId++));
    verifier.onHeartbeat(storedGroups, responses, index);
    evaluate(node, verifier, current);
    return verifier.nextProbes(current, System.nanoTime());
  }

  /// Records that a node's response exceeded the protocol limits.
  public synchronized void reportMalformed(int node, String reason) {
    NodeVerifier verifier = verifiers.get(node);
    if (verifier != null) {
      verifier.reportMalformed(reason);
    }
  }

  private void evaluate(int node, NodeVerifier verifier, DigestSnapshot current) {
    tracker.advanceTime(clock.millis());
    long before = verifier.compared();
    for (ChunkDifference difference : verifier.evaluate(current, System.nanoTime())) {
      if (pendingRepairs.size() < MAX_PENDING_REPAIRS) {
        pendingRepairs.add(new PendingRepair(node, difference));
      }
    }
    compared += verifier.compared() - before;
    verifier
        .takeViolation()
        .ifPresent(reason ->
            LOG.atError()
                .addKeyValue("group", group())
                .addKeyValue("node", node)
                .addKeyValue("reason", reason)
                .log("invalid digest response"));
  }

  /// Updates the index, continues building it, and proposes repairs for the differences found.
  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    for (int batch = 0; batch < BATCHES_PER_STEP; batch++) {
      if (!indexBatch()) {
        break;
      }
    }
    for (PendingRepair repair : drainRepairs()) {
      propose(repair);
    }
    Optional<RecordInconsistencies> update = inconsistencyUpdate();
    if (update.isPresent() && replica.isLeader()) {
      ServiceCommands.submit(replica, update.get());
    }
  }

  /// Returns whether more rows remain to be indexed.
  private synchronized boolean indexBatch() {
    advance(ROWS_PER_BATCH);
    interrupted = !closed && (isPaused() || (interrupted && !tracker.isIndexed()));
    if (interrupted) {
      caughtUpAtNanos = System.nanoTime() + CATCH_UP_NANOS;
    }
    snapshot.ifPresent(
        current -> verifiers.forEach((node, verifier) -> evaluate(node, verifier, current)));
    return view.isPresent() && !tracker.isIndexed();
  }

  private void advance(int rows) {
    if (closed || isPaused() || !replica.isLeader() || System.nanoTime() - backoffUntilNanos < 0) {
      reset();
      return;
    }
    if (replica.term() != term || !changes.isComplete()) {
      reset();
      term = replica.term();
      nextProbeId = term << 32;
      changes.start();
    }
    long viewIndex = view.map(View::index).orElse(-1L);
    if (tracker.isIndexed() && viewIndex == replica.appliedIndex()) {
      return; // the snapshot is current
    }
    View current = replica.appliedView();
    if (current.index() < changes.since()) {
      current.close(); // the view predates change tracking
      return;
    }
    View before = view.orElse(current);
    List<RowKey<?>> changed = changes.drainUpTo(current.index());
    if (!changes.isComplete()) {
      current.close();
      reset(); // the change buffer overflowed
      return;
    }
    boolean withinLimit = tracker.step(before, current, changed, rows);
    view.ifPresent(View::close);
    view = Optional.of(current);
    Memberships memberships =
        snapshot
            .filter(_ -> changed.stream().noneMatch(key -> key.table() == Table.PLACEMENT_GROUP))
            .map(DigestSnapshot::memberships)
            .orElseGet(() -> new Memberships(current));
    snapshot = DigestSnapshot.of(current, tracker, current.index(), group(), memberships);
    if (!withinLimit) {
      unverified =
          snapshot.map(it -> it.unverified(clock.millis(), MAX_RECORDED_ROWS)).orElse(List.of());
      backoffUntilNanos = System.nanoTime() + BACKOFF_NANOS;
      LOG.atWarn()
          .addKeyValue("group", group())
          .log("anti-entropy suspended: too many allocated chunks");
      reset();
    }
  }

  private boolean isPaused() {
    return rootCache.isPaused(Job.ANTI_ENTROPY);
  }

  /// Returns whether a pause may have hidden a replica loss. While true, no replica of a live chunk
  /// may be deleted on the assumption that the other replicas exist (P6).
  public boolean isBehind() {
    return isPaused() || System.nanoTime() - caughtUpAtNanos < 0;
  }

  /// Discards the index and all comparison state.
  private void reset() {
    if (view.isEmpty() && term == 0) {
      return;
    }
    changes.stop();
    view.ifPresent(View::close);
    view = Optional.empty();
    snapshot = Optional.empty();
    tracker.reset();
    verifiers.clear();
    pendingRepairs.clear();
    term = 0;
  }

  private synchronized List<PendingRepair> drainRepairs() {
    List<PendingRepair> drained = List.copyOf(pendingRepairs);
    pendingRepairs.clear();
    return drained;
  }

  private void propose(PendingRepair repair)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    ChunkDifference found = repair.difference();
    ReconcileReplicas command =
        new ReconcileReplicas(
            clock.millis(), repair.node(), found.pg(), found.missing(), found.unexpected());
    List<Long> counts = ServiceCommands.submit(replica, command).ids();
    LOG.atWarn()
        .addKeyValue("group", group())
        .addKeyValue("node", repair.node())
        .addKeyValue("pg", found.pg())
        .addKeyValue("toFetch", counts.get(0))
        .addKeyValue("toDelete", counts.get(1))
        .log("storage node is inconsistent with metadata");
    onRepairCommitted(repair);
  }

  private synchronized void onRepairCommitted(PendingRepair repair) {
    NodeVerifier verifier = verifiers.get(repair.node());
    if (verifier != null) {
      verifier.onRepairCommitted(repair.difference());
    }
  }

  private synchronized Optional<RecordInconsistencies> inconsistencyUpdate() {
    if (!unverified.isEmpty()) {
      RecordInconsistencies update = new RecordInconsistencies(unverified, List.of());
      unverified = List.of();
      return Optional.of(update);
    }
    if (snapshot.isEmpty() || !tracker.isIndexed()) {
      return Optional.empty();
    }
    DigestSnapshot current = snapshot.get();
    List<Inconsistency> found = new ArrayList<>();
    List<RowKey<Inconsistency>> resolved = new ArrayList<>();
    List<Inconsistency> rows = current.rows().scan(Inconsistency.all(), MAX_RECORDED_ROWS);
    Set<Integer> recorded = rows.stream().map(Inconsistency::node).collect(Collectors.toSet());
    verifiers.forEach((node, verifier) -> {
      if (recorded.contains(node) || verifier.hasFindings()) {
        verifier.collectUpdates(current, clock.millis(), found, resolved);
      }
    });
    for (Inconsistency row : rows) {
      if (NodeVerifier.isObsolete(current, row, Optional.ofNullable(verifiers.get(row.node())))) {
        resolved.add(row.key());
      }
    }
    return found.isEmpty() && resolved.isEmpty()
        ? Optional.empty()
        : Optional.of(new RecordInconsistencies(found, resolved));
  }

  /// Returns the number of (placement group, node) pairs found inconsistent so far, or 0 on a
  /// follower.
  public synchronized long inconsistent() {
    return verifiers.values().stream().mapToLong(NodeVerifier::inconsistent).sum();
  }

  /// Returns the number of (placement group, live node) pairs recorded as unverified, or 0 on a
  /// follower.
  public synchronized long unverified() {
    return snapshot.map(current -> current.countUnverified(MAX_RECORDED_ROWS)).orElse(0L);
  }

  /// Returns the number of digest responses compared since the server started.
  public synchronized long compared() {
    return compared;
  }

  @Override
  public synchronized void close() {
    closed = true;
    reset();
  }
}
