package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// A committed chunk and how much of it is still referred to.
///
/// @param pg the nodes that hold copies of it; {@link #INLINE}: none, the metadata group keeps it
///   itself, or it lies in fragments
/// @param fileKey id of the file key that sealed it
/// @param length bytes of plaintext
/// @param checksum CRC-32C of all sealed blocks in order
/// @param liveBytes bytes that extents refer to, those of clones counted again; at 0 the chunk
///   becomes garbage; of a fragment 1 as long as its chunk has any
/// @param bornMillis when it was committed; 0: not known, long ago
/// @param coded where its fragments are, if it has any
/// @param partOf of a fragment: the chunk that it is a part of
public record Chunk(
    ChunkId id,
    int namespace,
    int pg,
    int epoch,
    long fileKey,
    int length,
    int checksum,
    long liveBytes,
    long bornMillis,
    Optional<Coded> coded,
    Optional<ChunkId> partOf)
    implements Row {
  /// Placement group of chunks whose bytes are rows of this group. No node belongs to it.
  public static final int INLINE = 0;

  /// The fragments of a chunk: chunks with ids that follow each other, data first.
  ///
  /// @param backup the newest that may know the chunk in copies, which stay until it has ended; 0:
  ///   none
  public record Coded(ErasureScheme coding, ChunkId first, long backup) {
    public ChunkId shard(int number) {
      return new ChunkId(first.high(), first.low() + number);
    }

    /// Which one a chunk is.
    public int number(ChunkId shard) {
      return (int) (shard.low() - first.low());
    }

    /// All of them, data first.
    public List<ChunkId> shards() {
      return IntStream.range(0, coding.shards()).mapToObj(this::shard).toList();
    }
  }

  /// One in copies.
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
    return new RowKey<>(Table.CHUNK, new KeyBytes().int64(id.high()).int64(id.low()).done());
  }

  /// All chunks of the group.
  public static RowRange<Chunk> all() {
    return RowRange.all(Table.CHUNK, new byte[0]);
  }

  /// The chunks of the group from an id on.
  public static RowRange<Chunk> from(ChunkId id) {
    return new RowRange<>(Table.CHUNK, new byte[0], key(id).bytes());
  }

  /// Whether its bytes are here: see {@link InlineBytes}.
  public boolean inline() {
    return pg == INLINE && coded.isEmpty();
  }

  /// Whether no node holds a copy of it.
  public boolean placeless() {
    return pg == INLINE;
  }

  /// What it adds to a digest.
  public ChunkDigest digest() {
    return ChunkDigest.of(id, length, checksum);
  }

  @Override
  public RowKey<Chunk> key() {
    return key(id);
  }

  public Chunk withLiveBytes(long changed) {
    return new Chunk(
        id, namespace, pg, epoch, fileKey, length, checksum, changed, bornMillis, coded, partOf);
  }

  /// The same, also or only in fragments.
  ///
  /// @param replicas whether nodes go on holding copies of it
  public Chunk withShards(Coded shards, boolean replicas) {
    return new Chunk(
        id,
        namespace,
        replicas ? pg : INLINE,
        epoch,
        fileKey,
        length,
        checksum,
        liveBytes,
        bornMillis,
        Optional.of(shards),
        partOf);
  }
}
