package io.skerry.metadata.command.compaction;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.ChunkCommitter;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Puts a chunk with the same bytes in the place of just these extents, one behind the other. If
/// anything differs it is refused: whoever writes meanwhile wins. Version, times and size stay, and
/// nobody is told. Only workers may ask for it, since nobody here can compare bytes. Outcome: the
/// inode.
///
/// @param fileKey that sealed the chunk
public record ReplaceExtents(
    long nowNanos,
    Caller caller,
    long session,
    int namespace,
    InodeId inode,
    List<Extent> extents,
    long fileKey,
    NewChunk chunk)
    implements Command {
  public ReplaceExtents {
    extents = List.copyOf(extents);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    if (extents.isEmpty() || extents.size() > CompactionRange.MAX_EXTENTS) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          extents.size() + " extents are not 1 to " + CompactionRange.MAX_EXTENTS);
    }
    Inode file =
        state
            .get(Inode.key(namespace, inode))
            .filter(Inode::usable)
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    long start = extents.get(0).offset();
    long end = extents.get(extents.size() - 1).end();
    List<Extent> now = state.scan(Extent.from(namespace, inode, start), extents.size());
    if (!now.equals(extents) || fileKey != file.fileKey()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    requireSameBytes(start, end);
    new ChunkCommitter(state, session, namespace, fileKey, bornNanos(state))
        .take(chunk, file.size());
    new FileContent(state, file, nowNanos).cut(start, end);
    state.put(new Extent(namespace, inode, start, chunk.chunk(), 0, chunk.length()));
    state.put(file.relaid());
    return Outcome.done(inode.value());
  }

  /// What lay in fragments keeps its age, or a namespace that is recoded would come to lie in
  /// copies all at once.
  private long bornNanos(Overlay state) {
    long youngest = 0;
    for (Extent extent : extents) {
      Chunk former = state.get(Chunk.key(extent.chunk())).orElseThrow();
      if (former.coded().isEmpty()) {
        return nowNanos;
      }
      youngest = Math.max(youngest, former.bornMillis());
    }
    return TimeUnit.MILLISECONDS.toNanos(youngest);
  }

  /// The chunk is as long as the extents, and no hole of the file becomes zeros.
  private void requireSameBytes(long start, long end) throws RejectedException {
    if (!chunk.jumps().isEmpty()) {
      throw new RejectedException(ErrorCode.INVALID_ARGUMENT, "The chunk has jumps");
    }
    long bytes = extents.stream().mapToLong(Extent::length).sum();
    if (bytes != end - start || chunk.offset() != start || chunk.length() != bytes) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "A chunk of "
              + chunk.length()
              + " bytes at "
              + chunk.offset()
              + " is not what "
              + bytes
              + " bytes from "
              + start
              + " to "
              + end
              + " are");
    }
  }
}
