package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.rules.chunk.ReencryptionQueue;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.function.Supplier;

/// Performs the metadata part of a re-encryption: revisits queued files, then gives the next files
/// of the initial scan new keys and queues them. May stop early to bound its work.
///
/// @param revisited queued files that may need a new key or be finished
/// @param keys supplies new file keys
public record AdvanceReencryption(int namespace, List<InodeId> revisited, Supplier<WrappedKey> keys)
    implements Command {
  private static final int SCAN_INODES = 128;
  private static final int MAX_LOOKUPS = 8_192;

  public AdvanceReencryption {
    revisited = List.copyOf(revisited);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ReencryptionQueue queue = new ReencryptionQueue(state, namespace);
    for (InodeId inode : revisited) {
      if (state.lookups() < MAX_LOOKUPS) {
        queue.rekey(inode, keys);
      }
    }
    if (queue.progress().isScanning()) {
      long through = scan(state, queue);
      state.put(queue.progress().scannedThrough(through));
    }
    return Outcome.done();
  }

  /// Returns the inode number up to which the scan is complete.
  private long scan(Overlay state, ReencryptionQueue queue) throws RejectedException {
    Reencryption.Unscanned unscanned = queue.progress().unscanned();
    List<Inode> page = state.scan(Inode.after(namespace, unscanned.after()), SCAN_INODES);
    for (Inode inode : page) {
      if (state.lookups() >= MAX_LOOKUPS) {
        return inode.id().value() - 1;
      }
      if (inode.type() == FileType.REGULAR) {
        queue.add(inode.id(), 0);
        queue.rekey(inode.id(), keys);
      }
    }
    return page.size() < SCAN_INODES ? unscanned.last() : page.getLast().id().value();
  }
}
