package io.skerry.metadata.membership;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.proto.types.ChunkId;
import java.util.Optional;

/// Creates committed chunk rows of epoch 1 that belong to no file.
public final class TestChunks {
  private TestChunks() {}

  public static Chunk of(long counter, int pg, int length) {
    ChunkId id = ChunkId.of(MetadataFixture.INCARNATION, 1, counter);
    return new Chunk(id, 1, pg, 1, 1, length, 0, length, 0, Optional.empty(), Optional.empty());
  }
}
