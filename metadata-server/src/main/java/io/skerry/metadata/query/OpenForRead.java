package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.extent.ExtentSearch;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the metadata needed to read a range of a file.
///
/// @param alreadyOpen whether the caller opened the file earlier and now addresses it by ID; the
///   path is not checked again, but read permission on the file is
/// @param fromOffset extents that end at or before this offset are omitted
/// @param maxExtents capped at {@link #MAX_EXTENTS}
/// @param expectedVersion if not 0, fail with VERSION_CONFLICT if that version's data has changed
public record OpenForRead(
    Caller caller,
    FileTarget target,
    boolean alreadyOpen,
    long fromOffset,
    int maxExtents,
    long expectedVersion) {
  public static final int MAX_EXTENTS = 4096;

  /// Limit on inline data per response. A file concatenated from many inline files takes several
  /// pages.
  static final int MAX_INLINE_BYTES = 1 << 20;

  /// Limit on chunks and shards per response. A client may lease the same number for reading.
  private static final int MAX_CHUNKS = MAX_EXTENTS - ErasureScheme.MAX_SHARDS;

  public OpenForRead {
    if (alreadyOpen && !target.names().isEmpty()) {
      throw new IllegalArgumentException(
          "an open file must be addressed by inode ID without a path: " + target);
    }
  }

  /// Creates a query that resolves and checks the path.
  public OpenForRead(
      Caller caller, FileTarget target, long fromOffset, int maxExtents, long expectedVersion) {
    this(caller, target, /* alreadyOpen= */ false, fromOffset, maxExtents, expectedVersion);
  }

  /// The extents of a file range and the rows needed to read them.
  ///
  /// @param chunks the distinct chunks that the extents reference, and their shards
  /// @param keys the keys that encrypt those chunks
  /// @param inline the data of inline chunks
  /// @param placementGroups placement groups of the other chunks, as last imported by this metadata
  ///   group
  /// @param moreExtents whether further extents follow
  public record Content(
      Inode inode,
      Namespace namespace,
      List<Extent> extents,
      List<Chunk> chunks,
      List<FileKey> keys,
      List<InlineBytes> inline,
      List<PlacementGroup> placementGroups,
      boolean moreExtents,
      long layout) {}

  /// Returns a value that changes whenever a file's data may have moved without a version change.
  /// Chunks have no back references to files, so erasure coding and tiering change it for every
  /// file in the namespace.
  public static long layout(StateReader state, Inode file) {
    long coded = state.counter(Counter.Kind.ERASURE_CODED_BYTES, file.namespace());
    long relocations = state.counter(Counter.Kind.RELOCATIONS, file.namespace());
    return file.extras().layout() + (coded << 16) + (relocations << 40);
  }

  /// Supplies the data of inline chunks.
  @FunctionalInterface
  public interface InlineSource {
    InlineBytes read(StateReader state, Chunk chunk);
  }

  /// Runs the query with the inline data of `live`, which is not verified.
  public Content execute(StateReader live) throws RejectedException {
    return execute(live, (state, chunk) -> state.get(InlineBytes.key(chunk.id())).orElseThrow());
  }

  public Content execute(StateReader live, InlineSource source) throws RejectedException {
    StateReader state = HistoryView.of(live);
    Inode file = FileTypeChecks.requireRegular(file(state));
    Permissions.require(state, caller, file, Permissions.READ);
    if (expectedVersion != 0 && !file.extendsVersion(expectedVersion)) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    int limit = Math.clamp(maxExtents, 1, MAX_EXTENTS);
    List<Extent> extents = extents(state, file, limit + 1);
    boolean more = extents.size() > limit;
    return content(state, file, more ? extents.subList(0, limit) : extents, more, source);
  }

  private Inode file(StateReader state) throws RejectedException {
    if (alreadyOpen) {
      return state.requireAccessible(target.namespace(), target.base());
    }
    return new PathWalk(state, caller).resolveToContinueReading(target);
  }

  private List<Extent> extents(StateReader state, Inode file, int limit) {
    List<Extent> extents = new ArrayList<>();
    ExtentSearch search = new ExtentSearch(state, file, fromOffset, /* boundary= */ 0);
    while (extents.size() < limit && !search.isExhausted()) {
      extents.addAll(search.next(limit - extents.size()));
    }
    return extents;
  }

  private static Content content(
      StateReader state, Inode file, List<Extent> extents, boolean more, InlineSource source) {
    SortedMap<ChunkId, Chunk> chunks = new TreeMap<>();
    SortedMap<Long, FileKey> keys = new TreeMap<>();
    SortedMap<ChunkId, InlineBytes> inline = new TreeMap<>();
    SortedMap<Integer, PlacementGroup> groups = new TreeMap<>();
    int included = 0;
    int inlineBytes = 0;
    while (included < extents.size()
        && inlineBytes < MAX_INLINE_BYTES
        && chunks.size() < MAX_CHUNKS) {
      Chunk chunk = chunkForReading(state, extents.get(included).chunk());
      chunks.put(chunk.id(), chunk);
      if (!keys.containsKey(chunk.fileKey())) {
        RowKey<FileKey> key = FileKey.key(file.namespace(), chunk.fileKey());
        keys.put(chunk.fileKey(), state.get(key).orElseThrow());
      }
      if (chunk.isInline()) {
        InlineBytes bytes = source.read(state, chunk);
        inlineBytes += inline.put(chunk.id(), bytes) == null ? bytes.encrypted().length : 0;
      }
      List<Chunk> storedChunks =
          chunk.hasReplicas() ? List.of(chunk) : ErasureCodedChunks.shards(state, chunk);
      for (Chunk stored : storedChunks) {
        chunks.put(stored.id(), stored);
        if (!groups.containsKey(stored.pg())) {
          groups.put(stored.pg(), state.get(PlacementGroup.key(stored.pg())).orElseThrow());
        }
      }
      included++;
    }
    return new Content(
        file,
        state.get(Namespace.key(file.namespace())).orElseThrow(),
        List.copyOf(extents.subList(0, included)),
        List.copyOf(chunks.values()),
        List.copyOf(keys.values()),
        List.copyOf(inline.values()),
        List.copyOf(groups.values()),
        more || included < extents.size(),
        layout(state, file));
  }

  /// Returns a chunk as readers should see it. The replicas of an erasure-coded chunk are retained
  /// for backups and deleted without notice, so they are exposed only while a missing shard
  /// prevents their deletion. Shards are hidden while too few are available and a store has a copy.
  static Chunk chunkForReading(StateReader state, ChunkId id) {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    if (chunk.location() == Chunk.Location.SHARDS && StoredCopies.shouldReadCopy(state, chunk)) {
      return chunk.asExternal();
    }
    return chunk.hasReplicas() && ErasureCodedChunks.shouldReadShards(state, chunk)
        ? chunk.withShards(chunk.shardSet().orElseThrow(), /* keepReplicas= */ false)
        : chunk;
  }
}
