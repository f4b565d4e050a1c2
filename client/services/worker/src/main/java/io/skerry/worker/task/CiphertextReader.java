package io.skerry.worker.task;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.storage.CorruptionReport;
import io.skerry.client.internal.storage.EncryptedBlocks;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.CiphertextDigest.Algorithm;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Reads the encrypted blocks of whole chunks from storage nodes. Needs no key. Thread-safe.
record CiphertextReader(StorageNodeTracker nodes) {
  private static final int MAX_CONCURRENT_READS = 8;

  /// The expected size and ciphertext digest of a chunk or shard.
  record Expected(int blocks, int blockBytes, ByteString digest) {}

  static ByteString digest(List<byte[]> blocks, int blockBytes, Algorithm algorithm) {
    CiphertextDigest.Hasher hasher = algorithm.hasher(blockBytes);
    blocks.forEach(block -> hasher.addBlock(block, 0, block.length));
    return ByteString.copyFrom(hasher.finish().toBytes());
  }

  static boolean hasDigest(List<byte[]> blocks, int blockBytes, ByteString expected) {
    return digest(blocks, blockBytes, algorithmOf(expected)).equals(expected);
  }

  static Algorithm algorithmOf(ByteString digest) {
    return CiphertextDigest.fromBytes(digest.toByteArray()).algorithm();
  }

  /// Reads replicas until one matches the writer's digest. A malicious node can alter blocks while
  /// preserving their CRCs.
  ///
  /// @param failures receives the reasons if the result is empty
  Optional<List<byte[]>> readAuthentic(LocatedChunk source, Expected chunk, List<String> failures)
      throws InterruptedException {
    for (ChunkReplica member : nodes.readOrder(source.members())) {
      Optional<List<byte[]>> replica = read(List.of(member), chunk, List.of(), failures);
      if (replica.isPresent()) {
        return replica;
      }
    }
    return Optional.empty();
  }

  /// Reads all encrypted blocks of a chunk and verifies their digest.
  ///
  /// @param reusable the expected blocks, or empty if unknown; identical blocks share these arrays
  /// @param failures receives the reason if the result is empty
  Optional<List<byte[]>> read(
      List<ChunkReplica> members, Expected chunk, List<byte[]> reusable, List<String> failures)
      throws InterruptedException {
    List<byte[]> read = readUnverified(members, chunk, reusable, failures).orElse(null);
    if (read == null) {
      return Optional.empty();
    }
    // Blocks that equal the expected ones share their arrays and need no hashing.
    if (!read.equals(reusable) && !hasDigest(read, chunk.blockBytes(), chunk.digest())) {
      nodes.markSuspect(members.get(0));
      CorruptionReport.send(members.get(0), nodes);
      failures.add(members.get(0).name() + ": digest mismatch");
      return Optional.empty();
    }
    return Optional.of(read);
  }

  /// Like [#read], but verifies only the checksums of the blocks.
  Optional<List<byte[]>> readUnverified(
      List<ChunkReplica> members, Expected chunk, List<byte[]> reusable, List<String> failures)
      throws InterruptedException {
    int count = chunk.blocks();
    int blocksPerRead = Math.max(1, FileRange.MAX_BYTES / chunk.blockBytes());
    List<byte[]> read = new ArrayList<>(count);
    Deque<BlockRequest> requests = new ArrayDeque<>();
    Deque<HedgedRead> pendingReads = new ArrayDeque<>();
    try {
      int planned = 0;
      while (read.size() < count) {
        while (planned < count && pendingReads.size() < MAX_CONCURRENT_READS) {
          int next = Math.min(blocksPerRead, count - planned);
          BlockRequest request = new BlockRequest(members, planned, next, chunk.blockBytes());
          requests.add(request);
          pendingReads.add(HedgedRead.start(request, nodes));
          planned += next;
        }
        EncryptedBlocks blocks = new EncryptedBlocks(requests.remove());
        if (!blocks.read(pendingReads.remove())) {
          failures.add(blocks.failures());
          return Optional.empty();
        }
        for (ByteBuffer block : blocks.all()) {
          byte[] bytes = reusable.isEmpty() ? new byte[0] : reusable.get(read.size());
          if (!block.equals(ByteBuffer.wrap(bytes))) {
            bytes = new byte[block.remaining()];
            block.get(bytes);
          }

          read.add(bytes);
        }
      }
    } finally {
      pendingReads.forEach(HedgedRead::cancel);
    }
    return Optional.of(read);
  }
}
