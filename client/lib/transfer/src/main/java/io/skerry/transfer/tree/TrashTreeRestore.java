package io.skerry.transfer.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.Trash;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Restores a tree that was deleted one entry at a time, for example through a mount.
public final class TrashTreeRestore {
  private static final int BATCH_SIZE = 1_024;

  private final Trash trash;
  private final Listener listener;
  private final IdSet failedInodes = new IdSet();
  private final List<TrashedFile> batch = new ArrayList<>();
  private final Set<Long> waitingInodes = new HashSet<>();
  private long selected;
  private long restored;

  private TrashTreeRestore(Trash trash, Listener listener) {
    this.trash = trash;
    this.listener = listener;
  }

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
      return tree.isEmpty()
          ? new Result(0, 0)
          : new TrashTreeRestore(trash, listener).restore(path, tree);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private Result restore(String path, IdSet tree) throws SkerryException {
    // A directory is deleted after its entries, so it is listed before them.
    for (TrashedFile file : trash.list(path)) {
      if (tree.contains(file.id())) {
        selected++;
        add(file);
      }
    }
    flush();
    return new Result(selected, restored);
  }

  /// The entries of a directory wait for its result, because they must not land in its successor.
  private void add(TrashedFile file) throws SkerryException {
    if (batch.size() == BATCH_SIZE || waitingInodes.contains(file.parent())) {
      flush();
    }
    if (failedInodes.contains(file.parent())) {
      failedInodes.add(file.status().inode());
    } else {
      batch.add(file);
      waitingInodes.add(file.status().inode());
    }
  }

  private void flush() throws SkerryException {
    if (batch.isEmpty()) {
      return;
    }
    List<Optional<SkerryException>> failures = trash.restoreAll(batch.get(0).namespace(), batch);
    for (int i = 0; i < batch.size(); i++) {
      TrashedFile file = batch.get(i);
      if (failures.get(i).isPresent()) {
        failedInodes.add(file.status().inode());
        listener.failed(file, failures.get(i).get());
      } else {
        restored++;
        listener.restored(file.status());
      }
    }
    batch.clear();
    waitingInodes.clear();
  }
}
