package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.model.OutcomeRecord;
import io.skerry.metadata.raft.lease.ClockReading;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.lease.LeaseRules;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.raft.transport.TransportOptions;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.NativeLibrary;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This server's replica of one group: takes commands while it leads, answers reads, follows
/// otherwise.
public final class GroupReplica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupReplica.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(1);

  private final GroupSettings settings;
  private final MetadataStore store;
  private final Node node;
  private final ReplicaEvents events;
  private final OpenFileTable holds;
  private final DelegationTable delegations;
  private final LockWaiters lockWaits = new LockWaiters();
  private final CommitLoop loop;
  private final DiskReserve reserve;
  private final LeaderLeaseTracker lease;
  private final ReadBarrier barrier;
  private final LeadershipTransfer succession;
  private volatile boolean closed;

  private GroupReplica(GroupSettings settings, GroupIdentity identity, MetadataStore store) {
    this.settings = settings;
    this.store = store;
    this.node = RaftServiceFactory.createRaftNode(settings.name(), self(settings));
    this.events = new ReplicaEvents(settings, node);
    this.holds =
        new OpenFileTable(Duration.ofMillis(settings.holdMillis()), PauseAwareClock::nanos);
    this.delegations = new DelegationTable(System::nanoTime, events.replies(), HeapBudget.bytes());
    CommitLoop.Waiters waiters = new CommitLoop.Waiters(delegations, lockWaits);
    this.loop =
        new CommitLoop(identity, store, holds, waiters, node, events.replies(), events::fatal);
    this.reserve = new DiskReserve(settings.directory(), settings.minFreeBytes());
    this.lease = lease(settings);
    this.barrier = new ReadBarrier(node, lease);
    this.succession = new LeadershipTransfer(settings, node, events, loop, lease);
    events.attach(loop, lease);
  }

  /// Opens the state and joins the group. The server's port must serve the transport, or soon will.
  ///
  /// @throws StoreRefusedException if the state is of another cluster, group or incarnation, or
  ///   corrupt; nothing was touched
  public static GroupReplica start(GroupSettings settings, RaftTransport transport) {
    NativeLibrary.load();
    ProtobufMsgFactory.load();
    GroupIdentity identity =
        new GroupIdentity(settings.cluster(), settings.group(), settings.incarnation());
    MetadataStore store = MetadataStore.open(settings.directory().resolve("state"), identity);
    boolean started = false;
    try {
      RaftFiles.require(settings.directory(), store);
      SingleVoterGuard.barIfNew(settings);
      GroupReplica replica = new GroupReplica(settings, identity, store);
      replica.join(identity, transport);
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

  /// Whether this replica leads and its commit loop is open.
  public boolean leading() {
    return loop.open();
  }

  /// The newest term that this replica has led or followed in.
  public long term() {
    return events.term();
  }

  /// host:port of the leader as known here.
  public Optional<String> leaderAddress() {
    PeerId leader = node.getLeaderId();
    return leader == null || leader.isEmpty()
        ? Optional.empty()
        : Optional.of(leader.getEndpoint().toString());
  }

  /// host:port of every voter, as of the newest committed change that is applied here, or else as
  /// the log has them; empty on a new server that knows none yet.
  public List<String> members() {
    List<String> told = events.members();
    return told.isEmpty() ? VoterChange.voters(node) : told;
  }

  /// host:port of everybody who follows without a vote, as of the newest change that came here.
  public List<String> learners() {
    return VoterChange.learners(node);
  }

  /// Whether a server is known here as one or the other.
  public boolean has(String address) {
    return !members().isEmpty() && (members().contains(address) || learners().contains(address));
  }

  /// host:port of every voter that answers this replica, itself included; empty unless it leads.
  public List<String> reachable() {
    if (!leading()) {
      return List.of();
    }
    try {
      return Stream.concat(
              Stream.of(settings.self()),
              // Raft takes everybody for alive at the beginning of a term.
              node.listAlivePeers().stream()
                  .map(peer -> peer.getEndpoint().toString())
                  .filter(lease::answered))
          .distinct()
          .toList();
    } catch (IllegalStateException e) {
      return List.of(); // it has ceased to lead meanwhile
    }
  }

  /// Index of the last entry that is in the store here.
  public long appliedIndex() {
    return store.appliedIndex();
  }

  /// Executes a command if this replica leads. Completes once the batch it was executed in is
  /// committed and applied here, exceptionally with {@link RefusedException} if that is not known
  /// to be so. The caller sets its own deadline.
  public CompletableFuture<Committed> submit(Submission submission) {
    CompletableFuture<Committed> future = new CompletableFuture<>();
    submit(
        submission,
        new CommandCallback() {
          @Override
          public void committed(Committed committed, View view) {
            future.complete(committed);
          }

          @Override
          public void refused(RefusedException refusal) {
            future.completeExceptionally(refusal);
          }
        });
    return future;
  }

  /// The same for a caller that does not wait: the answer comes within seconds, whatever happens.
  public void submit(Submission submission, CommandCallback response) {
    if (!loop.open()) {
      response.refused(refusal(ErrorCode.NOT_LEADER, "not the leader"));
    } else if (reserve.low()
        && !settings.takenWhenFull().test(submission)
        && !answered(submission)) {
      String reason =
          "the metadata server's disk is full; only deletions are taken (skerry health)";
      response.refused(refusal(ErrorCode.NO_SPACE, reason));
    } else {
      loop.submit(submission, response);
    }
  }

  /// Whether it was made already, and only its answer is asked for again.
  private boolean answered(Submission submission) {
    return submission.request().stream()
        .anyMatch(
            request -> {
              try (View view = appliedView()) {
                return view.get(OutcomeRecord.key(request.session(), request.number())).isPresent();
              }
            });
  }

  /// What this server's disk has; the reserve is not free.
  public io.skerry.metadata.model.Node.Space disk() {
    return reserve.space();
  }

  /// How another replica comes to lead.
  public LeadershipTransfer succession() {
    return succession;
  }

  /// Changes who votes or learns, if this replica leads. Completes when the change is committed,
  /// exceptionally with {@link RefusedException} if it was not made or nobody knows.
  public CompletableFuture<Void> change(VoterChange change, String address) {
    if (change == VoterChange.REMOVE_VOTER && !(leading() && succession.loneVote().allow())) {
      return CompletableFuture.failedFuture(refusal(ErrorCode.RETRY, "takes no voter out now"));
    }
    return change.make(node, address, this::submit);
  }

  /// Commands that wait for the commit loop here.
  public int queued() {
    return loop.queued();
  }

  /// What clients have open, while this replica leads.
  public OpenFileTable holds() {
    return holds;
  }

  /// What clients may answer from memory, while this replica leads.
  public DelegationTable delegations() {
    return delegations;
  }

  /// Who waits for locks, while this replica leads.
  public LockWaiters lockWaits() {
    return lockWaits;
  }

  /// Who waits for events of change feeds here.
  public FeedWaiters feedWaits() {
    return events.feedWaits();
  }

  /// Whether this replica leads and nobody else can at this moment, so that it may delegate.
  public boolean vouches() {
    return !closed && barrier.vouches(standing(loop.term()));
  }

  /// What the commit loop has done while this replica led.
  public CommitLoopMetrics meter() {
    return loop.meter();
  }

  /// The rows with everything that was committed when this was called, on any replica; at once if
  /// this one leads under a lease. Fails with {@link RefusedException} if the leader cannot be
  /// reached in time. The caller closes the view.
  public CompletableFuture<View> linearizableView() {
    return viewAfterBarrier(loop.term());
  }

  /// The same if it needs no waiting: this replica leads under a lease, and what is applied here is
  /// all that is committed.
  public Optional<View> leasedView() {
    return !closed && barrier.passed(standing(loop.term()))
        ? Optional.of(appliedView())
        : Optional.empty();
  }

  /// The rows with everything that was committed so long ago, on any replica, if that needs no
  /// waiting.
  public Optional<View> recentView(Duration age) {
    Optional<View> now = leasedView();
    Duration timeout = Duration.ofMillis(settings.readTimeoutMillis());
    return now.isEmpty() && !closed && barrier.passed(standing(loop.term()), age, timeout)
        ? Optional.of(appliedView())
        : now;
  }

  /// A linearizable view that rests on no clock: a majority is asked.
  public CompletableFuture<View> confirmedView() {
    return viewAfterBarrier(/* leading= */ 0);
  }

  /// The rows as they are here, possibly behind. The caller closes the view.
  public View appliedView() {
    return new AppliedView(store.view());
  }

  /// How reads were answered here.
  public ReadCounts reads() {
    return barrier.counts();
  }

  /// Calls back, on a thread of this group, when this replica begins to take commands; at once if
  /// it does already.
  public void onLeading(LongConsumer action) {
    events.onLeading(action);
  }

  /// Calls back, on the same thread, when this replica has stopped to lead.
  public void onFollowing(Runnable action) {
    events.onFollowing(action);
  }

  /// Calls back, on the same thread, with the index up to which entries are applied: now, and
  /// whenever more are; several at once if the action is slow.
  public void onApplied(LongConsumer action) {
    events.onApplied(action);
  }

  /// Tells of all changes from now on, on the thread that applies them.
  public void onApplying(ChangeListener listener) {
    events.onApplying(listener);
  }

  /// Writes a snapshot, after which the log can be cut. Answers whether it was written.
  public CompletableFuture<Boolean> snapshot() {
    return events.snapshot();
  }

  /// Hands leadership over if it leads, answers what waits with RETRY and closes the state.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    loop.close();
    if (stopNode(STOP_TIMEOUT)) {
      store.close();
    } else {
      LOG.error("group {} does not stop; its state is left open", settings.group());
    }
    events.close();
  }

  private static LeaderLeaseTracker lease(GroupSettings settings) {
    LeaseRules rules = LeaseRules.ofElectionMillis(settings.electionTimeoutMillis());
    // Raft writes the term down before it votes or follows for the first time.
    return Files.exists(settings.directory().resolve(NodeTuning.VOTE))
        ? new LeaderLeaseTracker(rules, ClockReading::now)
        : LeaderLeaseTracker.unbound(rules, ClockReading::now);
  }

  private void join(GroupIdentity identity, RaftTransport transport) {
    GroupStateMachine machine = new GroupStateMachine(identity, store, events);
    NodeManager.getInstance().addAddress(self(settings).getEndpoint());
    transport.enter(settings.name(), lease);
    transport.onUnreadable(
        settings.directory().resolve(NodeTuning.SNAPSHOT), events::renewSnapshot);
    TransportOptions options = new TransportOptions(transport, lease, events::others);
    SingleVoterGuard vote = succession.loneVote();
    if (!ElectionTimers.with(
        succession, () -> node.init(NodeTuning.options(settings, options, machine, vote)))) {
      closed = true;
      loop.close();
      if (!stopNode(ABANDON_TIMEOUT)) { // JRaft waits for parts that it has not started
        LOG.debug("group {}: the refused node is not waited for", settings.group());
      }
      events.close();
      throw new StoreRefusedException(
          "Raft log or vote in "
              + settings.directory()
              + " cannot be opened; move the whole directory of this group away and start again:"
              + " the server then takes the state from its peers");
    }
    lease.listening();
  }

  /// Reads rows here for damage: {@link MetadataStore#verify}.
  public Optional<byte[]> verify(byte[] after, long bytes) {
    return store.verify(after, bytes);
  }

  /// Writes to the disk what the state has in memory only: after a crash it begins there.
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

  /// With everything that was committed when this was called, on any replica.
  ///
  /// @param leading the term in which this replica leads and takes commands; 0 if it does not
  private CompletableFuture<View> viewAfterBarrier(long leading) {
    CompletableFuture<View> response = new CompletableFuture<>();
    if (closed) {
      response.completeExceptionally(refusal(ErrorCode.RETRY, "this server is stopping"));
      return response;
    }
    ReadBarrier.Standing standing = standing(leading);
    if (barrier.passed(standing)) {
      completeRead(response, Status.OK());
      return response;
    }
    barrier.pass(
        standing, status -> events.replies().execute(() -> completeRead(response, status)));
    return response
        .orTimeout(settings.readTimeoutMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(this::readFailed);
  }

  private ReadBarrier.Standing standing(long leading) {
    return new ReadBarrier.Standing(leading, events.others(), store.appliedIndex());
  }

  private View readFailed(Throwable failure) {
    throw failure instanceof RefusedException known
        ? known
        : refusal(ErrorCode.RETRY, "the leader has not answered in time");
  }

  private void completeRead(CompletableFuture<View> response, Status status) {
    if (!status.isOk()) {
      response.completeExceptionally(
          refusal(ErrorCode.RETRY, "no read barrier from the leader: " + status.getErrorMsg()));
      return;
    }
    View view;
    try {
      view = appliedView();
    } catch (RuntimeException e) {
      LOG.error("group {}: the state cannot be read", settings.group(), e);
      response.completeExceptionally(refusal(ErrorCode.INTERNAL, "the state cannot be read"));
      return;
    }
    if (!response.complete(view)) {
      view.close(); // the caller did not wait
    }
  }

  /// Stops the Raft node with a timeout, which JRaft does not offer.
  ///
  /// @return whether it has stopped in time
  private boolean stopNode(Duration timeout) {
    node.shutdown();
    Thread waiter = Thread.ofPlatform().daemon().name("raft-join").start(this::awaitNodeStopped);
    try {
      return waiter.join(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void awaitNodeStopped() {
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
