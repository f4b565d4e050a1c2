package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.Task;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.rollback.StartTimeline;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.InFlightBatch;
import io.skerry.metadata.coordination.delegation.RecallWait;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreView;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.limit.FairQueue;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single writer of a metadata group. On the leader, it executes queued commands against the
/// applied state, proposes their changes as one log entry bound to the current term, and responds
/// once that entry is applied locally.
///
/// Users share its time equally. One entry is in flight at a time. Meanwhile the next batch
/// executes speculatively on top of it, and is aborted if the entry fails (ADR 0002).
final class CommitLoop implements AutoCloseable {
  static final int MAX_QUEUE = 8_192;

  static final int MAX_ENTRY_BYTES = 48 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CommitLoop.class);
  private static final long COMMIT_TIMEOUT_MILLIS = 5_000;
  private static final long POLL_MILLIS = 500;
  private static final long IDLE_POLL_MILLIS = 5_000;
  private static final long CLOSE_MILLIS = 10_000;

  /// Initial interval for polling the queue while an entry is in flight. The interval is longer for
  /// a single caller, which sends nothing until it has its response.
  private static final long QUEUE_POLL_MICROS = 400;

  private static final long SINGLE_CALLER_POLL_MICROS = 3_000;

  private final GroupIdentity identity;
  private final MetadataStore store;
  private final Node node;
  private final BatchCompletion responses;
  private final Consumer<Throwable> fatal;
  private final OpenFileTable openFiles;
  private final DelegationTable delegations;
  private final LockWaiters locks;
  private final ParkedCommands parked;
  private final FairQueue<PendingCommand> queue = new FairQueue<>(MAX_QUEUE, PendingCommand::user);
  private final CommitLoopMetrics metrics = new CommitLoopMetrics();
  private final GroupCommitDelay groupCommitDelay = new GroupCommitDelay();
  private final long timeline = new SecureRandom().nextLong(1, 1L << 48);
  private final Thread thread;

  /// The cluster map cached from the last batch, because every chunk allocation needs all of it.
  /// Within a term only this loop changes it. Confined to the loop thread.
  private Optional<ClusterMap> map = Optional.empty();

  private long mapTerm;

  /// Size of the previous batch. One single-command batch does not imply a single caller: the first
  /// of many callers to return often gets a batch of its own.
  private int previousBatchSize;

  /// The applied index when the loop last started to wait for commands.
  private long polledIndex;

  private volatile long openTerm;
  private volatile boolean closed;

  /// A proposed log entry that is being replicated.
  private record Entry(PendingBatch pending, Proposal proposal, int bytes, long proposedNanos) {}

  /// The leader's in-memory delegation and lock wait state.
  record Waiters(DelegationTable delegations, LockWaiters locks) {}

  /// @param replies runs command callbacks and any dependent actions
  CommitLoop(
      GroupIdentity identity,
      MetadataStore store,
      OpenFileTable openFiles,
      Waiters waiters,
      Node node,
      Executor replies,
      Consumer<Throwable> fatal) {
    this.identity = identity;
    this.store = store;
    this.openFiles = openFiles;
    this.delegations = waiters.delegations();
    this.locks = waiters.locks();
    this.parked = new ParkedCommands(delegations, identity.group());
    this.node = node;
    this.responses = new BatchCompletion(identity, store, locks, replies);
    this.fatal = fatal;
    this.thread = Thread.ofPlatform().daemon().name("commit-" + identity.group()).start(this::run);
  }

  /// Starts accepting commands. All entries of earlier terms must have been applied.
  ///
  /// @param sinceLastRenewal minimum time since an earlier leader last renewed a delegation lease
  void open(long term, Duration sinceLastRenewal) {
    try (StoreView view = store.view()) {
      List<Session> sessions = view.scan(Session.all(), Integer.MAX_VALUE);
      openFiles.onLeaderStart(!sessions.isEmpty());
      boolean delegated = sessions.stream().anyMatch(Session::delegations);
      delegations.onLeaderStart(
          term, delegated ? DelegationTable.LEASE.minus(sinceLastRenewal) : Duration.ZERO);
    }
    locks.onLeaderStart(term);
    openTerm = term;
  }

  /// Stops accepting commands. Queued commands are rejected with RETRY.
  void stopAccepting() {
    openTerm = 0;
    delegations.onLeaderStop();
    locks.onLeaderStop();
  }

  boolean open() {
    return openTerm != 0;
  }

  /// Returns the term in which commands are being accepted, or 0 if they are not.
  long term() {
    return openTerm;
  }

  /// Queues a command. The caller must have checked that the loop is open. The callback is invoked
  /// exactly once.
  void submit(Submission submission, CommandCallback callback) {
    enqueue(new PendingCommand(submission, callback));
  }

  private void enqueue(PendingCommand waiting) {
    if (!queue.offer(waiting)) {
      waiting.refuse(ErrorCode.BUSY, MAX_QUEUE + " commands are already queued");
    } else if (closed) {
      refuseQueued("this server is stopping");
    }
  }

  CommitLoopMetrics metrics() {
    return metrics;
  }

  int queueLength() {
    return queue.size();
  }

  @Override
  public void close() {
    closed = true;
    stopAccepting();
    parked.close();
    thread.interrupt();
    try {
      if (!thread.join(Duration.ofMillis(CLOSE_MILLIS))) {
        LOG.warn("{}: timed out waiting for the commit loop to stop", identity);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    refuseQueued("this server is stopping");
  }

  private void run() {
    try {
      Optional<Entry> preceding = Optional.empty();
      while (!closed) {
        Optional<PendingBatch> next =
            preceding.isPresent() ? executeWhileReplicating(preceding.get()) : awaitCommands();
        if (next.isPresent()) {
          awaitMoreCommands(next.get());
        }
        preceding = next.flatMap(this::propose);
      }
    } catch (InterruptedException e) {
      if (!closed) {
        fatal.accept(e);
      }
    } catch (RuntimeException | Error e) {
      closed = true;
      fatal.accept(e);
    } finally {
      refuseQueued("this server is stopping");
    }
  }

  private Optional<PendingBatch> awaitCommands() throws InterruptedException {
    long index = store.appliedIndex();
    long millis = index == polledIndex ? IDLE_POLL_MILLIS : POLL_MILLIS;
    polledIndex = index;
    PendingCommand first = queue.poll(TimeUnit.MILLISECONDS.toNanos(millis));
    if (first == null) {
      store.writeBuffered(); // idle: no later entry will trigger the write
      return Optional.empty();
    }
    return addToBatch(Optional.empty(), first);
  }

  private Optional<PendingBatch> addToBatch(Optional<PendingBatch> current, PendingCommand first) {
    Optional<PendingBatch> pending =
        executeQueued(current, Optional.empty(), new ArrayDeque<>(List.of(first)));
    return pending.isEmpty() ? pending : executeQueued(pending, Optional.empty(), queue);
  }

  /// Briefly delays a batch so that callers that just received a response can join it.
  private void awaitMoreCommands(PendingBatch pending) throws InterruptedException {
    try {
      while (!pending.isFull() && !pending.isOverTimeBudget()) {
        long timeout = groupCommitDelay.timeoutNanos(pending.requests(), System.nanoTime());
        PendingCommand next = timeout == 0 ? null : queue.poll(timeout);
        if (next == null) {
          break;
        }
        var _ = addToBatch(Optional.of(pending), next);
      }
    } catch (InterruptedException e) {
      abort(pending, "this server is stopping");
      throw e;
    }
    groupCommitDelay.onProposed(pending.requests(), System.nanoTime());
  }

  /// Waits for an in-flight entry to complete while executing newly queued commands. After the
  /// commit timeout all callers receive RETRY, but the loop keeps waiting because it must not run
  /// ahead of the log.
  ///
  /// @return the next batch to propose, if any
  private Optional<PendingBatch> executeWhileReplicating(Entry preceding)
      throws InterruptedException {
    Optional<PendingBatch> pending = Optional.empty();
    int commands = preceding.pending().executed().size();
    long pollMicros =
        commands > 1 || previousBatchSize > 1 ? QUEUE_POLL_MICROS : SINGLE_CALLER_POLL_MICROS;
    previousBatchSize = commands;
    try {
      while (!preceding.proposal().awaitCompletion(pollMicros)) {
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - preceding.proposedNanos());
        if (waited > COMMIT_TIMEOUT_MILLIS) {
          String reason = "no response from a quorum for " + waited + " ms";
          responses.refuse(preceding.pending().executed(), ErrorCode.RETRY, reason);
          pending.ifPresent(it -> abort(it, reason));
          pending = Optional.empty();
          refuseQueued(reason);
        } else {
          int before = size(pending);
          pending = executeQueued(pending, Optional.of(preceding), queue);
          pollMicros = size(pending) > before ? QUEUE_POLL_MICROS / 2 : pollMicros;
        }
        pollMicros = Math.min(2 * pollMicros, TimeUnit.MILLISECONDS.toMicros(POLL_MILLIS));
      }
    } catch (InterruptedException e) {
      responses.refuse(preceding.pending().executed(), ErrorCode.RETRY, "this server is stopping");
      pending.ifPresent(it -> abort(it, "this server is stopping"));
      throw e;
    }
    if (!preceding.proposal().isApplied()) {
      map = Optional.empty();
      pending.ifPresent(it -> abort(it, "the preceding batch was not committed"));
      return Optional.empty();
    }
    long now = System.nanoTime();
    long replicationNanos = now - preceding.proposedNanos();
    groupCommitDelay.onApplied(
        preceding.pending().requests(),
        pending.map(PendingBatch::requests).orElse(0),
        replicationNanos,
        now);
    metrics.recordBatch(preceding.pending(), preceding.bytes(), replicationNanos);
    return pending.filter(PendingBatch::isOverTimeBudget).isPresent()
        ? pending
        : executeQueued(pending, Optional.empty(), queue);
  }

  private static int size(Optional<PendingBatch> pending) {
    return pending.map(it -> it.executed().size()).orElse(0);
  }

  /// Executes queued commands in the current batch, starting one if necessary and possible.
  ///
  /// @param preceding an entry that may not have been applied yet
  private Optional<PendingBatch> executeQueued(
      Optional<PendingBatch> current, Optional<Entry> preceding, Queue<PendingCommand> waiting) {
    if (waiting.isEmpty()) {
      return current;
    }
    Optional<PendingBatch> pending = current.isPresent() ? current : startBatch(preceding, waiting);
    pending.ifPresent(it ->
        it.execute(
            waiting, queue::charge, blocked -> park(blocked, it.inFlight().takeRecallWait())));
    return pending;
  }

  private Optional<PendingBatch> startBatch(
      Optional<Entry> preceding, Queue<PendingCommand> waiting) {
    long term = openTerm;
    if (term == 0) {
      PendingCommand first = waiting.poll();
      if (first != null) {
        first.refuse(ErrorCode.RETRY, "this server is no longer the leader");
      }
      return Optional.empty();
    }
    if (preceding.isPresent() && preceding.get().pending().term() != term) {
      return Optional.empty();
    }
    StoreView view;
    try {
      view = store.view();
    } catch (RuntimeException e) {
      LOG.error("{}: failed to read the metadata store", identity, e);
      Optional.ofNullable(waiting.poll())
          .ifPresent(it -> it.refuse(ErrorCode.INTERNAL, "the command could not be executed"));
      return Optional.empty();
    }
    Optional<StateReader> baseState =
        preceding.isPresent()
            ? preceding.get().pending().batch().pendingState(view)
            : Optional.of(view);
    if (baseState.isEmpty()) {
      view.close();
      return Optional.empty();
    }
    InFlightBatch inFlight = delegations.startBatch();
    Optional<ClusterMap> known = mapTerm == term ? map : Optional.empty();
    Batch batch = new Batch(baseState.get(), openFiles, known, inFlight);
    view.reuseIterators();
    var start = new StartTimeline(timeline + term, view.index(), System.currentTimeMillis());
    return Optional.of(new PendingBatch(term, view, batch, inFlight, start));
  }

  private Optional<Entry> propose(PendingBatch pending) {
    map = pending.batch().unchangedMap();
    mapTerm = pending.term();
    if (pending.executed().isEmpty()) {
      pending.inFlight().finish();
      pending.close();
      return Optional.empty();
    }
    LogEntryCodec.Entry changes;
    byte[] entry;
    try (pending) {
      changes = LogEntryCodec.entry(identity, pending.batch().changes(timeline));
      entry = encode(changes);
    } catch (RuntimeException e) {
      LOG.error("{}: a batch of {} commands failed", identity, pending.executed().size(), e);
      pending.inFlight().finish();
      responses.refuse(pending.executed(), ErrorCode.INTERNAL, "the batch could not be executed");
      return Optional.empty();
    }
    Proposal proposal = responses.newProposal(pending, changes);
    long proposed = System.nanoTime();
    node.apply(new Task(ByteBuffer.wrap(entry), proposal, pending.term()));
    return Optional.of(new Entry(pending, proposal, entry.length, proposed));
  }

  /// Discards a batch that has not been proposed and rejects its commands with RETRY.
  private void abort(PendingBatch pending, String reason) {
    pending.inFlight().finish();
    pending.close();
    responses.refuse(pending.executed(), ErrorCode.RETRY, reason);
  }

  private void park(PendingCommand waiting, RecallWait wait) {
    if (!parked.park(wait, waiting.queuedNanos(), () -> enqueue(waiting))) {
      waiting.refuse(ErrorCode.RETRY, "conflicting client delegations could not be recalled");
    }
  }

  private static byte[] encode(LogEntryCodec.Entry changes) {
    byte[] entry = LogEntryCodec.encode(changes);
    if (entry.length > MAX_ENTRY_BYTES) {
      throw new IllegalStateException(
          "log entry of " + entry.length + " bytes exceeds the size limit");
    }
    return entry;
  }

  private void refuseQueued(String message) {
    List<PendingCommand> waiting = new ArrayList<>();
    for (PendingCommand next = queue.poll(); next != null; next = queue.poll()) {
      waiting.add(next);
    }
    responses.refuseWaiting(waiting, message);
  }
}
