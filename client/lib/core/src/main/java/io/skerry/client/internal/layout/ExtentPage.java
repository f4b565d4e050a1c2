package io.skerry.client.internal.layout;

import com.google.protobuf.ByteString;
import io.skerry.client.ContentLocation;
import io.skerry.client.ContentLocation.StorageNode;
import io.skerry.client.DataRun;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.rpc.ErasureCodedChunkInfo;
import io.skerry.proto.rpc.Extent;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.InlineChunk;
import io.skerry.proto.rpc.LeaseChunksReply;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The extents of a file range, with the keys and grants needed to read them.
///
/// @param from start offset, inclusive
/// @param to end offset, exclusive
/// @param grantedAtNanos when the grants were received, by [SuspendAwareClock]
/// @param chunks the referenced chunks, in the order that `proof` covers
/// @param proof attests that the chunks belong to this version of the file
/// @param layout changes when the same data moves to other chunks, as in compaction
public record ExtentPage(
    long from,
    long to,
    NavigableMap<Long, LocatedExtent> extents,
    long grantedAtNanos,
    List<ChunkId> chunks,
    ByteString proof,
    long layout) {
  /// Read grants last 25 s, of which the open response may have spent 2.5 s in the cache.
  private static final long READABLE_NANOS = TimeUnit.SECONDS.toNanos(20);

  /// A contiguous file range stored in one chunk.
  ///
  /// @param offset offset in the file
  /// @param chunkOffset offset in the chunk
  /// @param chunkLength plaintext length of the whole chunk
  public record LocatedExtent(
      long offset,
      int length,
      int chunkOffset,
      int chunkLength,
      LocatedChunk located,
      ContentKey key,
      ChunkSalt salt,
      int blockBytes) {
    public ChunkCipher cipher() {
      return key.cipher(located.chunk(), salt);
    }

    private LocatedExtent withGrants(Map<ChunkId, LocatedChunk> fresh) {
      return new LocatedExtent(
          offset,
          length,
          chunkOffset,
          chunkLength,
          located.withGrants(fresh),
          key,
          salt,
          blockBytes);
    }
  }

  /// @param from the requested offset
  public static ExtentPage of(RemotePath path, OpenFileReply reply, long from)
      throws SkerryException {
    Map<ChunkId, LocatedChunk> chunks = locateChunks(reply);
    Map<Long, ContentKey> keys = new HashMap<>();
    for (FileKey key : reply.getKeysList()) {
      keys.put(key.getId(), new ContentKey(key.getKey()));
    }
    NavigableMap<Long, LocatedExtent> extents = new TreeMap<>();
    long end = from;
    for (Extent extent : reply.getExtentsList()) {
      ChunkId chunk = id(extent.getChunk());
      LocatedChunk located = chunks.get(chunk);
      ContentKey key = keys.get(extent.getKey());
      if (located == null || key == null || !isValid(extent, reply)) {
        throw path.failure(
            ErrorCode.INTERNAL, "the server returned an invalid extent for chunk " + chunk);
      }
      extents.put(
          extent.getOffset(),
          new LocatedExtent(
              extent.getOffset(),
              extent.getLength(),
              extent.getChunkOffset(),
              extent.getChunkLength(),
              located,
              key,
              ChunkSalt.fromBytes(extent.getSalt().toByteArray()),
              reply.getBlockBytes()));
      end = Math.max(end, extent.getOffset() + extent.getLength());
    }
    long to = reply.getMoreExtents() ? end : Math.max(end, reply.getAttributes().getSize());
    List<ChunkId> inOrder =
        reply.getGrantsList().stream().map(grant -> id(grant.getChunk())).toList();
    return new ExtentPage(
        from,
        to,
        extents,
        SuspendAwareClock.nanos(),
        inOrder,
        reply.getChunksProof(),
        reply.getLayoutVersion());
  }

  private static Map<ChunkId, LocatedChunk> locateChunks(OpenFileReply reply) {
    Map<ChunkId, LocatedChunk> chunks = new HashMap<>();
    LocatedChunk.of(reply.getGrantsList(), reply.getNodesList())
        .forEach(located -> chunks.put(located.chunk(), located));
    for (InlineChunk inline : reply.getInlineChunksList()) {
      InlineBlocks blocks = new InlineBlocks(inline.getCiphertext());
      chunks.computeIfPresent(id(inline.getChunk()), (id, located) -> located.with(blocks));
    }
    for (ErasureCodedChunkInfo coded : reply.getErasureCodedChunksList()) {
      chunks.computeIfPresent(
          id(coded.getChunk()), (id, it) -> it.with(shardLocations(coded, chunks)));
    }
    return chunks;
  }

  private static ShardLocations shardLocations(
      ErasureCodedChunkInfo coded, Map<ChunkId, LocatedChunk> chunks) {
    ErasureScheme scheme = new ErasureScheme(coded.getDataShards(), coded.getParityShards());
    ChunkId first = id(coded.getFirstShard());
    List<LocatedChunk> shards = new ArrayList<>(scheme.shards());
    for (int i = 0; i < scheme.shards(); i++) {
      ChunkId id = new ChunkId(first.high(), first.low() + i);
      shards.add(chunks.getOrDefault(id, LocatedChunk.unavailable(id)));
    }
    return new ShardLocations(scheme, shards);
  }

  private static ChunkId id(io.skerry.proto.rpc.ChunkId chunk) {
    return new ChunkId(chunk.getHigh(), chunk.getLow());
  }

  /// Returns a copy with renewed grants for the chunks that still exist.
  public ExtentPage with(LeaseChunksReply reply) {
    Map<ChunkId, LocatedChunk> fresh = new HashMap<>();
    LocatedChunk.of(reply.getGrantsList(), reply.getNodesList())
        .forEach(located -> fresh.put(located.chunk(), located));
    NavigableMap<Long, LocatedExtent> renewed = new TreeMap<>();
    extents.forEach((offset, extent) -> renewed.put(offset, extent.withGrants(fresh)));
    return new ExtentPage(
        from, to, renewed, SuspendAwareClock.nanos(), chunks, reply.getChunksProof(), layout);
  }

  /// Returns a copy whose grants are marked as expired.
  ExtentPage expired() {
    long longAgo = SuspendAwareClock.nanos() - TimeUnit.DAYS.toNanos(1);
    return new ExtentPage(from, to, extents, longAgo, chunks, proof, layout);
  }

  private static boolean isValid(Extent extent, OpenFileReply reply) {
    return reply.getBlockBytes() > 0
        && extent.getOffset() >= 0
        && extent.getLength() > 0
        && extent.getChunkOffset() >= 0
        && (long) extent.getChunkOffset() + extent.getLength() <= extent.getChunkLength();
  }

  /// Returns whether the position is within this page.
  public boolean contains(long position) {
    return from <= position && position < to;
  }

  /// Returns whether the position can be read without renewing the page. Holes and inline data need
  /// no grant.
  public boolean canRead(long position) {
    if (!contains(position)) {
      return false;
    }
    boolean stored =
        extentAt(position).filter(extent -> extent.located().inline().isEmpty()).isPresent();
    return stored ? isGrantValid(grantedAtNanos) : LocatedChunk.isUsable(grantedAtNanos);
  }

  /// Returns whether this page has newer grants for a range than the range itself.
  public boolean hasNewerGrants(FileRange range) {
    long used = range.dataExtent().located().grantedAtNanos();
    return canRead(range.position())
        && extentAt(range.position())
            .filter(extent -> extent.located().grantedAtNanos() - used > 0)
            .isPresent();
  }

  /// Returns whether a read may still start with grants received at this time.
  public static boolean isGrantValid(long grantedAtNanos) {
    return SuspendAwareClock.nanos() - grantedAtNanos < READABLE_NANOS;
  }

  /// Returns the extent at a position; empty in a hole.
  Optional<LocatedExtent> extentAt(long position) {
    Map.Entry<Long, LocatedExtent> floor = extents.floorEntry(position);
    return Optional.ofNullable(floor)
        .map(Map.Entry::getValue)
        .filter(extent -> position < extent.offset() + extent.length());
  }

  /// Returns the end of the hole at a position.
  long holeEnd(long position) {
    Long next = extents.higherKey(position);
    return next == null ? to : next;
  }

  /// Returns the location of the bytes from `position` to the next extent or shard boundary, or to
  /// `end` if that is sooner.
  public ContentLocation location(long position, long end) {
    Optional<LocatedExtent> extent = extentAt(position);
    long to = extent.isPresent() ? locationEnd(extent.get(), position) : holeEnd(position);
    List<StorageNode> nodes = extent.isPresent() ? storageNodes(extent.get(), position) : List.of();
    return new ContentLocation(position, Math.min(to, end) - position, nodes, extent.isEmpty());
  }

  /// Returns the run from `position` to the next extent boundary, or to `end` if that is sooner.
  public DataRun run(long position, long end) {
    return extentAt(position)
        .map(extent ->
            new DataRun(
                Math.min(end, extent.offset() + extent.length()) - position,
                Optional.of(extent.located().chunk()),
                extent.salt(),
                extent.chunkOffset() + (int) (position - extent.offset()),
                extent.chunkLength()))
        .orElseGet(() ->
            new DataRun(
                Math.min(end, holeEnd(position)) - position,
                Optional.empty(),
                ChunkSalt.NONE,
                0,
                0));
  }

  private static long locationEnd(LocatedExtent extent, long position) {
    return Math.min(extent.offset() + extent.length(), FileRange.shardEnd(extent, position));
  }

  private static List<StorageNode> storageNodes(LocatedExtent extent, long position) {
    return new FileRange(position, 1, Optional.of(extent))
        .request().members().stream()
            .filter(member -> !member.isProxy())
            .map(member -> new StorageNode(member.name(), member.address(), member.site()))
            .toList();
  }
}
