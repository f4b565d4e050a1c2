package io.skerry.transfer.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies a change to the entries of a tree in parallel, one level at a time.
///
/// A directory is changed before it is listed, because the change may grant access to it. Symbolic
/// links are never followed, even if an attacker swaps one in during the traversal to redirect an
/// administrator's change.
public final class TreeChange {
  private static final int LEVEL_MEMORY_BYTES = 8 << 20;
  private static final int HELPER_THREADS = 31;

  /// Each holds up to two pages of a listing in memory.
  private static final int LISTING_THREADS = 11;

  private final Consumer<IOException> onEntryFailure;
  private final FileSystem files;
  private final Change change;
  private final ParallelTraversal traversal = new ParallelTraversal(HELPER_THREADS);
  private final ParallelTraversal listings = new ParallelTraversal(LISTING_THREADS);

  /// The first error that stops the traversal.
  private final AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();

  /// The change to one entry. May run on any thread.
  public interface Change {
    /// Applies the change, addressing the entry only through `path`.
    void apply(String path, FileStatus entry) throws IOException;
  }

  /// Creates a traversal.
  ///
  /// @param onEntryFailure receives, on any thread, the errors that do not stop it
  public TreeChange(FileSystem files, Change change, Consumer<IOException> onEntryFailure) {
    this.onEntryFailure = onEntryFailure;
    this.files = files;
    this.change = change;
  }

  /// Applies the change and waits for all threads to finish. Call only once.
  ///
  /// @throws IOException if an error that is not specific to one entry stopped the traversal
  public void run(FileStatus start, boolean recursive) throws IOException {
    if (!recursive) {
      change.apply(start.path(), start);
      return;
    }
    RowSpool level = new RowSpool(LEVEL_MEMORY_BYTES);
    try {
      apply(start, level);
      for (boolean more = true; more; ) {
        try (RowSpool parents = level) {
          level = new RowSpool(LEVEL_MEMORY_BYTES);
          Iterator<List<String>> directories = parents.read();
          more = directories.hasNext();
          changeLevel(directories, level);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fatal.compareAndSet(null, new InterruptedIOException("interrupted"));
    } finally {
      level.close();
    }
    Throwable failure = fatal.get();
    if (failure instanceof IOException checked) {
      throw checked;
    } else if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (failure instanceof Error error) {
      throw error;
    }
  }

  /// Changes the entries of the directories and adds their subdirectories to `next`.
  private void changeLevel(Iterator<List<String>> directories, RowSpool next)
      throws InterruptedException {
    while (fatal.get() == null && directories.hasNext()) {
      String directory = directories.next().get(0);
      listings.run(() -> attempt(() -> changeEntries(directory, next)));
    }
    listings.drain();
    traversal.drain();
  }

  private void changeEntries(String directory, RowSpool next) throws IOException {
    Iterator<FileStatus> entries = files.list(directory).iterator();
    while (fatal.get() == null && entries.hasNext()) {
      FileStatus entry = entries.next();
      traversal.run(() -> attempt(() -> apply(entry, next)));
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (IOException | RuntimeException | Error e) {
      Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
      if (cause instanceof IOException failure && EntryErrors.affectsOnlyOneEntry(failure)) {
        onEntryFailure.accept(failure);
      } else {
        fatal.compareAndSet(null, cause);
      }
    }
  }

  private void apply(FileStatus status, RowSpool next) throws IOException {
    String path = PinnedPath.of(status);
    try {
      change.apply(path, status);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_PERMITTED) {
        throw e;
      }
      onEntryFailure.accept(e); // another user's directory may contain the caller's files
    }
    if (status.isDirectory()) {
      next.add(List.of(path));
    }
  }
}
