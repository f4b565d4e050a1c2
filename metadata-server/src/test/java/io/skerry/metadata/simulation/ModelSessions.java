package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.KEY_DESTROYED;
import static io.skerry.proto.types.ErrorCode.NOT_ALLOCATED;
import static io.skerry.proto.types.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.skerry.proto.types.ErrorCode.NOT_INLINE;
import static io.skerry.proto.types.ErrorCode.QUOTA_EXCEEDED;
import static io.skerry.proto.types.ErrorCode.STALE_EPOCH;

import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What sessions hold: chunks, keys of files to come, rights to write.
final class ModelSessions {
  /// A storage node that has left all placement groups.
  static final int FORMER_NODE = 5;

  private final Map<Long, Set<Long>> chunks = new TreeMap<>();
  private final Map<Long, Set<Long>> keys = new TreeMap<>();
  private final Map<Long, List<Long>> writing = new TreeMap<>();

  /// Size up to which the group keeps files itself.
  int inlineBytes;

  /// Whether the namespace has all the inodes that its quota allows.
  boolean full;

  /// File keys up to this number were lost with the key of the namespace.
  long keysLost;

  void checkRoom() {
    ModelRules.check(!full, QUOTA_EXCEEDED);
  }

  void end(long session) {
    chunks.remove(session);
    keys.remove(session);
    writing.remove(session);
  }

  void allocate(long session, List<ChunkId> given) {
    Set<Long> own = chunks.computeIfAbsent(session, s -> new TreeSet<>());
    given.forEach(chunk -> own.add(chunk.low()));
  }

  /// Keys and chunks for files that will be made with their content.
  void prepare(long session, Outcome.Done given) {
    keys.computeIfAbsent(session, s -> new TreeSet<>()).addAll(given.ids());
    allocate(session, given.chunks());
  }

  /// Numbers of chunks that the session may still commit.
  Set<Long> chunks(long session) {
    return chunks.getOrDefault(session, Set.of());
  }

  Set<Long> keys(long session) {
    return keys.getOrDefault(session, Set.of());
  }

  void checkKey(long session, long key) {
    ModelRules.check(keys(session).contains(key), NOT_ALLOCATED);
  }

  void takeKey(long session, long key) {
    keys(session).remove(key);
  }

  /// @param key that has sealed them
  /// @param before bytes that the file has and keeps
  /// @param base what the chunks' offsets count from
  void checkChunks(long session, long key, List<NewChunk> written, long before, long base) {
    ModelRules.check(written.isEmpty() || key > keysLost, KEY_DESTROYED);
    long end =
        written.stream()
            .flatMapToInt(c -> Arrays.stream(ModelNode.places(c)))
            .mapToLong(last -> base + last + 1)
            .max()
            .orElse(0);
    for (NewChunk chunk : written) {
      ModelRules.check(chunks(session).contains(chunk.chunk().low()), NOT_ALLOCATED);
      if (chunk.inline().isPresent()) {
        ModelRules.check(Math.max(before, end) <= inlineBytes, NOT_INLINE);
        continue;
      }
      long replicas = chunk.receipts().stream().filter(r -> r.node() != FORMER_NODE).count();
      boolean left = replicas < chunk.receipts().size();
      ModelRules.check(replicas >= 2, left ? STALE_EPOCH : NOT_ENOUGH_REPLICAS);
    }
  }

  void takeChunk(long session, long chunk) {
    chunks(session).remove(chunk);
  }

  /// The session has opened a file of somebody else's for writing.
  void hold(long session, long inode) {
    writing.computeIfAbsent(session, s -> new ArrayList<>()).add(inode);
  }

  void close(CloseForWrite c) {
    List<Long> opens = writing.getOrDefault(c.session(), new ArrayList<>());
    c.inodes().forEach(inode -> opens.remove(Long.valueOf(inode.value())));
  }

  void release(ReleaseAllocations c) {
    c.chunks()
        .forEach(chunk -> chunks.getOrDefault(c.session(), new TreeSet<>()).remove(chunk.low()));
    c.keys().forEach(keys.getOrDefault(c.session(), new TreeSet<>())::remove);
  }

  boolean holds(long session, long inode) {
    return writing.getOrDefault(session, List.of()).contains(inode);
  }
}
