package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Maintains the files of a namespace that depend on an old key. Every such file is either queued
/// or still ahead of the initial scan, so an empty queue after the scan proves completion.
public record ReencryptionQueue(Overlay state, int namespace) {
  /// Maximum number of a file's extents that [#advance] examines.
  private static final int MAX_EXTENTS = 256;

  /// Returns the queue, or empty if the namespace was never re-encrypted.
  public static Optional<ReencryptionQueue> of(Overlay state, int namespace) {
    return state.get(Reencryption.key(namespace)).map(_ -> new ReencryptionQueue(state, namespace));
  }

  /// Queues the files to which a command gave an old key or data under one, by any means.
  public static void track(Overlay command) {
    List<Optional<Row>> rows = new ArrayList<>(command.changed(Table.EXTENT).values());
    rows.addAll(command.changed(Table.INODE).values());
    for (Optional<Row> row : rows) {
      if (row.orElse(null) instanceof Extent extent) {
        of(command, extent.namespace())
            .filter(queue -> queue.isOld(extent))
            .ifPresent(queue -> queue.add(extent.inode(), extent.offset()));
      } else if (row.orElse(null) instanceof Inode file && file.fileKey() != 0) {
        of(command, file.namespace())
            .filter(queue -> queue.acceptsOldKey(file))
            .ifPresent(queue -> queue.add(file.id(), PendingReencryption.END));
      }
    }
  }

  public Reencryption progress() {
    return state.get(Reencryption.key(namespace)).orElseThrow();
  }

  /// Queues a file whose extents from `offset` on may use an old key.
  public void add(InodeId inode, long offset) {
    Optional<PendingReencryption> queued = state.get(PendingReencryption.key(namespace, inode));
    if (queued.isEmpty()) {
      state.put(progress().plusPending(1));
    }
    if (queued.isEmpty() || offset < queued.get().offset()) {
      state.put(new PendingReencryption(namespace, inode, offset, ""));
    }
  }

  /// Replaces a file's key if it is old, and advances the file.
  ///
  /// @param keys supplies new file keys
  public void rekey(InodeId inode, Supplier<WrappedKey> keys) throws RejectedException {
    Optional<Inode> file = state.get(Inode.key(namespace, inode));
    if (file.isPresent() && progress().isOld(file.get().fileKey())) {
      FileKeys.replace(state, file.get(), keys.get());
    } else {
      file.ifPresent(it -> FileKeys.releasePrevious(state, it));
    }
    advance(inode);
  }

  /// Accounts for extents that the current command replaced with a chunk under the file's key.
  public void recordRewritten(Inode file, List<Extent> replaced) {
    long bytes = replaced.stream().filter(this::isOld).mapToLong(Extent::length).sum();
    if (bytes > 0 && !progress().isOld(file.fileKey())) {
      state.put(progress().plusRewritten(bytes));
      advance(file.id());
    }
  }

  /// Records which backups may outlive a chunk under an old key.
  void recordDeleted(Chunk chunk) {
    long backup = state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE).newest();
    if (progress().isOld(chunk.fileKey()) && backup > progress().lastBackup()) {
      state.put(progress().withLastBackup(backup));
    }
  }

  /// Skips the extents that use new keys, and removes the file from the queue if it is finished.
  private void advance(InodeId inode) {
    PendingReencryption queued = state.get(PendingReencryption.key(namespace, inode)).orElse(null);
    if (queued == null) {
      return;
    }
    long offset = nextOffset(queued);
    if (offset == PendingReencryption.END
        && state.get(queued.inodeKey()).filter(this::acceptsOldKey).isEmpty()) {
      state.delete(queued.key());
      state.put(progress().plusPending(-1));
    } else if (offset != queued.offset()) {
      state.put(new PendingReencryption(namespace, inode, offset, ""));
    }
  }

  private long nextOffset(PendingReencryption queued) {
    long offset = queued.offset();
    // The first extent is usually old, so the first page is short.
    for (int limit : List.of(2, MAX_EXTENTS)) {
      List<Extent> page = state.scan(Extent.from(namespace, queued.inode(), offset), limit);
      Optional<Extent> old = page.stream().filter(this::isOld).findFirst();
      if (old.isPresent() || page.size() < limit) {
        return old.map(Extent::offset).orElse(PendingReencryption.END);
      }
      offset = page.getLast().end();
    }
    return offset;
  }

  private boolean isOld(Extent extent) {
    return progress().isOld(state.get(Chunk.key(extent.chunk())).orElseThrow().fileKey());
  }

  private boolean acceptsOldKey(Inode file) {
    return progress().isOld(file.fileKey())
        || FileKeys.previous(state, namespace, file.fileKey()) != 0;
  }
}
