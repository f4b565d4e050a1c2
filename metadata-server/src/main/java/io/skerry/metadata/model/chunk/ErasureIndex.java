package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// Indexes a [Chunk] by its stage of erasure coding, its namespace and its age, oldest first.
public record ErasureIndex(Stage stage, int namespace, long committedAtMillis, ChunkId chunk)
    implements DerivedRow {
  /// The numbers are persisted.
  public enum Stage {
    /// Replicated, and large enough to be encoded.
    UNENCODED(1),
    /// Has shards.
    ENCODED(2),
    /// Has replicas besides its shards. The chunk is also listed as [#ENCODED].
    REPLICAS_RETAINED(3);

    private final int number;

    Stage(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if no stage has this number
    public static Stage ofNumber(int number) {
      return EnumNumbers.find(values(), Stage::number, number, "stage");
    }
  }

  public ErasureIndex(Stage stage, Chunk chunk) {
    this(stage, chunk.namespace(), chunk.committedAtMillis(), chunk.id());
  }

  public static RowRange<ErasureIndex> of(Stage stage) {
    return new KeyBytes().int8(stage.number).range(Table.ERASURE_INDEX);
  }

  public static RowRange<ErasureIndex> of(Stage stage, int namespace) {
    return new KeyBytes().int8(stage.number).int32(namespace).range(Table.ERASURE_INDEX);
  }

  @Override
  public RowKey<ErasureIndex> key() {
    return new KeyBytes()
        .int8(stage.number)
        .int32(namespace)
        .int64(committedAtMillis)
        .chunk(chunk)
        .key(Table.ERASURE_INDEX);
  }
}
