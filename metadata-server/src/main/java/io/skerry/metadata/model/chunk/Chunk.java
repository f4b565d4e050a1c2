package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.PackRange;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A committed chunk and the number of its bytes that are still referenced.
///
/// @param pg the placement group that stores its replicas, or {@link #NO_GROUP} if it has none; see
///   [#location]
/// @param fileKey ID of the file key that encrypted it
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param liveBytes bytes referenced by extents, counted once per clone; at 0 the chunk becomes
///   garbage. For a shard, 1 while its parent chunk is live
/// @param committedAtMillis time of its commit, or of the last request to recall it; 0 if unknown,
///   which counts as old
/// @param shardSet its shards, if it is erasure-coded
/// @param partOf for a shard, its parent chunk
/// @param historyBytes the part of `liveBytes` that extents in history rows account for
/// @param salt the salt of its key; `NONE` for a shard
/// @param ciphertextDigest computed by its writer; `NONE` for an inline chunk
/// @param copies its copies in external stores, at most one per store, ordered by store
/// @param storedBytes size of one replica, after compression and encryption; an estimate for a
///   shard
/// @param secondaries the other placement groups that hold it during a relocation (ADR 0060)
/// @param contentKind what its writer reported, if it was written as the start of a file (ADR 0075)
@RecordBuilder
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
    CiphertextDigest ciphertextDigest,
    List<StoredCopy> copies,
    int storedBytes,
    List<Secondary> secondaries,
    ContentKind contentKind)
    implements Row, ChunkBuilder.With {
  /// Placement group ID of chunks without replicas on storage nodes. It has no members.
  public static final int NO_GROUP = 0;

  public Chunk {
    copies = List.copyOf(copies);
    secondaries = List.copyOf(secondaries);
  }

  /// A placement group that is fetching the chunk in order to become its location, or that was its
  /// location and keeps it for backups. It repairs the chunk like any other, but serves no readers.
  ///
  /// @param epoch the placement group's epoch when the chunk was added to it
  /// @param backup the newest backup that may refer to the chunk there; 0 if none
  public record Secondary(int pg, int epoch, long backup) {}

  /// The first of these places that holds a chunk's data. It may be in later ones too.
  public enum Location {
    /// An [InlineBytes] row, and nowhere else.
    INLINE,
    /// The members of its placement group.
    REPLICAS,
    /// Its [ShardSet].
    SHARDS,
    /// Its copies in external stores, which may all be damaged.
    EXTERNAL
  }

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
        CiphertextDigest.NONE,
        List.of(),
        length,
        List.of(),
        ContentKind.PLAIN);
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

  public Location location() {
    if (pg != NO_GROUP) {
      return Location.REPLICAS;
    }
    if (shardSet.isPresent()) {
      return Location.SHARDS;
    }
    return copies.isEmpty() ? Location.INLINE : Location.EXTERNAL;
  }

  public boolean isInline() {
    return location() == Location.INLINE;
  }

  public boolean hasReplicas() {
    return location() == Location.REPLICAS;
  }

  public boolean isExternal() {
    return location() == Location.EXTERNAL;
  }

  /// Returns whether the placement group is the chunk's own or a secondary one.
  public boolean isIn(int group) {
    return in(group).isPresent();
  }

  /// Returns the chunk as one of its placement groups holds it. For a secondary group, the result
  /// is a view that must not be stored.
  public Optional<Chunk> in(int group) {
    return hasReplicas() && pg == group
        ? Optional.of(this)
        : secondaries.stream().filter(it -> it.pg() == group).findFirst().map(this::at);
  }

  /// Returns this row with a secondary placement group as its own, and without secondary ones.
  public Chunk at(Secondary target) {
    return with().pg(target.pg()).epoch(target.epoch()).secondaries(List.of()).build();
  }

  /// Returns the places that hold the chunk, which must not be inline.
  public Tier tier() {
    return new Tier(!isExternal(), intactCopies().stream().map(PackRange::store).toList());
  }

  /// Returns the positions of the copies that are not known to be damaged.
  public List<PackRange> intactCopies() {
    return copies.stream().filter(it -> !it.damaged()).map(StoredCopy::range).toList();
  }

  /// Returns the copy in an external store, even if it is damaged.
  public Optional<StoredCopy> copyIn(int store) {
    return copies.stream().filter(it -> it.store() == store).findFirst();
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

  @Override
  public Chunk withLiveBytes(long changed) {
    return withReferences(changed, historyBytes);
  }

  public Chunk withReferences(long changed, long changedHistory) {
    return with().liveBytes(changed).historyBytes(changedHistory).build();
  }

  public Chunk withSaltAndDigest(ChunkSalt changedSalt, CiphertextDigest changedDigest) {
    return with().salt(changedSalt).ciphertextDigest(changedDigest).build();
  }

  public Chunk withCommitTime(long millis) {
    return withCommittedAtMillis(millis);
  }

  /// Returns this row with shards.
  ///
  /// @param keepReplicas whether storage nodes continue to store the full replicas
  public Chunk withShards(ShardSet shards, boolean keepReplicas) {
    return moved(with().pg(keepReplicas ? pg : NO_GROUP).shardSet(Optional.of(shards)).build());
  }

  /// Returns this row with replicas in a placement group.
  public Chunk withReplicas(PlacementGroup group) {
    return moved(with().pg(group.id()).epoch(group.epoch()).build());
  }

  /// Returns this row without replicas and shards.
  ///
  /// @throws IllegalStateException if it has no copy in an external store
  public Chunk asExternal() {
    return moved(with().pg(NO_GROUP).shardSet(Optional.empty()).secondaries(List.of()).build());
  }

  /// Returns this row with a copy, which replaces any other in the same store.
  public Chunk withCopy(StoredCopy added) {
    return withCopies(
        Stream.concat(copies.stream().filter(it -> it.store() != added.store()), Stream.of(added))
            .sorted(Comparator.comparingInt(StoredCopy::store))
            .toList());
  }

  /// @param changed ordered by store
  /// @throws IllegalStateException if no location would remain, or the chunk is inline
  @Override
  public Chunk withCopies(List<StoredCopy> changed) {
    return moved(with().copies(changed).build());
  }

  /// Returns the changed chunk, unless it would pass for inline data, or no longer.
  private Chunk moved(Chunk changed) {
    if (changed.isInline() != isInline()) {
      throw new IllegalStateException("chunk " + id + " would lose its location");
    }
    return changed;
  }
}
