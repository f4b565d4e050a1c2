package io.skerry.metadata.model.store;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import io.soabase.recordbuilder.core.RecordBuilder;

/// An object in an external store that holds chunks of one namespace (ADR 0048). The row is written
/// before the object and deleted after it.
///
/// @param id issued like a chunk ID
/// @param content what was last written or verified
/// @param sinceMillis when it entered its state
/// @param newestBackup the newest backup when it was stored, which may not know it, or, once it is
///   retired, the newest backup that may need it; 0 if none
@RecordBuilder
public record Pack(
    ChunkId id,
    int store,
    int namespace,
    State state,
    Content content,
    long sinceMillis,
    long newestBackup)
    implements Row, PackBuilder.With {
  /// The numbers are persisted.
  public enum State {
    /// A worker is writing the object.
    UPLOADING(1),
    STORED(2),
    /// Reported as missing or corrupt, and waiting for a worker to check and repair it.
    SUSPECT(3),
    /// Has copies that could not be repaired. It is checked again in case the object returns.
    DAMAGED(4),
    /// Holds no copy that a chunk refers to. It is deleted once no reader or backup needs it.
    RETIRED(5);

    private final int number;

    State(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static State ofNumber(int number) {
      return EnumNumbers.find(values(), State::number, number, "pack state");
    }
  }

  /// Identifies the bytes of an object.
  ///
  /// @param md5 in lower-case hex
  /// @param tag the store's entity tag
  public record Content(int bytes, String md5, String tag) {
    public static final Content NONE = new Content(0, "", "");
  }

  public static RowKey<Pack> key(ChunkId id) {
    return new KeyBytes().chunk(id).key(Table.PACK);
  }

  public static RowRange<Pack> all() {
    return RowRange.all(Table.PACK);
  }

  /// Returns whether chunks may refer to the pack.
  public boolean isInUse() {
    return state != State.UPLOADING && state != State.RETIRED;
  }

  public Pack withState(State changed, long nowMillis) {
    return with().state(changed).sinceMillis(nowMillis).build();
  }

  @Override
  public RowKey<Pack> key() {
    return key(id);
  }
}
