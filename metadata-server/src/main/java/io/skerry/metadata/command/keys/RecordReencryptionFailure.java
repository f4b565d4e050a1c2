package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;

/// Stores a worker's error for the report, if the file is still queued for re-encryption.
public record RecordReencryptionFailure(int namespace, InodeId inode, String failure)
    implements Command {
  private static final int MAX_CODE_POINTS = 200;

  @Override
  public Outcome execute(Overlay state) {
    int[] kept = failure.codePoints().limit(MAX_CODE_POINTS).toArray();
    String text = new String(kept, 0, kept.length);
    state
        .get(PendingReencryption.key(namespace, inode))
        .filter(row -> row.offset() != PendingReencryption.END && !row.failure().equals(text))
        .ifPresent(row -> state.put(new PendingReencryption(namespace, inode, row.offset(), text)));
    return Outcome.done();
  }
}
