package io.skerry.transfer.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Restores a tree that was deleted one entry at a time, for example through a mount.
public final class TrashTreeRestore {
  private TrashTreeRestore() {}

  /// Observes a restore, on the calling thread.
  public interface Listener {
    default void restored(FileStatus status) {}

    /// Reports an entry that stays in the trash. Its descendants stay too and are not reported.
    ///
    /// @param cause ALREADY_EXISTS if its path is in use
    void failed(TrashedFile file, SkerryException cause);
  }

  /// The outcome of a restore.
  ///
  /// @param selected the number of trash entries that belong to the tree; 0 if there are none
  /// @param restored how many of them were restored
  public record Result(long selected, long restored) {}

  /// Restores the entries that were deleted at or below a path to their original places, parents
  /// first. Of several entries with one path, only the newest is restored, and a restored directory
  /// receives only its own former entries. Nothing is replaced. Not atomic.
  ///
  /// @param path an absolute path without symbolic links, as in [TrashedFile#path]
  /// @param since entries that were deleted earlier are ignored
  /// @throws SkerryException UNAVAILABLE, or if the trash cannot be listed
  public static Result run(Trash trash, String path, Instant since, Listener listener)
      throws IOException {
    try {
      Stream<TrashedFile> found = StreamSupport.stream(trash.list(path).spliterator(), false);
      IdSet tree = RemovedTree.select(found.filter(it -> !it.removedAt().isBefore(since)), path);
      return tree.isEmpty() ? new Result(0, 0) : restore(trash, path, tree, listener);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static Result restore(Trash trash, String path, IdSet tree, Listener listener)
      throws SkerryException {
    IdSet failedInodes = new IdSet();
    long selected = 0;
    long restored = 0;
    // A directory is deleted after its entries, so it is listed before them.
    for (TrashedFile file : trash.list(path)) {
      if (!tree.contains(file.id())) {
        continue;
      }
      selected++;
      if (failedInodes.contains(file.parent())) {
        failedInodes.add(file.status().inode());
        continue;
      }
      try {
        listener.restored(trash.restore(file));
        restored++;
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.UNAVAILABLE) {
          throw e;
        }
        failedInodes.add(file.status().inode());
        listener.failed(file, e);
      }
    }
    return new Result(selected, restored);
  }
}
