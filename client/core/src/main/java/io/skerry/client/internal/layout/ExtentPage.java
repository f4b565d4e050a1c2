package io.skerry.client.internal.layout;

import com.google.protobuf.ByteString;
import io.skerry.client.ContentLocation;
import io.skerry.client.ContentLocation.Holder;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.rpc.CodedChunk;
import io.skerry.proto.rpc.Extent;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.HoldChunksReply;
import io.skerry.proto.rpc.InlineChunk;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ChunkId;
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
    NavigableMap<Long, PlacedExtent> extents,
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
  public record PlacedExtent(
      long offset,
      int length,
      int chunkOffset,
      int chunkLength,
      LocatedChunk placed,
      ContentKey key,
      int blockBytes) {
    private PlacedExtent in(Map<ChunkId, LocatedChunk> fresh) {
      return new PlacedExtent(
          offset, length, chunkOffset, chunkLength, placed.renewed(fresh), key, blockBytes);
    }
  }

  /// @param from the requested offset
  public static ExtentPage of(RemotePath path, OpenFileReply reply, long from)
      throws SkerryException {
    Map<ChunkId, LocatedChunk> chunks = new HashMap<>();
    LocatedChunk.of(reply.getGrantsList(), reply.getNodesList())
        .forEach(placed -> chunks.put(placed.chunk(), placed));
    for (InlineChunk inline : reply.getInlineList()) {
      InlineBlocks blocks = new InlineBlocks(inline.getSealed());
      chunks.computeIfPresent(id(inline.getChunk()), (id, placed) -> placed.with(blocks));
    }
    for (CodedChunk coded : reply.getCodedList()) {
      chunks.computeIfPresent(id(coded.getChunk()), (id, it) -> it.with(places(coded, chunks)));
    }
    Map<Long, ContentKey> keys = new HashMap<>();
    for (FileKey key : reply.getKeysList()) {
      keys.put(key.getId(), new ContentKey(key.getKey()));
    }
    NavigableMap<Long, PlacedExtent> extents = new TreeMap<>();
    long end = from;
    for (Extent extent : reply.getExtentsList()) {
      ChunkId chunk = id(extent.getChunk());
      LocatedChunk placed = chunks.get(chunk);
      ContentKey key = keys.get(extent.getKey());
      if (placed == null || key == null || !plausible(extent, reply)) {
        throw new SkerryException(
            ErrorCode.INTERNAL,
            path.toString(),
            path + ": the server returned an invalid extent for chunk " + chunk);
      }
      extents.put(
          extent.getOffset(),
          new PlacedExtent(
              extent.getOffset(),
              extent.getLength(),
              extent.getChunkOffset(),
              extent.getChunkLength(),
              placed,
              key,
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
        reply.getLayout());
  }

  private static ShardLocations places(CodedChunk coded, Map<ChunkId, LocatedChunk> chunks) {
    ErasureScheme coding = new ErasureScheme(coded.getData(), coded.getParity());
    ChunkId first = id(coded.getFirst());
    List<LocatedChunk> shards = new ArrayList<>(coding.shards());
    for (int i = 0; i < coding.shards(); i++) {
      ChunkId id = new ChunkId(first.high(), first.low() + i);
      shards.add(chunks.getOrDefault(id, LocatedChunk.nowhere(id)));
    }
    return new ShardLocations(coding, shards);
  }

  private static ChunkId id(io.skerry.proto.rpc.ChunkId chunk) {
    return new ChunkId(chunk.getHigh(), chunk.getLow());
  }

  /// Returns a copy with renewed grants for the chunks that still exist.
  public ExtentPage with(HoldChunksReply reply) {
    Map<ChunkId, LocatedChunk> fresh = new HashMap<>();
    LocatedChunk.of(reply.getGrantsList(), reply.getNodesList())
        .forEach(placed -> fresh.put(placed.chunk(), placed));
    NavigableMap<Long, PlacedExtent> renewed = new TreeMap<>();
    extents.forEach((offset, extent) -> renewed.put(offset, extent.in(fresh)));
    return new ExtentPage(from, to, renewed, SuspendAwareClock.nanos(), chunks, proof, layout);
  }

  /// Returns a copy whose grants are marked as expired.
  ExtentPage expired() {
    long longAgo = SuspendAwareClock.nanos() - TimeUnit.DAYS.toNanos(1);
    return new ExtentPage(from, to, extents, longAgo, chunks, proof, layout);
  }

  private static boolean plausible(Extent extent, OpenFileReply reply) {
    return reply.getBlockBytes() > 0
        && extent.getOffset() >= 0
        && extent.getLength() > 0
        && extent.getChunkOffset() >= 0
        && (long) extent.getChunkOffset() + extent.getLength() <= extent.getChunkLength();
  }

  /// Returns whether the position is within this page.
  public boolean reaches(long position) {
    return from <= position && position < to;
  }

  /// Returns whether the position can be read without renewing the page. Holes and inline data need
  /// no grant.
  public boolean covers(long position) {
    if (!reaches(position)) {
      return false;
    }
    boolean stored = at(position).filter(run -> run.placed().inline().isEmpty()).isPresent();
    return stored ? readable(grantedAtNanos) : LocatedChunk.usable(grantedAtNanos);
  }

  /// Returns whether this page has newer grants for a range than the range itself.
  public boolean newerThan(FileRange range) {
    long used = range.run().placed().grantedAtNanos();
    return covers(range.position())
        && at(range.position()).filter(run -> run.placed().grantedAtNanos() - used > 0).isPresent();
  }

  /// Returns whether a read may still start with grants received at this time.
  public static boolean readable(long grantedAtNanos) {
    return SuspendAwareClock.nanos() - grantedAtNanos < READABLE_NANOS;
  }

  /// Returns the extent at a position; empty in a hole.
  Optional<PlacedExtent> at(long position) {
    Map.Entry<Long, PlacedExtent> floor = extents.floorEntry(position);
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
    Optional<PlacedExtent> extent = at(position);
    long to = extent.isPresent() ? placeEnd(extent.get(), position) : holeEnd(position);
    List<Holder> nodes = extent.isPresent() ? holders(extent.get(), position) : List.of();
    return new ContentLocation(position, Math.min(to, end) - position, nodes, extent.isEmpty());
  }

  private static long placeEnd(PlacedExtent extent, long at) {
    return Math.min(extent.offset() + extent.length(), FileRange.shardEnd(extent, at));
  }

  private static List<Holder> holders(PlacedExtent extent, long at) {
    return new FileRange(at, 1, Optional.of(extent))
        .request().members().stream()
            .map(member -> new Holder(member.name(), member.address(), member.site()))
            .toList();
  }
}
