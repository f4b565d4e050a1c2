package io.skerry.transport.marshal;

import com.google.protobuf.MessageLite;
import java.util.Optional;

/// A chunk service message whose `blocks` field is held separately to avoid copying.
///
/// @param envelope the message without its blocks
/// @param run the blocks, if any
public record BulkMessage<M extends MessageLite>(M envelope, Optional<BlockRun> run) {
  public static <M extends MessageLite> BulkMessage<M> of(M envelope) {
    return new BulkMessage<>(envelope, Optional.empty());
  }

  public static <M extends MessageLite> BulkMessage<M> of(M envelope, BlockRun run) {
    return new BulkMessage<>(envelope, Optional.of(run));
  }

  /// Returns the total size of the encrypted blocks, in bytes.
  public int payloadBytes() {
    return run.map(BlockRun::length).orElse(0);
  }
}
