package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.Task;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.InFlightBatch;
import io.skerry.metadata.coordination.delegation.RecallWait;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreView;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single writer of a metadata group. On the leader, it executes queued commands against the
/// applied state, proposes their changes as one log entry bound to the current term, and responds
/// once that entry is applied locally.
///
/// One entry is in flight at a time. Meanwhile the next batch executes speculatively on top of it,
/// and is aborted if the entry fails (ADR 0061).
final class CommitLoop implements AutoCloseable {
  static final int MAX_QUEUE = 8_192;

  static final int MAX_ENTRY_BYTES = 48 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CommitLoop.class);
  private static final long DECISION_MILLIS = 5_000;
  private static final long POLL_MILLIS = 500;
  private static final long CLOSE_MILLIS = 10_000;

  /// Initial interval for polling the queue while an entry is in flight. The interval is longer for
  /// a single caller, which sends nothing until it has its response.
  private static final long LOOK_MICROS = 400;

  private static final long LOOK_ALONE_MICROS = 3_000;

  private final GroupIdentity identity;
  private final MetadataStore store;
  private final Node node;
  private final BatchCompletion responses;
  private final Consumer<Throwable> fatal;
  private final OpenFileTable holds;
  private final DelegationTable delegations;
  private final LockWaiters locks;
  private final ParkedCommands parking;
  private final BlockingQueue<PendingCommand> queue = new LinkedBlockingQueue<>(MAX_QUEUE);
  private final CommitLoopMetrics meter = new CommitLoopMetrics();
  private final GroupCommitDelay gathering = new GroupCommitDelay();
  private final Thread thread;

  /// The cluster map cached from the last batch, because every chunk allocation needs all of it.
  /// Within a term only this loop changes it. Confined to the loop thread.
  private Optional<ClusterMap> map = Optional.empty();

  private long mapTerm;

  /// Size of the previous batch. One single-command batch does not imply a single caller: the first
  /// of many callers to return often gets a batch of its own.
  private int commandsBefore;

  private volatile long openTerm;
  private volatile boolean closed;

  /// A proposed log entry that is being replicated.
  private record Entry(PendingBatch draft, Proposal proposal, int bytes, long proposedNanos) {}

  /// The leader's in-memory delegation and lock wait state.
  record Waiters(DelegationTable delegations, LockWaiters locks) {}

  /// @param replies runs command callbacks and any dependent actions
  CommitLoop(
      GroupIdentity identity,
      MetadataStore store,
      OpenFileTable holds,
      Waiters waiters,
      Node node,
      Executor replies,
      Consumer<Throwable> fatal) {
    this.identity = identity;
    this.store = store;
    this.holds = holds;
    this.delegations = waiters.delegations();
    this.locks = waiters.locks();
    this.parking = new ParkedCommands(delegations, identity.group());
    this.node = node;
    this.responses = new BatchCompletion(identity, store, locks, replies);
    this.fatal = fatal;
    this.thread = Thread.ofPlatform().daemon().name("commit-" + identity.group()).start(this::run);
  }

  /// Starts accepting commands. All entries of earlier terms must have been applied.
  ///
  /// @param sinceLastRenewal minimum time since an earlier leader last renewed a delegation lease
  void open(long term, Duration unvouched) {
    try (StoreView view = store.view()) {
      List<Session> sessions = view.scan(Session.all(), Integer.MAX_VALUE);
      holds.lead(!sessions.isEmpty());
      boolean delegated = sessions.stream().anyMatch(Session::delegations);
      delegations.lead(term, delegated ? DelegationTable.LEASE.minus(unvouched) : Duration.ZERO);
    }
    locks.lead(term);
    openTerm = term;
  }

  /// Stops accepting commands. Queued commands are rejected with RETRY.
  void shut() {
    openTerm = 0;
    delegations.cease();
    locks.cease();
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
  void submit(Submission submission, CommandCallback response) {
    queue(new PendingCommand(submission, response));
  }

  private void queue(PendingCommand waiting) {
    if (!queue.offer(waiting)) {
      waiting.refuse(ErrorCode.BUSY, MAX_QUEUE + " commands are already queued");
    } else if (closed) {
      refuseQueued("this server is stopping");
    }
  }

  CommitLoopMetrics meter() {
    return meter;
  }

  int queued() {
    return queue.size();
  }

  @Override
  public void close() {
    closed = true;
    shut();
    parking.close();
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
      Optional<Entry> ahead = Optional.empty();
      while (!closed) {
        Optional<PendingBatch> next = ahead.isPresent() ? during(ahead.get()) : awaitCommands();
        if (next.isPresent()) {
          gather(next.get());
        }
        ahead = next.flatMap(this::propose);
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
    PendingCommand first = queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
    if (first == null) {
      store.write(); // idle: no later entry will trigger the write
      return Optional.empty();
    }
    return join(Optional.empty(), first);
  }

  private Optional<PendingBatch> join(Optional<PendingBatch> present, PendingCommand first) {
    Optional<PendingBatch> draft =
        more(present, Optional.empty(), new ArrayDeque<>(List.of(first)));
    return draft.isEmpty() ? draft : more(draft, Optional.empty(), queue);
  }

  /// Briefly delays a batch so that callers that just received a response can join it.
  private void gather(PendingBatch draft) throws InterruptedException {
    try {
      while (!draft.full() && !draft.late()) {
        long timeout = gathering.timeoutNanos(draft.requests(), System.nanoTime());
        PendingCommand next = timeout == 0 ? null : queue.poll(timeout, TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        var _ = join(Optional.of(draft), next);
      }
    } catch (InterruptedException e) {
      giveUp(draft, "this server is stopping");
      throw e;
    }
    gathering.proposed(draft.requests(), System.nanoTime());
  }

  /// Waits for an in-flight entry to complete while executing newly queued commands. After the
  /// commit timeout all callers receive RETRY, but the loop keeps waiting because it must not run
  /// ahead of the log.
  ///
  /// @return the next batch to propose, if any
  private Optional<PendingBatch> during(Entry ahead) throws InterruptedException {
    Optional<PendingBatch> draft = Optional.empty();
    int commands = ahead.draft().executed().size();
    long look = commands > 1 || commandsBefore > 1 ? LOOK_MICROS : LOOK_ALONE_MICROS;
    commandsBefore = commands;
    try {
      while (!ahead.proposal().decidedWithin(look)) {
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ahead.proposedNanos());
        if (waited > DECISION_MILLIS) {
          String reason = "no response from a quorum for " + waited + " ms";
          responses.refuse(ahead.draft().executed(), ErrorCode.RETRY, reason);
          draft.ifPresent(it -> giveUp(it, reason));
          draft = Optional.empty();
          refuseQueued(reason);
        } else {
          int before = size(draft);
          draft = more(draft, Optional.of(ahead), queue);
          look = size(draft) > before ? LOOK_MICROS / 2 : look;
        }
        look = Math.min(2 * look, TimeUnit.MILLISECONDS.toMicros(POLL_MILLIS));
      }
    } catch (InterruptedException e) {
      responses.refuse(ahead.draft().executed(), ErrorCode.RETRY, "this server is stopping");
      draft.ifPresent(it -> giveUp(it, "this server is stopping"));
      throw e;
    }
    if (!ahead.proposal().applied()) {
      map = Optional.empty();
      draft.ifPresent(it -> giveUp(it, "the preceding batch was not committed"));
      return Optional.empty();
    }
    long now = System.nanoTime();
    long replicationNanos = now - ahead.proposedNanos();
    gathering.applied(
        ahead.draft().requests(), draft.map(PendingBatch::requests).orElse(0), replicationNanos, now);
    meter.batch(
        new CommitLoopMetrics.Batch(
            ahead.draft().executed().size(),
            ahead.bytes(),
            ahead.draft().waitingNanos(),
            ahead.draft().executionNanos(), replicationNanos));
    return draft.filter(PendingBatch::late).isPresent()
        ? draft
        : more(draft, Optional.empty(), queue);
  }

  private static int size(Optional<PendingBatch> draft) {
    return draft.map(it -> it.executed().size()).orElse(0);
  }

  /// Executes queued commands in the current batch, starting one if necessary and possible.
  ///
  /// @param preceding an entry that may not have been applied yet
  private Optional<PendingBatch> more(
      Optional<PendingBatch> present, Optional<Entry> ahead, Queue<PendingCommand> waiting) {
    if (waiting.isEmpty()) {
      return present;
    }
    Optional<PendingBatch> draft = present.isPresent() ? present : startBatch(ahead, waiting);
    draft.ifPresent(it -> it.execute(waiting, blocked -> park(blocked, it.flight().blocked())));
    return draft;
  }

  private Optional<PendingBatch> startBatch(Optional<Entry> ahead, Queue<PendingCommand> waiting) {
    long term = openTerm;
    if (term == 0) {
      PendingCommand first = waiting.poll();
      if (first != null) {
        first.refuse(ErrorCode.RETRY, "this server is no longer the leader");
      }
      return Optional.empty();
    }
    if (ahead.isPresent() && ahead.get().draft().term() != term) {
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
    Optional<StateReader> below =
        ahead.isPresent() ? ahead.get().draft().batch().over(view) : Optional.of(view);
    if (below.isEmpty()) {
      view.close();
      return Optional.empty();
    }
    InFlightBatch flight = delegations.flight();
    Optional<ClusterMap> known = mapTerm == term ? map : Optional.empty();
    return Optional.of(
        new PendingBatch(term, view, new Batch(below.get(), holds, known, flight), flight));
  }

  private Optional<Entry> propose(PendingBatch draft) {
    map = draft.batch().unchangedMap();
    mapTerm = draft.term();
    if (draft.executed().isEmpty()) {
      draft.flight().over();
      draft.close();
      return Optional.empty();
    }
    LogEntryCodec.Entry changes;
    byte[] entry;
    try (draft) {
      changes = LogEntryCodec.entry(identity, draft.batch().changes());
      entry = encode(changes);
    } catch (RuntimeException e) {
      LOG.error("{}: a batch of {} commands failed", identity, draft.executed().size(), e);
      draft.flight().over();
      responses.refuse(draft.executed(), ErrorCode.INTERNAL, "the batch could not be executed");
      return Optional.empty();
    }
    Proposal proposal = responses.whenDecided(draft, changes);
    long proposed = System.nanoTime();
    node.apply(new Task(ByteBuffer.wrap(entry), proposal, draft.term()));
    return Optional.of(new Entry(draft, proposal, entry.length, proposed));
  }

  /// Discards a batch that has not been proposed and rejects its commands with RETRY.
  private void giveUp(PendingBatch draft, String reason) {
    draft.flight().over();
    draft.close();
    responses.refuse(draft.executed(), ErrorCode.RETRY, reason);
  }

  private void park(PendingCommand waiting, RecallWait wait) {
    if (!parking.park(wait, waiting.queuedNanos(), () -> queue(waiting))) {
      waiting.refuse(ErrorCode.RETRY, "conflicting client delegations could not be recalled");
    }
  }

  private static byte[] encode(LogEntryCodec.Entry changes) {
    byte[] entry = LogEntryCodec.encode(changes);
    if (entry.length > MAX_ENTRY_BYTES) {
      throw new IllegalStateException("log entry of " + entry.length + " bytes exceeds the size limit");
    }
    return entry;
  }

  private void refuseQueued(String message) {
    List<PendingCommand> waiting = new ArrayList<>();
    queue.drainTo(waiting);
    responses.refuseWaiting(waiting, message);
  }
}
