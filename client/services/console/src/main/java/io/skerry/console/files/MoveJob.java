package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.IoFailures;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.TransferListener;
import io.skerry.transfer.tree.EntryMover;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Moves or copies a selection into a folder, one item after another. Thread-safe.
final class MoveJob extends Job implements TransferListener {
  private static final int MAX_NUMBERED_NAMES = 1_000;

  /// Between namespaces, data passes through the buffers of this process, which all users share.
  private static final Semaphore DATA_COPIES = new Semaphore(4, /* fair= */ true);

  /// An entry that the user selected. Without `keepBoth` or `replace`, a conflict is a failure.
  ///
  /// @param keepBoth whether to add a number to the name if that is in use
  /// @param replace the ID of the version that the user agreed to replace, or empty
  record Item(String path, String inode, boolean keepBoth, String replace) {}

  record Request(List<Item> items, String folder, boolean copy) {}

  /// @param done the items that were moved or copied completely
  /// @param entries files and folders copied so far; renames and clones of whole trees count none
  /// @param problems the first of `problemCount` failures and warnings
  record Status(
      State state,
      int total,
      int done,
      long entries,
      long bytes,
      long problemCount,
      List<String> problems) {}

  private final AtomicInteger done = new AtomicInteger();
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final Skerry skerry;
  private final Semaphore turn;
  private final FileSystem files;
  private final ClusterPath folder;
  private final boolean copy;
  private final int total;

  /// Used only by the job's thread, which empties it, because finished jobs are retained.
  private final Deque<Item> remaining;

  /// @param turn has one permit for the jobs of a session, so that they leave room for other users
  MoveJob(Skerry skerry, Request request, Semaphore turn) {
    request.items().forEach(it -> ClusterPath.parse(it.path()).requireBelowRoot());
    this.skerry = skerry;
    this.turn = turn;
    this.files = skerry.files();
    this.folder = ClusterPath.parse(request.folder());
    this.copy = request.copy();
    this.total = request.items().size();
    this.remaining = new ArrayDeque<>(request.items());
  }

  synchronized Status status() {
    return new Status(
        state(), total, done.get(), entries.get(), bytes.get(), problemCount(), problems());
  }

  @Override
  void execute() throws IOException, InterruptedException {
    EntryMover mover = new EntryMover(skerry, this);
    try {
      for (Item item = remaining.poll(); item != null; item = remaining.poll()) {
        boolean movesData = !ClusterPath.parse(item.path()).namespace().equals(folder.namespace());
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (movesData) {
          processInTurn(mover, item);
        } else {
          process(mover, item);
        }
      }
    } finally {
      remaining.clear();
    }
  }

  private void processInTurn(EntryMover mover, Item item) throws IOException, InterruptedException {
    turn.acquire();
    try {
      DATA_COPIES.acquire();
      try {
        process(mover, item);
      } finally {
        DATA_COPIES.release();
      }
    } finally {
      turn.release();
    }
  }

  private void process(EntryMover mover, Item item) throws IOException {
    try {
      FileStatus source = ClusterPath.parse(item.path()).requireInode(files, item.inode());
      EntryMover.Target target = target(source, item);
      if (copy ? mover.copy(source, target) : mover.move(source, target)) {
        done.incrementAndGet();
      }
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      failed(e);
    }
  }

  private EntryMover.Target target(FileStatus source, Item item) throws SkerryException {
    String path = folder.child(source.name()).text();
    if (!item.replace().isEmpty()) {
      FileStatus existing = files.stat(path);
      if (!existing.versionId().equals(item.replace())) {
        throw ClusterPath.changed(path, "it has changed since you agreed to replace it");
      }
      return new EntryMover.Target(path, Optional.of(existing));
    }
    for (int n = 2; item.keepBoth() && n < MAX_NUMBERED_NAMES && files.exists(path); n++) {
      path = folder.text() + "/" + numbered(source, n);
    }
    return new EntryMover.Target(path, Optional.empty());
  }

  private static String numbered(FileStatus source, int number) {
    String name = source.name();
    int dot = name.lastIndexOf('.');
    int end = source.isDirectory() || dot <= 0 ? name.length() : dot;
    return name.substring(0, end) + " (" + number + ")" + name.substring(end);
  }

  @Override
  public void failed(Throwable failure) {
    addProblem(failure instanceof IOException e ? IoFailures.describe(e) : failure.toString());
  }

  @Override
  public void warned(String message) {
    addProblem(message);
  }

  @Override
  public void copied(String source, String target, FileType type) {
    entries.incrementAndGet();
  }

  @Override
  public void advanced(long count, boolean transferred) {
    bytes.addAndGet(count);
  }
}
