package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Chunks allocated ahead for one writer, in batches that grow while the file does.
public final class ChunkPreallocator {
  private static final int MAX_BATCH = 8;

  private final DataContext context;
  private final RemotePath path;
  private final Deque<LocatedChunk> ready = new ArrayDeque<>();

  /// Those that were taken and are in no commit yet.
  private final Map<ChunkId, LocatedChunk> taken = new HashMap<>();

  private final UncommittedUploads uploads;
  private final int minReplicas;
  private int nextBatch = 1;

  /// The session of what is stored and not yet committed; 0: nothing is.
  private long storedIn;

  public ChunkPreallocator(DataContext context, RemotePath path, WriteHandle handle) {
    this.context = context;
    this.path = path;
    this.minReplicas = handle.minReplicas();
    this.uploads = new UncommittedUploads(context.calls().writers(), path.namespace());
    ready.addAll(handle.chunks());
  }

  /// What has become of those that were taken.
  UncommittedUploads uploads() {
    return uploads;
  }

  /// A chunk whose grant is fresh and whose members seem well.
  ///
  /// @param failed nodes on which the last attempt at this chunk failed
  LocatedChunk take(Set<Integer> failed) throws SkerryException {
    Set<Integer> avoid = new TreeSet<>(failed);
    avoid.addAll(context.nodes().suspects());
    if (!skipTo(next -> wellMembers(next, avoid) >= minReplicas)) {
      allocate(avoid);
    }
    return takeNext();
  }

  /// A chunk for what the metadata service keeps itself: where else it could go does not matter.
  LocatedChunk takeInline() throws SkerryException {
    if (!skipTo(next -> true)) {
      allocated(context.calls().allocate(path, nextBatch, Set.of(), /* small= */ true));
    }
    return takeNext();
  }

  /// @return whether one is left
  private boolean skipTo(Predicate<LocatedChunk> wanted) {
    for (LocatedChunk next = ready.peek(); next != null; next = ready.peek()) {
      if (!usable(next)) {
        nextBatch = 1; // the file grows too slowly for more
      } else if (wanted.test(next)) {
        return true;
      }
      context.leftovers().add(path.namespace(), ready.remove());
    }
    return false;
  }

  private LocatedChunk takeNext() {
    LocatedChunk next = ready.remove();
    taken.put(next.chunk(), next);
    return next;
  }

  /// Storage nodes have confirmed one.
  ///
  /// @throws SkerryException NOT_ALLOCATED if earlier ones have gone with their session. The commit
  ///   would say so, too, but perhaps days later
  void stored(LocatedChunk chunk) throws SkerryException {
    if (storedIn != 0 && storedIn != chunk.session()) {
      String reason =
          ": what was written since the last commit has gone with its session; write it again";
      throw new SkerryException(ErrorCode.NOT_ALLOCATED, path.toString(), path + reason);
    }
    storedIn = chunk.session();
  }

  void committed(List<NewChunk> chunks) {
    chunks.forEach(
        it -> taken.remove(new ChunkId(it.getChunk().getHigh(), it.getChunk().getLow())));
  }

  /// All that were taken are committed, or never will be.
  void clear() {
    taken.values().forEach(chunk -> context.leftovers().add(path.namespace(), chunk));
    taken.clear();
    uploads.clear();
    storedIn = 0;
  }

  /// Gives back what no storage node has heard of; nothing is taken any more.
  void end() {
    context.calls().keep(path, ready);
    ready.clear();
  }

  /// Chunks of a session that has ended can be written, and not committed. Those of a task are of
  /// the worker's session, which is looked after elsewhere.
  private boolean usable(LocatedChunk chunk) {
    return chunk.usable() && (chunk.session() == 0 || context.calls().lives(path, chunk));
  }

  private static long wellMembers(LocatedChunk chunk, Set<Integer> avoid) {
    return chunk.members().stream().filter(member -> !avoid.contains(member.node())).count();
  }

  private void allocate(Set<Integer> avoid) throws SkerryException {
    List<LocatedChunk> chunks;
    try {
      chunks = context.calls().allocate(path, nextBatch, avoid, /* small= */ false);
    } catch (SkerryException e) {
      if (avoid.isEmpty() || e.errorCode() != ErrorCode.NO_SPACE) {
        throw e;
      }
      chunks = context.calls().allocate(path, nextBatch, Set.of(), /* small= */ false);
    }
    allocated(chunks);
  }

  private void allocated(List<LocatedChunk> chunks) throws SkerryException {
    ready.addAll(chunks);
    if (ready.isEmpty()) {
      throw new SkerryException(
          ErrorCode.INTERNAL, path.toString(), path + ": the server allocated no chunk");
    }
    nextBatch = Math.min(MAX_BATCH, nextBatch * 2);
  }
}
