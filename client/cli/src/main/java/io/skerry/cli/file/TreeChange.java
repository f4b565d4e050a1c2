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

/// Applies a change to the entries of a tree in parallel.
///
/// A directory is changed before it is listed, because the change may grant access to it. Symbolic
/// links are never followed, even if an attacker swaps one in during the traversal to redirect an
/// administrator's change.
final class TreeChange {
  private static final int HELPER_THREADS = 31;

  private final PathCommand command;
  private final FileSystem files;
  private final Change change;
  private final ParallelTraversal traversal = new ParallelTraversal(HELPER_THREADS);
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();

  /// The change to one entry. May run on any thread.
  interface Change {
    /// Applies the change, addressing the entry only through `path`.
    void apply(String path, FileStatus entry) throws IOException;
  }

  /// Creates a traversal that reports per-entry errors to `command`.
  TreeChange(PathCommand command, FileSystem files, Change change) {
    this.command = command;
    this.files = files;
    this.change = change;
  }

  /// Applies the change and waits for all threads to finish. Call only once.
  ///
  /// @throws IOException if an error that is not specific to one entry stopped the traversal
  void run(FileStatus start, boolean recursive) throws IOException {
    if (!recursive) {
      change.apply(start.path(), start);
      return;
    }
    visit(start);
    try {
      traversal.drain();
      outcome.complete(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome.completeExceptionally(new InterruptedIOException("interrupted"));
    }
    TaskResults.await(outcome);
  }

  private void visit(FileStatus status) {
    try {
      command.runEntry(() -> changeAll(PinnedPath.of(status), status));
    } catch (IOException | RuntimeException | Error e) {
      outcome.completeExceptionally(e);
    }
  }

  private void changeAll(String path, FileStatus status) throws IOException {
    try {
      change.apply(path, status);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_PERMITTED) {
        throw e;
      }
      command.reportOrRethrow(e); // another user's directory may contain the caller's files
    }
    if (status.isDirectory()) {
      Iterator<FileStatus> entries = files.list(path).iterator();
      while (!outcome.isDone() && entries.hasNext()) {
        FileStatus entry = entries.next();
        traversal.run(() -> visit(entry));
      }
    }
  }
}
