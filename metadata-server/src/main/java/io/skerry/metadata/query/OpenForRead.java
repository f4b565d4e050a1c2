package io.skerry.metadata.query;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.extent.ExtentSearch;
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

/// Everything that reading a stretch of a file takes.
///
/// @param held whether the caller has come to the file before and named it by its number: the way
///   there is not walked again, but the file must still let the caller read
/// @param fromOffset extents that end at or before it are left out
/// @param maxExtents at most {@link #EXTENTS_MAX}
/// @param expectedVersion not 0: refuse with VERSION_CONFLICT when the content has changed
public record OpenForRead(
    Caller caller,
    FileTarget target,
    boolean held,
    long fromOffset,
    int maxExtents,
    long expectedVersion) {
  public static final int MAX_EXTENTS = 4096;

  /// Contents that one answer brings along; of a file joined from many small ones the rest follows.
  static final int MAX_INLINE_BYTES = 1 << 20;

  /// Chunks, fragments counted, of one answer; a client may say of as many that it reads them.
  private static final int MAX_CHUNKS = MAX_EXTENTS - ErasureScheme.MAX_SHARDS;

  public OpenForRead {
    if (held && !target.names().isEmpty()) {
      throw new IllegalArgumentException("held by a number that leads on: " + target);
    }
  }

  /// One that finds its way.
  public OpenForRead(
      Caller caller, FileTarget target, long fromOffset, int maxExtents, long expectedVersion) {
    this(caller, target, /* held= */ false, fromOffset, maxExtents, expectedVersion);
  }

  /// A stretch of a file and what opens it.
  ///
  /// @param chunks those that the extents lie in, one row each, and their fragments
  /// @param keys those that the chunks were sealed under
  /// @param inline bytes of those chunks that this group keeps itself
  /// @param placementGroups of the others, as this group has adopted them
  /// @param moreExtents whether extents follow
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

  /// A number that changes when a file's content may have come to lie elsewhere though its version
  /// stays. A chunk that is cut into fragments does not know its files, so that counts for all
  /// files of the namespace.
  public static long layout(StateReader state, Inode file) {
    RowKey<Counter> coded = Counter.key(Counter.Kind.CODED_BYTES, file.namespace());
    return file.extras().layout() + (state.get(coded).map(Counter::last).orElse(0L) << 16);
  }

  public Content answer(StateReader state) throws RejectedException {
    Inode file = FileTypeChecks.requireRegular(file(state));
    Permissions.require(state, caller, file, Permissions.READ);
    if (expectedVersion != 0 && !file.keeps(expectedVersion)) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    int wanted = Math.max(1, Math.min(maxExtents, MAX_EXTENTS));
    List<Extent> extents = extents(state, file, wanted + 1);
    boolean more = extents.size() > wanted;
    return content(state, file, more ? extents.subList(0, wanted) : extents, more);
  }

  private Inode file(StateReader state) throws RejectedException {
    if (held) {
      return state
          .get(Inode.key(target.namespace(), target.base()))
          .filter(Inode::usable)
          .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    }
    return new PathWalk(state, caller).resolveToReadOn(target);
  }

  private List<Extent> extents(StateReader state, Inode file, int wanted) {
    List<Extent> extents = new ArrayList<>();
    ExtentSearch search = new ExtentSearch(state, file, fromOffset, /* seam= */ 0);
    while (extents.size() < wanted && !search.ended()) {
      extents.addAll(search.next(wanted - extents.size()));
    }
    return extents;
  }

  private static Content content(
      StateReader state, Inode file, List<Extent> extents, boolean more) {
    SortedMap<ChunkId, Chunk> chunks = new TreeMap<>();
    SortedMap<Long, FileKey> keys = new TreeMap<>();
    SortedMap<ChunkId, InlineBytes> inline = new TreeMap<>();
    SortedMap<Integer, PlacementGroup> groups = new TreeMap<>();
    int taken = 0;
    int inlineBytes = 0;
    while (taken < extents.size() && inlineBytes < MAX_INLINE_BYTES && chunks.size() < MAX_CHUNKS) {
      Chunk chunk = toRead(state, extents.get(taken).chunk());
      chunks.put(chunk.id(), chunk);
      if (!keys.containsKey(chunk.fileKey())) {
        RowKey<FileKey> key = FileKey.key(file.namespace(), chunk.fileKey());
        keys.put(chunk.fileKey(), state.get(key).orElseThrow());
      }
      if (chunk.inline()) {
        InlineBytes bytes = state.get(InlineBytes.key(chunk.id())).orElseThrow();
        inlineBytes += inline.put(chunk.id(), bytes) == null ? bytes.encrypted().length : 0;
      }
      List<Chunk> placed =
          chunk.placeless() ? ErasureCodedChunks.shards(state, chunk) : List.of(chunk);
      for (Chunk one : placed) {
        chunks.put(one.id(), one);
        if (!groups.containsKey(one.pg())) {
          groups.put(one.pg(), state.get(PlacementGroup.key(one.pg())).orElseThrow());
        }
      }
      taken++;
    }
    return new Content(
        file,
        state.get(Namespace.key(file.namespace())).orElseThrow(),
        List.copyOf(extents.subList(0, taken)),
        List.copyOf(chunks.values()),
        List.copyOf(keys.values()),
        List.copyOf(inline.values()),
        List.copyOf(groups.values()),
        more || taken < extents.size(),
        layout(state, file));
  }

  /// Copies beside fragments are for backups, and go without a word to readers: they are read only
  /// while a fragment is missing, which keeps them.
  static Chunk toRead(StateReader state, ChunkId id) {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    return !chunk.placeless() && ErasureCodedChunks.betterThanReplicas(state, chunk)
        ? chunk.withShards(chunk.coded().orElseThrow(), /* copies= */ false)
        : chunk;
  }
}
