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

/// Session state in the reference model: allocated chunks, preallocated file keys and write
/// handles.
final class ModelSessions {
  /// A storage node that has left all placement groups.
  static final int FORMER_NODE = 5;

  private final Map<Long, Set<Long>> chunks = new TreeMap<>();
  private final Map<Long, Set<Long>> keys = new TreeMap<>();
  private final Map<Long, List<Long>> writeHandles = new TreeMap<>();

  /// Maximum size of inline files.
  int inlineBytes;

  /// Whether the inode quota of the namespace is exhausted.
  boolean quotaExhausted;

  /// Highest file key ID that became unrecoverable when the namespace key was erased.
  long lastErasedKey;

  void checkInodeQuota() {
    ModelRules.check(!quotaExhausted, QUOTA_EXCEEDED);
  }

  void end(long session) {
    chunks.remove(session);
    keys.remove(session);
    writeHandles.remove(session);
  }

  void allocate(long session, List<ChunkId> allocated) {
    Set<Long> sessionChunks = chunks.computeIfAbsent(session, s -> new TreeSet<>());
    allocated.forEach(chunk -> sessionChunks.add(chunk.low()));
  }

  /// Records the keys and chunks preallocated for files that will be created with initial data.
  void preallocate(long session, Outcome.Done allocated) {
    keys.computeIfAbsent(session, s -> new TreeSet<>()).addAll(allocated.ids());
    allocate(session, allocated.chunks());
  }

  /// Returns the numbers of the chunks that the session can still commit.
  Set<Long> chunks(long session) {
    return chunks.getOrDefault(session, Set.of());
  }

  Set<Long> keys(long session) {
    return keys.getOrDefault(session, Set.of());
  }

  void checkKey(long session, long key) {
    ModelRules.check(keys(session).contains(key), NOT_ALLOCATED);
  }

  void consumeKey(long session, long key) {
    keys(session).remove(key);
  }

  /// @param key ID of the file key that encrypts the chunks
  /// @param retainedSize size of the existing data that the commit keeps
  /// @param base file offset to which the chunk offsets are relative
  void checkChunks(long session, long key, List<NewChunk> written, long retainedSize, long base) {
    ModelRules.check(written.isEmpty() || key > lastErasedKey, KEY_DESTROYED);
    long end =
        written.stream()
            .flatMapToInt(c -> Arrays.stream(ModelNode.fileOffsets(c)))
            .mapToLong(last -> base + last + 1)
            .max()
            .orElse(0);
    for (NewChunk chunk : written) {
      ModelRules.check(chunks(session).contains(chunk.chunk().low()), NOT_ALLOCATED);
      if (chunk.inline().isPresent()) {
        ModelRules.check(Math.max(retainedSize, end) <= inlineBytes, NOT_INLINE);
        continue;
      }
      long replicas = chunk.receipts().stream().filter(r -> r.node() != FORMER_NODE).count();
      boolean hasStaleReceipt = replicas < chunk.receipts().size();
      ModelRules.check(replicas >= 2, hasStaleReceipt ? STALE_EPOCH : NOT_ENOUGH_REPLICAS);
    }
  }

  void consumeChunk(long session, long chunk) {
    chunks(session).remove(chunk);
  }

  /// Records that the session opened another user's file for writing.
  void addWriteHandle(long session, long inode) {
    writeHandles.computeIfAbsent(session, s -> new ArrayList<>()).add(inode);
  }

  void close(CloseForWrite c) {
    List<Long> opens = writeHandles.getOrDefault(c.session(), new ArrayList<>());
    c.inodes().forEach(inode -> opens.remove(Long.valueOf(inode.value())));
  }

  void release(ReleaseAllocations c) {
    c.chunks()
        .forEach(chunk -> chunks.getOrDefault(c.session(), new TreeSet<>()).remove(chunk.low()));
    c.keys().forEach(keys.getOrDefault(c.session(), new TreeSet<>())::remove);
  }

  boolean hasWriteHandle(long session, long inode) {
    return writeHandles.getOrDefault(session, List.of()).contains(inode);
  }
}
