package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.transport.RaftTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles state machine events: starts and stops command processing as leadership changes,
/// notifies listeners on a dedicated event thread, and triggers snapshots as the log grows.
final class ReplicaEvents implements GroupStateMachine.Events, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaEvents.class);
  private static final long SNAPSHOT_LOG_BYTES = 64L << 20;

  /// A snapshot is due when the log has grown by the store size divided by this value. A follower
  /// that downloads a snapshot must still find the subsequent log entries when it finishes.
  private static final int STATE_SIZE_DIVISOR = 4;

  private static final int REPLY_THREADS = 2;
  private static final int CLOSE_SECONDS = 5;

  private final GroupSettings settings;
  private final Node node;
  private final RaftTransport transport;
  private final ExecutorService listeners;
  private final ExecutorService replies;
  private final List<LongConsumer> onLeading = new CopyOnWriteArrayList<>();
  private final List<Runnable> onFollowing = new CopyOnWriteArrayList<>();
  private final List<Runnable> onChanged = new CopyOnWriteArrayList<>();
  private final List<LongConsumer> onApplied = new CopyOnWriteArrayList<>();
  private final List<ChangeListener> onApplying = new CopyOnWriteArrayList<>();
  private final FeedWaiters feedWaiters = new FeedWaiters();
  private final AtomicLong applied = new AtomicLong();
  private final AtomicBoolean appliedNotified = new AtomicBoolean(true);
  private final AtomicBoolean fatalReported = new AtomicBoolean();
  private final AtomicLong bytesSinceSnapshot = new AtomicLong();
  private final AtomicLong snapshotAfterBytes = new AtomicLong(SNAPSHOT_LOG_BYTES);
  private volatile Optional<CommitLoop> loop = Optional.empty();
  private volatile Optional<LeaderLeaseTracker> lease = Optional.empty();
  private volatile List<String> members;
  private volatile List<String> otherVoters;
  private volatile long term;
  private volatile String leader = "";

  /// The leader term last reported to listeners, or 0 if not leader. Confined to the event thread.
  private long notifiedLeaderTerm;

  ReplicaEvents(GroupSettings settings, Node node, RaftTransport transport) {
    this.transport = transport;
    this.settings = settings;
    this.node = node;
    onApplying.add(feedWaiters);
    this.members = settings.voters();
    this.otherVoters = without(settings.voters(), settings.self());
    String name = "group-" + settings.group();
    this.listeners = Executors.newSingleThreadExecutor(threads(name + "-events"));
    this.replies = Executors.newFixedThreadPool(REPLY_THREADS, threads(name + "-replies-"));
  }

  /// Must be called before the Raft node starts.
  void attach(CommitLoop commitLoop, LeaderLeaseTracker leaseTracker) {
    lease = Optional.of(leaseTracker);
    loop = Optional.of(commitLoop);
  }

  /// Returns the executor that completes responses. After close it runs tasks on the calling
  /// thread, so that no caller waits forever.
  Executor replies() {
    return task -> {
      try {
        replies.execute(task);
      } catch (RejectedExecutionException e) {
        task.run();
      }
    };
  }

  /// Registers a listener, which is also called immediately if this replica is already the leader.
  void onLeading(LongConsumer action) {
    dispatch(() -> {
      onLeading.add(action);
      if (notifiedLeaderTerm != 0) {
        action.accept(notifiedLeaderTerm);
      }
    });
  }

  void onFollowing(Runnable action) {
    onFollowing.add(action);
  }

  /// Registers a listener, which is also called immediately with the current applied index.
  void onApplied(LongConsumer action) {
    onApplied.add(action);
    dispatch(() -> action.accept(applied.get()));
  }

  void onChanged(Runnable action) {
    onChanged.add(action);
  }

  void onApplying(ChangeListener listener) {
    onApplying.add(listener);
  }

  FeedWaiters feedWaiters() {
    return feedWaiters;
  }

  long term() {
    return term;
  }

  /// Returns the address of the last known leader, possibly this replica, or an empty string.
  String leader() {
    return leader;
  }

  List<String> members() {
    return members;
  }

  List<String> otherVoters() {
    return otherVoters;
  }

  private static List<String> without(List<String> voters, String self) {
    return voters.stream().filter(voter -> !voter.equals(self)).toList();
  }

  CompletableFuture<Boolean> snapshot() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    startSnapshot(done::complete);
    return done;
  }

  /// Replaces an unreadable snapshot. JRaft takes a new one only if the log has advanced since.
  void renewSnapshot() {
    dispatch(() -> startSnapshot(succeeded -> {}));
  }

  private void startSnapshot(Consumer<Boolean> done) {
    bytesSinceSnapshot.set(0);
    node.snapshot(status -> done.accept(status.isOk()));
  }

  @Override
  public void applying(long index, List<EncodedChange> changes) {
    onApplying.forEach(listener -> listener.beforeApply(index, changes));
  }

  @Override
  public void applied(long index, long bytes) {
    applied.set(index);
    feedWaiters.onApplied();
    onChanged.forEach(Runnable::run);
    if (!onApplied.isEmpty() && appliedNotified.compareAndSet(true, false)) {
      dispatch(this::notifyApplied);
    }
    if (bytesSinceSnapshot.addAndGet(bytes) > snapshotAfterBytes.get()) {
      bytesSinceSnapshot.set(0);
      dispatch(this::snapshotIfDue);
    }
  }

  private void snapshotIfDue() {
    long before = snapshotAfterBytes.get();
    long due = Math.max(SNAPSHOT_LOG_BYTES, stateBytes() / STATE_SIZE_DIVISOR);
    snapshotAfterBytes.set(due);
    if (due <= 2 * before) {
      startSnapshot(done -> {});
    }
  }

  private long stateBytes() {
    try (Stream<Path> files = Files.walk(settings.directory().resolve(GroupStateMachine.STATE))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException | UncheckedIOException e) {
      return 0; // a file was deleted during the walk
    }
  }

  @Override
  public void becameLeader(long newTerm) {
    term = newTerm;
    leader = settings.self();
    // JRaft reports only configuration changes, but the lease needs the current voters.
    votersChanged(voters());
    loop.ifPresent(it -> it.open(newTerm, lease.orElseThrow().onElected(newTerm, otherVoters)));
    LOG.info("group {}: became leader in term {}", settings.group(), newTerm);
    dispatch(() -> {
      notifiedLeaderTerm = newTerm;
      onLeading.forEach(action -> action.accept(newTerm));
    });
  }

  private List<String> voters() {
    try {
      return node.listPeers().stream().map(peer -> peer.getEndpoint().toString()).toList();
    } catch (IllegalStateException e) {
      return members; // leadership was lost concurrently
    }
  }

  @Override
  public void lostLeadership() {
    loop.ifPresent(CommitLoop::stopAccepting);
    LOG.info("group {}: lost leadership", settings.group());
    dispatch(() -> {
      notifiedLeaderTerm = 0;
      onFollowing.forEach(Runnable::run);
    });
  }

  @Override
  public void becameFollower(long newTerm, String address) {
    leader = address;
    term = newTerm;
  }

  @Override
  public void votersChanged(List<String> addresses) {
    otherVoters = without(addresses, settings.self());
    members = List.copyOf(addresses);
  }

  boolean hasFailed() {
    return fatalReported.get();
  }

  @Override
  public void fatal(Throwable cause) {
    // A failure can leave JRaft deadlocked as a leader that still sends heartbeats, and delay the
    // shutdown of the other groups.
    transport.isolate();
    loop.ifPresent(CommitLoop::stopAccepting);
    if (fatalReported.compareAndSet(false, true)) {
      LOG.error("group {}: fatal replica error", settings.group(), cause);
      Thread.ofPlatform()
          .name("group-" + settings.group() + "-fatal")
          .start(() -> settings.fatal().accept(cause));
    }
  }

  @Override
  public void close() {
    listeners.shutdown();
    replies.shutdown();
    try {
      if (!listeners.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !replies.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("group {}: timed out waiting for callbacks to finish", settings.group());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void notifyApplied() {
    appliedNotified.set(true); // set first, so that a concurrent apply notifies again
    long index = applied.get();
    onApplied.forEach(action -> action.accept(index));
  }

  private void dispatch(Runnable task) {
    try {
      listeners.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException e) {
          LOG.error("group {}: a callback failed", settings.group(), e);
        }
      });
    } catch (RejectedExecutionException e) {
      LOG.debug("group {}: callback skipped because the replica is closed", settings.group(), e);
    }
  }

  private static ThreadFactory threads(String name) {
    return Thread.ofPlatform().daemon().name(name, 0).factory();
  }
}
