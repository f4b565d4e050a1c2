package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// A committed chunk and the number of its bytes that are still referenced.
///
/// @param pg the placement group that stores its replicas, or {@link #INLINE} if it has none
///   because it is inline or stored only as shards
/// @param fileKey ID of the file key that encrypted it
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param liveBytes bytes referenced by extents, counted once per clone; at 0 the chunk becomes
///   garbage. For a shard, 1 while its parent chunk is live
/// @param committedAtMillis commit time; 0 if unknown, which counts as old
/// @param shardSet its shards, if it is erasure-coded
/// @param partOf for a shard, its parent chunk
/// @param historyBytes the part of `liveBytes` that extents in history rows account for
/// @param salt the salt of its key; `NONE` for a shard
/// @param ciphertextDigest computed by its writer; `NONE` for an inline chunk
public record Chunk(
    ChunkId id,
    int namespace,
    int pg,
    int epoch,
    long fileKey,
    int length,
    int checksum,
    long liveBytes,
    long committedAtMillis,
    Optional<ShardSet> shardSet,
    Optional<ChunkId> partOf,
    long historyBytes,
    ChunkSalt salt,
    CiphertextDigest ciphertextDigest)
    implements Row {
  /// Placement group ID of chunks without replicas on storage nodes. It has no members.
  public static final int INLINE = 0;

  /// The shards of an erasure-coded chunk: chunks with consecutive IDs, data shards first.
  ///
  /// @param backup the newest backup that may reference the chunk's replicas, which are retained
  ///   until it is released; 0 if none
  public record ShardSet(ErasureScheme scheme, ChunkId first, long backup) {
    public ChunkId shard(int index) {
      return new ChunkId(first.high(), first.low() + index);
    }

    /// Returns the index of a shard within this set.
    public int indexOf(ChunkId shard) {
      return (int) (shard.low() - first.low());
    }

    /// Returns the IDs of all shards, data shards first.
    public List<ChunkId> shards() {
      return IntStream.range(0, scheme.shards()).mapToObj(this::shard).toList();
    }
  }

  /// Creates a chunk that no history row references, without a salt or digest.
  public Chunk(
      ChunkId id,
      int namespace,
      int pg,
      int epoch,
      long fileKey,
      int length,
      int checksum,
      long liveBytes,
      long committedAtMillis,
      Optional<ShardSet> shardSet,
      Optional<ChunkId> partOf) {
    this(
        id,
        namespace,
        pg,
        epoch,
        fileKey,
        length,
        checksum,
        liveBytes,
        committedAtMillis,
        shardSet,
        partOf,
        0,
        ChunkSalt.NONE,
        CiphertextDigest.NONE);
  }

  /// Creates a chunk that is not erasure-coded.
  public Chunk(
      ChunkId id,
      int namespace,
      int pg,
      int epoch,
      long fileKey,
      int length,
      int checksum,
      long liveBytes) {
    this(
        id,
        namespace,
        pg,
        epoch,
        fileKey,
        length,
        checksum,
        liveBytes,
        0,
        Optional.empty(),
        Optional.empty());
  }

  public static RowKey<Chunk> key(ChunkId id) {
    return new KeyBytes().chunk(id).key(Table.CHUNK);
  }

  public static RowRange<Chunk> all() {
    return RowRange.all(Table.CHUNK);
  }

  /// Returns whether the data is stored in an {@link InlineBytes} row.
  public boolean isInline() {
    return pg == INLINE && shardSet.isEmpty();
  }

  /// Returns whether the chunk is inline or stored only as shards.
  public boolean hasNoReplicas() {
    return pg == INLINE;
  }

  /// Returns the chunk's contribution to an anti-entropy digest.
  public ChunkDigest digest() {
    return ChunkDigest.of(id, length, checksum);
  }

  @Override
  public RowKey<Chunk> key() {
    return key(id);
  }

  /// Returns whether snapshots or file versions reference the chunk, but no current file does.
  public boolean isHistoryOnly() {
    return historyBytes > 0 && historyBytes == liveBytes;
  }

  public Chunk withLiveBytes(long changed) {
    return withReferences(changed, historyBytes);
  }

  public Chunk withReferences(long changed, long changedHistory) {
    return new Chunk(
        id,
        namespace,
        pg,
        epoch,
        fileKey,
        length,
        checksum,
        changed,
        committedAtMillis,
        shardSet,
        partOf,
        changedHistory,
        salt,
        ciphertextDigest);
  }

  public Chunk withSaltAndDigest(ChunkSalt changedSalt, CiphertextDigest changedDigest) {
    return new Chunk(
        id,
        namespace,
        pg,
        epoch,
        fileKey,
        length,
        checksum,
        liveBytes,
        committedAtMillis,
        shardSet,
        partOf,
        historyBytes,
        changedSalt,
        changedDigest);
  }

  /// Returns an erasure-coded copy of this row.
  ///
  /// @param keepReplicas whether storage nodes continue to store the full replicas
  public Chunk withShards(ShardSet shards, boolean keepReplicas) {
    return new Chunk(
        id,
        namespace,
        keepReplicas ? pg : INLINE,
        epoch,
        fileKey,
        length,
        checksum,
        liveBytes,
        committedAtMillis,
        Optional.of(shards),
        partOf,
        historyBytes,
        salt,
        ciphertextDigest);
  }
}
