package io.skerry.cli.file;

import io.skerry.cli.parallel.Descents;
import io.skerry.cli.parallel.Outcomes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/// Changes the entries of a tree, many at a time; symbolic links are not followed. A directory is
/// listed after its own change, which may be what opens it. After a failure nothing more is begun.
final class TreeChange {
  private static final int HELPERS = 31;

  private final FileSystem files;
  private final Change change;
  private final Descents descents = new Descents(HELPERS);
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();

  /// What to do with one entry, on any thread.
  interface Change {
    void make(FileStatus entry) throws IOException;
  }

  private TreeChange(FileSystem files, Change change) {
    this.files = files;
    this.change = change;
  }

  /// Returns when no change is under way any more.
  ///
  /// @throws IOException the first failure
  static void run(FileSystem files, FileStatus start, boolean recursive, Change change)
      throws IOException {
    if (!recursive) {
      change.make(start);
      return;
    }
    TreeChange tree = new TreeChange(files, change);
    tree.visit(start);
    try {
      tree.descents.drain();
      tree.outcome.complete(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      tree.outcome.completeExceptionally(new InterruptedIOException("interrupted"));
    }
    Outcomes.await(tree.outcome);
  }

  private void visit(FileStatus status) {
    try {
      change.make(status);
      if (status.isDirectory()) {
        Iterator<FileStatus> entries = files.list(status.path()).iterator();
        while (!outcome.isDone() && entries.hasNext()) {
          FileStatus entry = entries.next();
          descents.run(() -> visit(entry));
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      outcome.completeExceptionally(e);
    }
  }
}
