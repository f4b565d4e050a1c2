package io.skerry.metadata.group;

import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/// This server's replicas of the root group and all data groups. Groups can be added but are never
/// removed. Thread-safe.
public final class LocalGroups implements AutoCloseable {

  private final GroupReplica root;
  private final IntSupplier lastGroupId;
  private final Duration timeout;
  private final List<Consumer<GroupReplica>> initializers = new ArrayList<>();

  /// Indexed by group ID.
  private volatile List<GroupReplica> replicas;

  private volatile boolean closed;

  /// Monitor for waiters. Separate from `this`, which is held while a replica opens and may never
  /// be released if the disk hangs.
  private final Object openSignal = new Object();

  /// @param lastGroupId supplies the highest group ID in the local root group replica
  /// @param timeout how long to wait for a group that is being opened
  public LocalGroups(GroupReplica root, IntSupplier lastGroupId, Duration timeout) {
    this.root = root;
    this.lastGroupId = lastGroupId;
    this.timeout = timeout;
    this.replicas = List.of(root);
  }

  public GroupReplica root() {
    return root;
  }

  /// Returns all groups known to the local root group replica, root group first. Waits for groups
  /// that are still opening: a caller that skipped one could treat its chunk replicas as
  /// unreferenced.
  ///
  /// @throws IllegalStateException if a group does not open in time
  public List<GroupReplica> all() {
    int lastId = lastGroupId.getAsInt();
    if (replicas.size() <= lastId) {
      awaitOpened(lastId);
    }
    return replicas;
  }

  /// Like [#all], without the root group.
  public List<GroupReplica> data() {
    List<GroupReplica> all = all();
    return all.subList(1, all.size());
  }

  /// Returns the replica if it is open. Never blocks.
  public Optional<GroupReplica> group(int groupId) {
    List<GroupReplica> open = replicas;
    return groupId >= 0 && groupId < open.size()
        ? Optional.of(open.get(groupId))
        : Optional.empty();
  }

  /// Runs an initializer on all current and future replicas. A future replica is initialized before
  /// it becomes visible to other callers.
  ///
  /// @param initializer must not call [#all]
  public synchronized void addInitializer(Consumer<GroupReplica> initializer) {
    replicas.forEach(initializer);
    initializers.add(initializer);
  }

  /// Like [#addInitializer], for data groups only.
  public void addDataGroupInitializer(Consumer<GroupReplica> initializer) {
    addInitializer(replica -> {
      if (replica.group() != root.group()) {
        initializer.accept(replica);
      }
    });
  }

  /// Opens all missing replicas up to and including `groupId`.
  public synchronized void openUpTo(int groupId, IntFunction<GroupReplica> opener) {
    while (!closed && replicas.size() <= groupId) {
      GroupReplica replica = opener.apply(replicas.size());
      initializers.forEach(initializer -> initializer.accept(replica));
      replicas = Stream.concat(replicas.stream(), Stream.of(replica)).toList();
      signalWaiters();
    }
  }

  private void signalWaiters() {
    synchronized (openSignal) {
      openSignal.notifyAll();
    }
  }

  private void awaitOpened(int groupId) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      synchronized (openSignal) {
        while (replicas.size() <= groupId) {
          long remainingNanos = deadline - System.nanoTime();
          if (closed || remainingNanos <= 0) {
            throw new IllegalStateException("group " + groupId + " is not open on this server");
          }
          TimeUnit.NANOSECONDS.timedWait(openSignal, remainingNanos);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "interrupted while group " + groupId + " was being opened", e);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    signalWaiters();
    replicas.reversed().forEach(GroupReplica::close);
  }
}
