package io.skerry.fuse.writeback;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// The write delegations of a mount: one [DelegatedTree] for each user that is creating
/// directories. Thread-safe.
public final class WriteBackCache {
  /// Bounds memory on a multi-user mount. The changes of further users are synchronous.
  private static final int MAX_TREES = 8;

  /// The caller of a request.
  ///
  /// @param uid the local user ID
  public record User(int uid, FileSystem files) {}

  private final NodeTable nodes;
  private final Duration timeout;
  private final DeferredErrors errors;
  private final List<DelegatedTree> trees = new CopyOnWriteArrayList<>();
  private final ReentrantLock acquisition = new ReentrantLock();
  private volatile Runnable beforeReturn = () -> {};
  private volatile boolean closed;

  /// @param timeout how long a request waits for queued changes while none is committed
  public WriteBackCache(NodeTable nodes, Duration timeout, Consumer<String> log) {
    this.nodes = nodes;
    this.timeout = timeout;
    this.errors = new DeferredErrors(nodes, log);
  }

  /// Sets the action that invalidates the kernel's caches before a delegation is returned.
  public void beforeReturn(Runnable action) {
    beforeReturn = action;
  }

  public DeferredErrors errors() {
    return errors;
  }

  /// Returns the tree that currently accepts this user's changes.
  public Optional<DelegatedTree> tree(User user) {
    for (DelegatedTree tree : trees) {
      if (tree.user.equals(user) && tree.isActive()) {
        return Optional.of(tree);
      }
    }
    return Optional.empty();
  }

  /// Creates a directory synchronously and, if possible, under a delegation.
  public FileStatus makeRoot(User user, Node parent, String name, int mode, int umask)
      throws SkerryException {
    String path = nodes.path(parent, name);
    Optional<DelegatedTree> tree = acquire(user);
    if (tree.isPresent()) {
      try {
        FileStatus created = tree.get().delegation.createDirectory(path, mode, umask);
        tree.get().addRoot(parent, name, new RequestedMode(mode, umask), created);
        return created;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.LOCK_LOST) {
          throw e;
        }
        tree.get().startReturn();
      }
    }
    return user.files().createDirectory(path, mode, umask);
  }

  private Optional<DelegatedTree> acquire(User user) throws SkerryException {
    acquisition.lock();
    try {
      Optional<DelegatedTree> existing = tree(user);
      if (existing.isPresent()
          || closed
          || trees.size() >= MAX_TREES
          || errors.hasRecentFailure(user.uid())) {
        return existing;
      }
      CompletableFuture<Boolean> recall = new CompletableFuture<>();
      WriteDelegation delegation =
          user.files()
              .extension(WriteDelegation.Source.class)
              .acquire(nodes.rootPath(), () -> recall.complete(true));
      DelegatedTree tree = new DelegatedTree(user, delegation, nodes, timeout);
      trees.add(tree);
      var _ = recall.thenRunAsync(tree::startReturn, Thread::startVirtualThread);
      if (closed) {
        tree.startReturn();
      }
      Thread.ofPlatform().name("fuse-write-back").daemon().start(() -> commitUntilReturned(tree));
      return Optional.of(tree);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return Optional.empty();
    } finally {
      acquisition.unlock();
    }
  }

  private void commitUntilReturned(DelegatedTree tree) {
    try (WriteDelegation _ = tree.delegation) {
      new BatchCommitter(tree, nodes, errors).run();
      beforeReturn.run();
    }
    synchronized (tree) {
      trees.remove(tree);
      tree.notifyAll();
    }
  }

  /// Must precede every request to the cluster that may involve a delegated entry.
  ///
  /// @throws SkerryException UNAVAILABLE if the changes that it depends on are still queued
  public void prepare(User user, Footprint footprint) throws SkerryException {
    for (DelegatedTree tree : trees) {
      tree.prepare(footprint, tree.user.equals(user));
    }
  }

  /// Must follow every modifying request, whether or not it succeeded.
  public void onModified(Footprint footprint) {
    trees.forEach(tree -> tree.onModified(footprint));
  }

  /// Waits until all changes queued so far have been committed or have failed.
  ///
  /// @throws SkerryException UNAVAILABLE after a timeout; the changes remain queued
  public void flush() throws SkerryException {
    for (DelegatedTree tree : trees) {
      tree.flush();
    }
  }

  /// Stops using the current delegations, which are returned in the background.
  public void returnDelegations() {
    trees.forEach(DelegatedTree::startReturn);
  }

  /// Makes all further changes synchronous and commits the queued ones. Those that remain after the
  /// cluster has not responded for `limit` are recorded as failures.
  public void close(Duration limit) {
    closed = true;
    returnDelegations();
    for (DelegatedTree tree : List.copyOf(trees)) {
      synchronized (tree) {
        try {
          tree.queue.waitUntil(() -> !trees.contains(tree), limit);
        } catch (SkerryException e) {
          var cause =
              new SkerryException(
                  ErrorCode.UNAVAILABLE,
                  "",
                  "the cluster did not respond before the mount stopped",
                  e);
          tree.queue.remaining().forEach(change -> errors.record(tree.user.uid(), change, cause));
          trees.remove(tree);
        }
      }
    }
  }
}
