package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import java.util.Arrays;

/// The concatenated encrypted blocks of an inline chunk ({@link Chunk#isInline}). The metadata
/// server does not decrypt them.
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
public record InlineBytes(ChunkId chunk, byte[] encrypted) implements Row {

  public static RowKey<InlineBytes> key(ChunkId chunk) {
    return new KeyBytes().chunk(chunk).key(Table.INLINE_BYTES);
  }

  @Override
  public RowKey<InlineBytes> key() {
    return key(chunk);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof InlineBytes b
        && chunk.equals(b.chunk)
        && Arrays.equals(encrypted, b.encrypted);
  }

  @Override
  public int hashCode() {
    return chunk.hashCode();
  }

  @Override
  public String toString() {
    return "InlineBytes[" + chunk + ", bytes " + encrypted.length + "]";
  }
}
