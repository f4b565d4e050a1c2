package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.command.replication.RecordInconsistencies;
import io.skerry.metadata.group.ChangedKeys;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the chunks on storage nodes with one metadata group's rows and proposes repairs for the
/// differences. Runs on the group leader.
///
/// Only `Inconsistency` rows are persisted. A new leader rebuilds the digest index and repeats the
/// comparison.
public final class AntiEntropy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AntiEntropy.class);

  /// Rows indexed per batch, and (below) batches per step. The lock is released between batches.
  private static final int ROWS = 8_192;

  private static final int TURNS = 8;

  /// A heartbeat updates the index inline if at most this many changes are pending.
  private static final int CHANGES_IN_HEARTBEAT = 4_096;

  private static final int MAX_FINDINGS = 64;
  private static final int MAX_ROWS_NOTED = 10_000;
  private static final long REST_NANOS = 30_000_000_000L;

  /// Time to compare every (placement group, node) pair twice, once the index is rebuilt after a
  /// pause.
  private static final long CATCH_UP_NANOS = 30_000_000_000L;

  private final GroupReplica replica;
  private final RootGroupCache directory;
  private final InstantSource clock;
  private final ChangedKeys changes = new ChangedKeys();
  private final ChunkDigestIndex book = new ChunkDigestIndex();
  private final Map<Integer, NodeVerifier> watches = new HashMap<>();
  private final List<Decision> decisions = new ArrayList<>();
  private Optional<View> view = Optional.empty();
  private Optional<DigestSnapshot> picture = Optional.empty();

  /// Pairs left unverified by an index overflow and not yet persisted.
  private List<Inconsistency> unverified = List.of();

  private long term;
  private long number;
  private long compared;
  private long restUntilNanos = System.nanoTime();
  private boolean closed;

  /// Whether the index has not been rebuilt since the last pause. Remains set on a follower.
  private boolean interrupted;

  private volatile long caughtUpAtNanos = System.nanoTime();

  private record Decision(int node, ChunkDifference finding) {}

  AntiEntropy(GroupReplica replica, RootGroupCache directory, InstantSource clock) {
    this.replica = replica;
    this.directory = directory;
    this.clock = clock;
    replica.onApplying(this::applying);
  }

  public int group() {
    return replica.group();
  }

  private void applying(long index, List<EncodedChange> changed) {
    changes.add(index, changed);
  }

  /// Processes the digests in a storage node's heartbeat.
  ///
  /// @param storedGroups the placement groups for which the node stores chunks
  /// @return the probes to send to the node next
  public synchronized List<DigestProbe> heartbeat(
      int node, List<Integer> holds, List<DigestResult> responses) {
    long index = replica.appliedIndex();
    if (changes.size() <= CHANGES_IN_HEARTBEAT) {
      advance(0);
    }
    if (picture.isEmpty() || !book.counted()) {
      return List.of();
    }
    DigestSnapshot now = picture.get();
    NodeVerifier watch = watches.computeIfAbsent(node, id -> new NodeVerifier(id, () -> number++));
    watch.heard(holds, responses, index);
    judge(node, watch, now);
    return watch.ask(now, System.nanoTime());
  }

  /// Records that a node's response exceeded the protocol limits.
  public synchronized void malformed(int node, String what) {
    NodeVerifier watch = watches.get(node);
    if (watch != null) {
      watch.malformed(what);
    }
  }

  private void judge(int node, NodeVerifier watch, DigestSnapshot now) {
    book.passTime(clock.millis());
    long before = watch.compared();
    for (ChunkDifference finding : watch.judge(now, System.nanoTime())) {
      if (decisions.size() < MAX_FINDINGS) {
        decisions.add(new Decision(node, finding));
      }
    }
    compared += watch.compared() - before;
    watch
        .nonsense()
        .ifPresent(
            what ->
                LOG.atError()
                    .addKeyValue("group", group())
                    .addKeyValue("node", node)
                    .addKeyValue("reason", what)
                    .log("invalid digest response"));
  }

  /// Updates the index, continues building it, and proposes repairs for the differences found.
  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    for (int turn = 0; turn < TURNS; turn++) {
      if (!turn()) {
        break;
      }
    }
    for (Decision decision : taken()) {
      propose(decision);
    }
    Optional<RecordInconsistencies> notes = notes();
    if (notes.isPresent() && replica.leading()) {
      ServiceCommands.submit(replica, notes.get());
    }
  }

  /// Returns whether more rows remain to be indexed.
  private synchronized boolean turn() {
    advance(ROWS);
    interrupted = !closed && (paused() || (interrupted && !book.counted()));
    if (interrupted) {
      caughtUpAtNanos = System.nanoTime() + CATCH_UP_NANOS;
    }
    picture.ifPresent(now -> watches.forEach((node, watch) -> judge(node, watch, now)));
    return view.isPresent() && !book.counted();
  }

  private void advance(int rows) {
    if (closed || paused() || !replica.leading() || System.nanoTime() - restUntilNanos < 0) {
      rest();
      return;
    }
    if (replica.term() != term || !changes.complete()) {
      rest();
      term = replica.term();
      number = term << 32;
      changes.begin();
    }
    long known = view.map(View::index).orElse(-1L);
    if (book.counted() && known == replica.appliedIndex()) {
      return; // the snapshot is current
    }
    View now = replica.appliedView();
    if (now.index() < changes.since()) {
      now.close(); // the view predates change tracking
      return;
    }
    View before = view.orElse(now);
    List<RowKey<?>> changed = changes.until(now.index());
    if (!changes.complete()) {
      now.close();
      rest(); // the change buffer overflowed
      return;
    }
    boolean room = book.step(before, now, changed, rows);
    view.ifPresent(View::close);
    view = Optional.of(now);
    picture = DigestSnapshot.of(now, book, now.index(), group());
    if (!room) {
      unverified =
          picture.map(it -> it.unverified(clock.millis(), MAX_ROWS_NOTED)).orElse(List.of());
      restUntilNanos = System.nanoTime() + REST_NANOS;
      LOG.atWarn().addKeyValue("group", group()).log("anti-entropy suspended: too many unsettled chunks");
      rest();
    }
  }

  private boolean paused() {
    return directory.paused(Job.COMPARE);
  }

  /// Returns whether a pause may have hidden a replica loss. While true, no replica of a live chunk
  /// may be deleted on the assumption that the other replicas exist (P6).
  public boolean behind() {
    return paused() || System.nanoTime() - caughtUpAtNanos < 0;
  }

  /// Discards the index and all comparison state.
  private void rest() {
    if (view.isEmpty() && term == 0) {
      return;
    }
    changes.end();
    view.ifPresent(View::close);
    view = Optional.empty();
    picture = Optional.empty();
    book.forget();
    watches.clear();
    decisions.clear();
    term = 0;
  }

  private synchronized List<Decision> taken() {
    List<Decision> taken = List.copyOf(decisions);
    decisions.clear();
    return taken;
  }

  private void propose(Decision decision)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      return;
    }
    ChunkDifference found = decision.finding();
    ReconcileReplicas command =
        new ReconcileReplicas(
            clock.millis(), decision.node(), found.pg(), found.lacking(), found.unknown());
    List<Long> made = ServiceCommands.submit(replica, command).ids();
    LOG.atWarn()
        .addKeyValue("group", group())
        .addKeyValue("node", decision.node())
        .addKeyValue("pg", found.pg())
        .addKeyValue("toFetch", made.get(0))
        .addKeyValue("toDelete", made.get(1))
        .log("storage node is inconsistent with metadata");
    decided(decision);
  }

  private synchronized void decided(Decision decision) {
    NodeVerifier watch = watches.get(decision.node());
    if (watch != null) {
      watch.decided(decision.finding());
    }
  }

  private synchronized Optional<RecordInconsistencies> notes() {
    if (!unverified.isEmpty()) {
      RecordInconsistencies notes = new RecordInconsistencies(unverified, List.of());
      unverified = List.of();
      return Optional.of(notes);
    }
    if (picture.isEmpty() || !book.counted()) {
      return Optional.empty();
    }
    DigestSnapshot now = picture.get();
    List<Inconsistency> found = new ArrayList<>(now.unverified(clock.millis(), MAX_ROWS_NOTED));
    List<RowKey<Inconsistency>> gone = new ArrayList<>();
    watches.values().forEach(watch -> watch.note(now, clock.millis(), found, gone));
    for (Inconsistency row : now.rows().scan(Inconsistency.all(), MAX_ROWS_NOTED)) {
      if (NodeVerifier.over(now, row, Optional.ofNullable(watches.get(row.node())))) {
        gone.add(row.key());
      }
    }
    return found.isEmpty() && gone.isEmpty()
        ? Optional.empty()
        : Optional.of(new RecordInconsistencies(found, gone));
  }

  /// Returns the number of (placement group, node) pairs found inconsistent so far, or 0 on a
  /// follower.
  public synchronized long inconsistent() {
    return watches.values().stream().mapToLong(NodeVerifier::inconsistent).sum();
  }

  /// Returns the number of (placement group, live node) pairs recorded as unverified, or 0 on a
  /// follower.
  public synchronized long unverified() {
    return picture.map(now -> now.notedUnverified(MAX_ROWS_NOTED)).orElse(0L);
  }

  /// Returns the number of digest responses compared since the server started.
  public synchronized long compared() {
    return compared;
  }

  @Override
  public synchronized void close() {
    closed = true;
    rest();
  }
}
