package io.skerry.transfer.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.parallel.ForkGroup;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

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
  private final ForkGroup traversal = new ForkGroup(HELPER_THREADS);
  private final ForkGroup listings = new ForkGroup(LISTING_THREADS);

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

    } finally {
      level.close();
    }
  }

  /// Changes the entries of the directories and adds their subdirectories to `next`.
  private void changeLevel(Iterator<List<String>> directories, RowSpool next) throws IOException {
    traversal.run(() ->
        listings.run(() -> {
          while (directories.hasNext()) {
            String directory = directories.next().get(0);
            listings.fork(() -> attempt(() -> changeEntries(directory, next)));
          }
        }));
  }

  private void changeEntries(String directory, RowSpool next) throws IOException {
    for (FileStatus entry : files.list(directory)) {
      traversal.fork(() -> attempt(() -> apply(entry, next)));
    }
  }

  private void attempt(ForkGroup.Task step) throws IOException {
    IOException failure;
    try {
      step.run();
      return;
    } catch (IOException e) {
      failure = e;
    } catch (UncheckedIOException e) {
      failure = Objects.requireNonNull(e.getCause());
    }
    if (!EntryErrors.affectsOnlyOneEntry(failure)) {
      throw failure;
    }
    onEntryFailure.accept(failure);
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
