package io.skerry.metadata.membership;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Chunk;
import io.skerry.proto.types.ChunkId;
import java.util.Optional;

/// Committed chunks of the first epoch, without files.
public final class LoneChunks {
  private LoneChunks() {}

  public static Chunk of(long counter, int pg, int length) {
    ChunkId id = ChunkId.of(Scene.INCARNATION, 1, counter);
    return new Chunk(id, 1, pg, 1, 1, length, 0, length, 0, Optional.empty(), Optional.empty());
  }
}
