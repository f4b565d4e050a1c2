package io.skerry.metadata.command.compaction;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.ReencryptionQueue;
import io.skerry.metadata.rules.chunk.RewriteRedundancy;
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
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Replaces an exact list of contiguous extents with one chunk that holds the same data. Rejected
/// if they have changed, so concurrent writers win. Leaves version, timestamps and size unchanged
/// and emits no event. Restricted to workers, because the metadata server cannot verify the data.
/// Outcome: the inode ID.
///
/// @param fileKey ID of the key that encrypted the chunk
/// @param shards commits the shards of the chunk; see [RewriteRedundancy] for when it needs them
public record ReplaceExtents(
    long nowNanos,
    Caller caller,
    long session,
    int namespace,
    InodeId inode,
    List<Extent> extents,
    long fileKey,
    NewChunk chunk,
    Optional<CommitErasureCoding> shards)
    implements ClientCommand {
  public ReplaceExtents {
    extents = List.copyOf(extents);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.AUXILIARY_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    if (extents.isEmpty() || extents.size() > CompactionRange.MAX_EXTENTS) {
      throw invalid(
          extents.size()
              + " extents given; the count must be between 1 and "
              + CompactionRange.MAX_EXTENTS);
    }
    Inode file = state.requireAccessible(namespace, inode);
    long start = extents.get(0).offset();
    long end = extents.get(extents.size() - 1).end();
    List<Extent> current = state.scan(Extent.from(namespace, inode, start), extents.size());
    if (!current.equals(extents) || fileKey != file.fileKey()) {
      throw new RejectedException(ErrorCode.VERSION_CONFLICT);
    }
    requireSameRange(start, end);
    new ChunkCommitter(state, session, namespace, fileKey, commitTimeNanos(state))
        .commit(chunk, file.size());
    if (shards.isPresent()) {
      var _ = shards.get().execute(state);
    }
    RewriteRedundancy.of(state, extents).require(state, chunk.chunk());
    new FileContent(state, file, nowNanos).removeRange(start, end);
    state.put(new Extent(namespace, inode, start, chunk.chunk(), 0, chunk.length()));
    state.put(file.withNextLayout());
    ReencryptionQueue.of(state, namespace).ifPresent(queue -> queue.recordRewritten(file, extents));
    return Outcome.done(inode.value());
  }

  /// Erasure-coded data keeps its age, so that it is erasure-coded again promptly. Otherwise a
  /// transcode would leave the whole namespace replicated at once.
  private long commitTimeNanos(Overlay state) {
    long youngest = 0;
    for (Extent extent : extents) {
      Chunk replaced = state.get(Chunk.key(extent.chunk())).orElseThrow();
      if (replaced.shardSet().isEmpty()) {
        return nowNanos;
      }
      youngest = Math.max(youngest, replaced.committedAtMillis());
    }
    return TimeUnit.MILLISECONDS.toNanos(youngest);
  }

  /// Checks that the chunk covers exactly the extents and that there are no holes between them.
  private void requireSameRange(long start, long end) throws RejectedException {
    if (!chunk.mappings().isEmpty()) {
      throw invalid("A compacted chunk must not have extent mappings");
    }
    long bytes = extents.stream().mapToLong(Extent::length).sum();
    if (bytes != end - start || chunk.offset() != start || chunk.length() != bytes) {
      throw invalid(
          "A chunk of "
              + chunk.length()
              + " bytes at "
              + chunk.offset()
              + " does not match the "
              + bytes
              + " bytes from "
              + start
              + " to "
              + end
              + " that it replaces");
    }
  }
}
