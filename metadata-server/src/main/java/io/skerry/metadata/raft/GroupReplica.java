package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.raft.lease.ClockReading;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.lease.LeaseRules;
import io.skerry.metadata.raft.log.RaftLogStorage;
import io.skerry.metadata.raft.rollback.PeerHistories;
import io.skerry.metadata.raft.transport.RaftNode;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.raft.transport.TransportOptions;
import io.skerry.metadata.state.LogPosition;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.NativeLibrary;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.metrics.LatencyHistogram;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This server's replica of one metadata group. Serves reads in any Raft role and executes commands
/// while it is the leader. Thread-safe.
public final class GroupReplica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupReplica.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration FAILED_STOP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(1);

  /// How long a linearizable read waits for its barrier.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  private final GroupSettings settings;
  private final MetadataStore store;
  private final RaftNode node;
  private final ReplicaEvents events;
  private final OpenFileTable openFiles;
  private final DelegationTable delegations;
  private final LockWaiters lockWaiters = new LockWaiters();
  private final LatencyHistogram logSyncLatency = new LatencyHistogram();
  private final CommitLoop loop;
  private final DiskReserve reserve;
  private final LeaderLeaseTracker lease;
  private final ReadBarrier barrier;
  private final LeadershipTransfer leadership;
  private final GroupStateMachine machine;
  private final RaftLogStorage log;
  private final ReplicaVerifier verifier;
  private volatile boolean closed;

  private GroupReplica(
      GroupSettings settings,
      GroupIdentity identity,
      MetadataStore store,
      RaftTransport transport) {
    this.settings = settings;
    this.store = store;
    this.node = new RaftNode(settings.name(), self(settings));
    this.events = new ReplicaEvents(settings, node, transport);
    this.openFiles =
        new OpenFileTable(
            Duration.ofMillis(settings.openFileLeaseMillis()),
            PauseAwareClock::nanos,
            HeapBudget.bytes());
    this.delegations = new DelegationTable(System::nanoTime, events.replies(), HeapBudget.bytes());
    CommitLoop.Waiters waiters = new CommitLoop.Waiters(delegations, lockWaiters);
    this.loop =
        new CommitLoop(identity, store, openFiles, waiters, node, events.replies(), events::fatal);
    this.reserve = new DiskReserve(settings.directory(), settings.minFreeBytes());
    this.lease = newLeaseTracker(settings);
    this.barrier = new ReadBarrier(node, lease);
    this.leadership = new LeadershipTransfer(settings, node, events, loop, lease);
    this.machine = new GroupStateMachine(identity, store, events);
    this.log =
        new RaftLogStorage(
            settings.directory().resolve(NodeTuning.LOG), machine::fail, logSyncLatency);
    this.verifier = new ReplicaVerifier(settings, transport, this, this::durableLogEnd);
    events.attach(loop, lease);
  }

  /// Opens the store and starts the Raft node. The server's port must serve the transport, now or
  /// shortly afterwards.
  ///
  /// @throws StoreRefusedException if the store is corrupt or belongs to another cluster, group or
  ///   incarnation; it is left unmodified
  public static GroupReplica start(GroupSettings settings, RaftTransport transport) {
    NativeLibrary.load();
    ProtobufMsgFactory.load();
    GroupIdentity identity =
        new GroupIdentity(settings.cluster(), settings.group(), settings.incarnation());
    MetadataStore store = MetadataStore.open(settings.directory().resolve("state"), identity);
    boolean started = false;
    try {
      RaftFiles.require(settings.directory(), store);
      SingleVoterGuard.blockIfNew(settings);
      GroupReplica replica = new GroupReplica(settings, identity, store, transport);
      replica.startNode(transport);
      started = true;
      return replica;
    } finally {
      if (!started) {
        store.close();
      }
    }
  }

  public int group() {
    return settings.group();
  }

  /// Returns whether this replica is the leader and is accepting commands.
  public boolean isLeader() {
    return loop.open();
  }

  /// Returns the latest term in which this replica was leader or follower.
  public long term() {
    return events.term();
  }

  /// Returns the leader's host:port, if known.
  public Optional<String> leaderAddress() {
    PeerId leader = node.getLeaderId();
    return leader == null || leader.isEmpty()
        ? Optional.empty()
        : Optional.of(leader.getEndpoint().toString());
  }

  /// Returns the host:port of each voter, from the last applied configuration or else from the log.
  /// Empty on a new server that has no configuration yet.
  public List<String> voters() {
    List<String> appliedVoters = events.members();
    return appliedVoters.isEmpty() ? VoterChange.voters(node) : appliedVoters;
  }

  /// Returns the host:port of each voter in the latest configuration received. Unlike [#voters],
  /// this is current after a restart without a quorum, when the log cannot be applied.
  public List<String> latestVoters() {
    return VoterChange.voters(node);
  }

  /// Returns the host:port of each learner in the latest configuration received.
  public List<String> learners() {
    return VoterChange.learners(node);
  }

  /// Returns whether the server is a known voter or learner.
  public boolean hasMember(String address) {
    return !voters().isEmpty() && (voters().contains(address) || learners().contains(address));
  }

  /// Returns the host:port of each responsive voter, including this one. Empty on a follower.
  public List<String> reachableVoters() {
    if (!isLeader()) {
      return List.of();
    }
    try {
      return Stream.concat(
              Stream.of(settings.self()),
              // JRaft considers all peers alive at the start of a term.
              node.listAlivePeers().stream()
                  .map(peer -> peer.getEndpoint().toString())
                  .filter(lease::hasAcknowledged))
          .distinct()
          .toList();
    } catch (IllegalStateException e) {
      return List.of(); // leadership was lost concurrently
    }
  }

  /// Returns whether this replica is the leader and a quorum has recently acknowledged it.
  public boolean holdsLeaderLease() {
    return isLeader() && lease.holdsLease(loop.term(), events.otherVoters());
  }

  /// Returns the time since this replica last heard from a leader or, as leader, from a follower.
  /// Empty if it has not led or followed since the server started.
  public Optional<Duration> timeSinceLeaderContact() {
    return term() == 0 ? Optional.empty() : Optional.of(lease.timeSinceLeaderContact());
  }

  /// Returns the index of the last entry in the local log, which may not be committed.
  public long lastLogIndex() {
    return node.getLastLogIndex();
  }

  /// Returns when the local log was last written.
  public Instant logModifiedAt() {
    try {
      return RaftFiles.logModifiedAt(settings.directory());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the index of the last entry applied to the local store.
  public long appliedIndex() {
    return store.appliedIndex();
  }

  /// Executes a command on the leader. The future completes once the command's batch is committed
  /// and applied locally, or fails with {@link RefusedException} if the command was rejected or its
  /// outcome is unknown. The caller applies its own deadline.
  public CompletableFuture<Committed> submit(Submission submission) {
    CompletableFuture<Committed> future = new CompletableFuture<>();
    submit(
        submission,
        new CommandCallback() {
          @Override
          public void onCommitted(Committed committed, View view) {
            future.complete(committed);
          }

          @Override
          public void onRefused(RefusedException refusal) {
            future.completeExceptionally(refusal);
          }
        });
    return future;
  }

  /// Callback variant of [#submit(Submission)]. The callback is always invoked within seconds.
  public void submit(Submission submission, CommandCallback response) {
    if (!loop.open()) {
      response.onRefused(refusal(ErrorCode.NOT_LEADER, "not the leader"));
    } else if (reserve.isLow()
        && !submission.isAllowedWhenFull()
        && !hasStoredOutcome(submission)) {
      String reason =
          "the metadata server's disk is full; only deletions are accepted (see skerry health)";
      response.onRefused(refusal(ErrorCode.NO_SPACE, reason));
    } else {
      loop.submit(submission, response);
    }
  }

  /// Returns whether the submission is a retry of a command that has already been applied.
  private boolean hasStoredOutcome(Submission submission) {
    return submission
        .request()
        .map(request -> OutcomeRecord.key(request.session(), request.number()))
        .flatMap(key -> readApplied(view -> view.get(key)))
        .isPresent();
  }

  /// Returns the disk capacity and the free space in excess of the reserve.
  public io.skerry.metadata.model.cluster.Node.Space diskSpace() {
    return reserve.space();
  }

  public LeadershipTransfer leadership() {
    return leadership;
  }

  /// Changes the Raft membership on the leader. The future completes when the change is committed,
  /// or fails with {@link RefusedException} if it was rejected or its outcome is unknown.
  public CompletableFuture<Void> changeMembership(VoterChange change, String address) {
    if (change == VoterChange.REMOVE_VOTER
        && !(isLeader() && leadership.singleVoterGuard().unblock())) {
      return CompletableFuture.failedFuture(refusal(ErrorCode.RETRY, "cannot remove a voter now"));
    }
    return change.execute(node, address, this::submit);
  }

  /// Returns the number of commands queued for the commit loop.
  public int queueLength() {
    return loop.queueLength();
  }

  /// Returns the open-file leases. Meaningful only on the leader.
  public OpenFileTable openFiles() {
    return openFiles;
  }

  /// Returns the client delegations. Meaningful only on the leader.
  public DelegationTable delegations() {
    return delegations;
  }

  /// Returns the lock wait queues. Meaningful only on the leader.
  public LockWaiters lockWaiters() {
    return lockWaiters;
  }

  public FeedWaiters feedWaiters() {
    return events.feedWaiters();
  }

  /// Returns whether this replica holds the leader lease and may grant or renew delegations.
  public boolean canDelegate() {
    return !closed && barrier.canDelegate(replicaState(loop.term()));
  }

  /// Returns the times to write and sync entries to the local log.
  public LatencyHistogram logSyncLatency() {
    return logSyncLatency;
  }

  public CommitLoopMetrics commitMetrics() {
    return loop.metrics();
  }

  /// Returns a view that includes everything committed before this call. Works on any replica and
  /// completes immediately under a leader lease. Fails with {@link RefusedException} if the leader
  /// cannot be reached in time. The caller closes the view.
  public CompletableFuture<View> linearizableView() {
    return viewAfterBarrier(loop.term());
  }

  /// Returns a linearizable view if one is available without waiting, that is, if this replica
  /// holds the leader lease and has applied all committed entries.
  public Optional<View> leasedView() {
    return !closed && barrier.tryPass(replicaState(loop.term()))
        ? Optional.of(appliedView())
        : Optional.empty();
  }

  /// Returns a view that is at most `maxStaleness` old, if one is available without waiting. Works
  /// on any replica.
  public Optional<View> recentView(Duration maxStaleness) {
    Optional<View> leased = leasedView();
    return leased.isEmpty()
            && !closed
            && barrier.tryPass(replicaState(loop.term()), maxStaleness, READ_TIMEOUT)
        ? Optional.of(appliedView())
        : leased;
  }

  /// Returns a linearizable view that is confirmed by a quorum and does not depend on clocks.
  public CompletableFuture<View> confirmedView() {
    return viewAfterBarrier(/* leaderTerm= */ 0);
  }

  /// Returns whether the group's history includes a state. Asks a quorum only if this replica lacks
  /// it, since it may lag.
  public CompletableFuture<Boolean> includes(LogPosition position) {
    if (readApplied(position::isIncludedIn)) {
      return CompletableFuture.completedFuture(true);
    }
    return confirmedView()
        .thenApply(view -> {
          try (view) {
            return position.isIncludedIn(view);
          }
        });
  }

  /// Returns a view of the local state, which may be stale. The caller closes the view.
  public View appliedView() {
    return store.view();
  }

  /// Runs a query on [#appliedView] and closes the view. The result must not refer to the view.
  public <T> T readApplied(Function<View, T> query) {
    try (View view = appliedView()) {
      return query.apply(view);
    }
  }

  public ReadCounts readCounts() {
    return barrier.counts();
  }

  /// Registers a callback that runs on the group's event thread whenever this replica starts
  /// accepting commands, and immediately if it already does.
  public void onLeading(LongConsumer action) {
    events.onLeading(action);
  }

  /// Registers a callback that runs on the event thread whenever this replica loses leadership.
  public void onFollowing(Runnable action) {
    events.onFollowing(action);
  }

  /// Registers a callback that receives the applied index on the event thread, now and whenever it
  /// advances. Notifications are coalesced if the callback is slow.
  public void onApplied(LongConsumer action) {
    events.onApplied(action);
  }

  /// Registers a callback for when the store has changed or this replica gains or loses leadership.
  /// It runs on the apply thread or the event thread, and must be fast.
  public void onChanged(Runnable action) {
    events.onChanged(action);
    events.onLeading(_ -> action.run());
    events.onFollowing(action);
  }

  /// Registers a listener for all subsequent changes. It runs on the apply thread.
  public void onApplying(ChangeListener listener) {
    events.onApplying(listener);
  }

  /// Takes a snapshot so that the log can be truncated. The result tells whether it succeeded.
  public CompletableFuture<Boolean> snapshot() {
    return events.snapshot();
  }

  /// Transfers leadership if held, rejects pending commands with RETRY and closes the store.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    verifier.close();
    loop.close();
    if (stopNode(events.hasFailed() ? FAILED_STOP_TIMEOUT : STOP_TIMEOUT)) {
      store.close();
    } else {
      LOG.error(
          "group {}: timed out stopping the Raft node; leaving the store open", settings.group());
    }
    events.close();
  }

  private static LeaderLeaseTracker newLeaseTracker(GroupSettings settings) {
    LeaseRules rules = LeaseRules.ofElectionMillis(settings.electionTimeoutMillis());
    // Raft persists the term before it first votes or follows a leader.
    return Files.exists(settings.directory().resolve(NodeTuning.VOTE))
        ? new LeaderLeaseTracker(rules, ClockReading::now)
        : LeaderLeaseTracker.forNewReplica(rules, ClockReading::now);
  }

  private void startNode(RaftTransport transport) {
    transport.registerGate(settings.name(), verifier);
    NodeManager.getInstance().addAddress(self(settings).getEndpoint());
    transport.registerLeaseTracker(settings.name(), lease);
    transport.registerNode(settings.name(), node);
    transport.onUnreadable(
        settings.directory().resolve(NodeTuning.SNAPSHOT), events::renewSnapshot);
    TransportOptions options = new TransportOptions(transport, lease, events::otherVoters);
    SingleVoterGuard voterGuard = leadership.singleVoterGuard();
    if (!ElectionTimers.initNode(
        leadership,
        () ->
            NodeTuning.init(
                node, NodeTuning.options(settings, options, machine, voterGuard, log)))) {
      closed = true;
      loop.close();
      if (!stopNode(ABANDON_TIMEOUT)) { // JRaft waits for components it never started
        LOG.debug("group {}: abandoning the Raft node that failed to start", settings.group());
      }
      events.close();
      throw new StoreRefusedException(
          "Raft log or vote in " + settings.directory() + " cannot be opened",
          StoreRefusedException.RESYNC);
    }
    lease.onNodeStarted();
    verifier.start();
    if (log.getLastLogIndex() > 0 && latestVoters().size() > 1) {
      // A peer with another history recognizes this one only once it has a timeline of its own.
      onLeading(_ -> {
        var _ = submit(VoterChange.NO_OP);
      });
    }
  }

  ReplicaVerifier verifier() {
    return verifier;
  }

  private PeerHistories.LogEnd durableLogEnd() {
    long index = log.getLastLogIndex();
    LogEntry last = index < log.getFirstLogIndex() ? null : log.getEntry(index);
    return new PeerHistories.LogEnd(
        last == null ? machine.snapshotTerm() : last.getId().getTerm(), index);
  }

  /// Returns the applied index of another member, as of about a second ago; 0 if it is unknown.
  public long appliedIndexOf(String address) {
    return verifier.appliedIndex(address);
  }

  /// Returns the members that are known to have been rolled back or to have diverged.
  public List<PeerHistories.Finding> rollbackFindings() {
    return verifier.findings().stream().filter(it -> hasMember(it.address())).toList();
  }

  /// Checks local rows for corruption. See {@link MetadataStore#verify}.
  public Optional<byte[]> verify(byte[] after, long bytes) {
    return store.verify(after, bytes);
  }

  /// See {@link MetadataStore#corruption}.
  public Optional<String> corruption() {
    return store.corruption();
  }

  /// See {@link MetadataStore#reportCorruption}.
  public void reportCorruption(String description) {
    store.reportCorruption(description);
  }

  /// Flushes the store to disk, so that log replay after a crash starts from this point.
  public void flush() throws IOException {
    store.flush();
  }

  private RefusedException refusal(ErrorCode code, String message) {
    return new RefusedException(
        code, "group " + settings.group() + ": " + message, leaderAddress().orElse(""));
  }

  private static PeerId self(GroupSettings settings) {
    return NodeTuning.peer(settings.self());
  }

  /// Returns a view that includes everything committed before this call.
  ///
  /// @param leaderTerm the term in which this replica accepts commands, or 0 to force a quorum
  ///   check
  private CompletableFuture<View> viewAfterBarrier(long leaderTerm) {
    CompletableFuture<View> response = new CompletableFuture<>();
    if (closed) {
      response.completeExceptionally(refusal(ErrorCode.RETRY, "this server is stopping"));
      return response;
    }
    ReadBarrier.ReplicaState state = replicaState(leaderTerm);
    if (barrier.tryPass(state)) {
      completeRead(response, Status.OK());
      return response;
    }
    barrier.passAsync(
        state, status -> events.replies().execute(() -> completeRead(response, status)));
    return response
        .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(this::readFailed);
  }

  private ReadBarrier.ReplicaState replicaState(long leaderTerm) {
    return new ReadBarrier.ReplicaState(leaderTerm, events.otherVoters(), store.appliedIndex());
  }

  private View readFailed(Throwable failure) {
    throw failure instanceof RefusedException known
        ? known
        : refusal(ErrorCode.RETRY, "timed out waiting for the leader");
  }

  private void completeRead(CompletableFuture<View> response, Status status) {
    if (!status.isOk()) {
      response.completeExceptionally(
          refusal(
              ErrorCode.RETRY, "cannot get a read index from the leader: " + status.getErrorMsg()));
      return;
    }
    View view;
    try {
      view = appliedView();
    } catch (RuntimeException e) {
      LOG.error("group {}: failed to read the metadata store", settings.group(), e);
      response.completeExceptionally(
          refusal(ErrorCode.INTERNAL, "failed to read the metadata store"));
      return;
    }
    if (!response.complete(view)) {
      view.close(); // the read has already timed out
    }
  }

  /// Stops the Raft node with a timeout, which JRaft does not offer.
  ///
  /// @return whether it has stopped in time
  private boolean stopNode(Duration timeout) {
    Thread waiter = Thread.ofPlatform().daemon().name("raft-join").start(this::shutDownNode);
    try {
      return waiter.join(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void shutDownNode() {
    try {
      node.shutdown();
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
