package io.skerry.cli.file;

import io.skerry.cli.parallel.ParallelTraversal;
import io.skerry.cli.parallel.TaskResults;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/// Changes the entries of a tree, many at a time. A directory is listed after its own change, which
/// may be what opens it. No symbolic link is followed, not even one that somebody puts in the place
/// of an entry meanwhile to have an administrator change other files.
final class TreeChange {
  private static final int HELPERS = 31;

  private final ForEachPath each;
  private final FileSystem files;
  private final Change change;
  private final ParallelTraversal descents = new ParallelTraversal(HELPERS);
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();

  /// What to do with one entry, on any thread.
  interface Change {
    /// @param path by which to change it
    void make(String path, FileStatus entry) throws IOException;
  }

  /// @param each is told of entries that fail
  TreeChange(ForEachPath each, FileSystem files, Change change) {
    this.each = each;
    this.files = files;
    this.change = change;
  }

  /// Returns when no change is under way any more. For one use.
  ///
  /// @throws IOException a failure that is not of one entry; after it nothing more was begun
  void run(FileStatus start, boolean recursive) throws IOException {
    if (!recursive) {
      change.make(start.path(), start);
      return;
    }
    visit(start);
    try {
      descents.drain();
      outcome.complete(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome.completeExceptionally(new InterruptedIOException("interrupted"));
    }
    TaskResults.await(outcome);
  }

  private void visit(FileStatus status) {
    try {
      each.entry(() -> changeAll(PinnedPath.of(status), status));
    } catch (IOException | RuntimeException | Error e) {
      outcome.completeExceptionally(e);
    }
  }

  private void changeAll(String path, FileStatus status) throws IOException {
    try {
      change.make(path, status);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_PERMITTED) {
        throw e;
      }
      each.failed(e); // somebody else's directory may hold the caller's files
    }
    if (status.isDirectory()) {
      Iterator<FileStatus> entries = files.list(path).iterator();
      while (!outcome.isDone() && entries.hasNext()) {
        FileStatus entry = entries.next();
        descents.run(() -> visit(entry));
      }
    }
  }
}
