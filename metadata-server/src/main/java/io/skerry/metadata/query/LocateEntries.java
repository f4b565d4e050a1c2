package io.skerry.metadata.query;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists one page of a directory together with the chunks that store each file (ADR 0031).
///
/// @param maxExtents the page ends with the file that reaches this total; no layout is returned for
///   a file that exceeds it alone
public record LocateEntries(ListDirectory listing, int maxExtents) {
  /// A contiguous range of a file.
  ///
  /// @param chunk the chunk or shard that stores it; empty for a hole
  public record Run(long length, Optional<Chunk> chunk) {}

  /// @param layouts for each entry, runs that cover the whole file; no runs if the caller may not
  ///   read it
  public record Located(ListDirectory.Page page, List<Optional<List<Run>>> layouts) {}

  public Located execute(StateReader live) throws RejectedException {
    StateReader state = HistoryView.of(live);
    Inode directory = listing.directory(state);
    ListDirectory.Page page = listing.page(state, directory);
    int blockBytes =
        state.get(Namespace.key(directory.namespace())).orElseThrow().policy().blockBytes();
    List<Optional<List<Run>>> layouts = new ArrayList<>();
    HistoryPermissions permissions = new HistoryPermissions(state, listing.caller());
    int extentsRead = 0;
    while (layouts.size() < page.entries().size() && extentsRead < maxExtents) {
      Inode file = page.entries().get(layouts.size()).inode();
      if (file.type() != FileType.REGULAR
          || file.size() == 0
          || !permissions.isAllowed(file, Permissions.READ)) {
        layouts.add(Optional.of(List.of()));
        continue;
      }
      List<Extent> extents = state.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1);
      extentsRead += extents.size();
      layouts.add(
          extents.size() > maxExtents
              ? Optional.empty()
              : Optional.of(runs(state, extents, file.size(), blockBytes)));
    }
    boolean more = page.more() || layouts.size() < page.entries().size();
    return new Located(
        new ListDirectory.Page(page.entries().subList(0, layouts.size()), more), layouts);
  }

  private static List<Run> runs(
      StateReader state, List<Extent> extents, long size, int blockBytes) {
    List<Run> runs = new ArrayList<>();
    long offset = 0;
    for (Extent extent : extents) {
      long begin = Math.min(extent.offset(), size);
      add(runs, begin - offset, Optional.empty());
      offset = Math.min(extent.end(), size);
      Chunk chunk = OpenForRead.chunkForReading(state, extent.chunk());
      if (!chunk.hasReplicas() && chunk.shardSet().isPresent()) {
        runs.addAll(inShards(state, chunk, extent.chunkOffset(), offset - begin, blockBytes));
      } else {
        add(runs, offset - begin, Optional.of(chunk));
      }
    }
    add(runs, size - offset, Optional.empty());
    return runs;
  }

  private static List<Run> inShards(
      StateReader state, Chunk chunk, long from, long length, int blockBytes) {
    Chunk.ShardSet shardSet = chunk.shardSet().orElseThrow();
    int blocks = BlockLayout.blocks(chunk.length(), blockBytes);
    List<Run> runs = new ArrayList<>();
    for (Chunk shard : ErasureCodedChunks.shards(state, chunk)) {
      int number = shardSet.indexOf(shard.id());
      if (number < shardSet.scheme().data()) {
        long begin = (long) shardSet.scheme().firstBlock(blocks, number) * blockBytes;
        long end = (long) shardSet.scheme().firstBlock(blocks, number + 1) * blockBytes;
        add(runs, Math.min(end, from + length) - Math.max(begin, from), Optional.of(shard));
      }
    }
    return runs;
  }

  private static void add(List<Run> runs, long length, Optional<Chunk> chunk) {
    if (length > 0) {
      runs.add(new Run(length, chunk));
    }
  }
}
