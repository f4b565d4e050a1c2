package io.skerry.client.data;

import io.skerry.client.SkerryException;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Chunks allocated ahead for one writer, in batches that grow while the file does.
final class ChunkSupply {
  private static final int BATCH_MAX = 8;

  private final DataContext context;
  private final RemotePath path;
  private final Deque<PlacedChunk> ready = new ArrayDeque<>();
  private final Uploads uploads;
  private final int minCopies;
  private int nextBatch = 1;

  ChunkSupply(DataContext context, RemotePath path, WriteHandle handle) {
    this.context = context;
    this.path = path;
    this.minCopies = handle.minCopies();
    this.uploads = new Uploads(context.calls().writers(), path.namespace());
    ready.addAll(handle.chunks());
  }

  /// What has become of those that were taken.
  Uploads uploads() {
    return uploads;
  }

  /// A chunk whose grant is fresh and whose members seem well.
  ///
  /// @param failed nodes on which the last attempt at this chunk failed
  PlacedChunk take(Set<Integer> failed) throws SkerryException {
    Set<Integer> avoid = new TreeSet<>(failed);
    avoid.addAll(context.nodes().suspects());
    while (!ready.isEmpty()) {
      PlacedChunk next = ready.remove();
      if (usable(next) && wellMembers(next, avoid) >= minCopies) {
        return next;
      }
    }
    allocate(avoid);
    return ready.remove();
  }

  /// A chunk for what the metadata service keeps itself: where else it could go does not matter.
  PlacedChunk takeInline() throws SkerryException {
    ready.removeIf(chunk -> !usable(chunk));
    if (ready.isEmpty()) {
      allocated(context.calls().allocate(path, nextBatch, Set.of(), /* small= */ true));
    }
    return ready.remove();
  }

  /// Gives back what no storage node has heard of; nothing is taken any more.
  void end() {
    context.calls().keep(path, ready);
    ready.clear();
  }

  /// Chunks of a session that has ended can be written, and not committed. Those of a task are of
  /// the worker's session, which is looked after elsewhere.
  private boolean usable(PlacedChunk chunk) {
    return chunk.usable() && (chunk.session() == 0 || context.calls().lives(path, chunk));
  }

  private static long wellMembers(PlacedChunk chunk, Set<Integer> avoid) {
    return chunk.members().stream().filter(member -> !avoid.contains(member.node())).count();
  }

  private void allocate(Set<Integer> avoid) throws SkerryException {
    List<PlacedChunk> chunks;
    try {
      chunks = context.calls().allocate(path, nextBatch, avoid, /* small= */ false);
    } catch (SkerryException e) {
      if (avoid.isEmpty() || !tooChoosy(e.errorCode())) {
        throw e;
      }
      chunks = context.calls().allocate(path, nextBatch, Set.of(), /* small= */ false);
    }
    allocated(chunks);
  }

  private void allocated(List<PlacedChunk> chunks) throws SkerryException {
    ready.addAll(chunks);
    if (ready.isEmpty()) {
      throw new SkerryException(
          ErrorCode.INTERNAL, path.toString(), path + ": the server allocated no chunk");
    }
    nextBatch = Math.min(BATCH_MAX, nextBatch * 2);
  }

  private static boolean tooChoosy(ErrorCode code) {
    return code == ErrorCode.NO_SPACE || code == ErrorCode.NOT_ENOUGH_COPIES;
  }
}
