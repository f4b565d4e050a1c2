package io.skerry.storage.transfer;

import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.StripeRow;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.traffic.StalledStreamMonitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Reconstructs a lost shard from the other shards of its stripe, one row of blocks at a time.
final class ShardRebuilder {
  private final PeerChannels channels;
  private final StalledStreamMonitor stalls;

  ShardRebuilder(PeerChannels channels, StalledStreamMonitor stalls) {
    this.channels = channels;
    this.stalls = stalls;
  }

  /// A complete shard in memory, at most half the size of a chunk.
  record RebuiltShard(int blockBytes, List<EncryptedBlock> blocks) {}

  /// Rebuilds the shard and verifies it against the committed digest. Skips unreadable and forged
  /// source shards while enough remain.
  ///
  /// @throws ChunkRefusedException if too few shards are readable
  RebuiltShard rebuild(ReplicationTask task, ReplicationTask.Rebuild plan) {
    int needed = plan.scheme().data();
    List<ReplicationTask.Shard> candidates =
        channels
            .unresponsive()
            .prioritize(plan.shards(), it -> it.task().sources().getFirst().name());
    List<String> reasons = new ArrayList<>();
    boolean corrupt = false;
    while (candidates.size() >= needed) {
      List<ShardReader> streams =
          candidates.stream()
              .limit(needed)
              .map(shard -> new ShardReader(shard, channels, stalls))
              .toList();
      try {
        return decode(task, plan, streams);
      } catch (RuntimeException e) {
        ShardReader failed =
            streams.stream().filter(ShardReader::hasFailed).findFirst().orElseThrow(() -> e);
        corrupt |= failed.isCorrupt();
        candidates.remove(failed.shard());
        failed.shard().withNextSource().ifPresent(candidates::add);
        reasons.add("shard " + failed.shard().number() + ": " + ErrorTrailer.reason(e));
      } finally {
        streams.forEach(ShardReader::close);
      }
    }
    throw new ChunkRefusedException(
        corrupt ? ErrorCode.CHECKSUM_MISMATCH : ErrorCode.CHUNK_NOT_FOUND,
        "rebuilding %s requires %d shards, but only %d are readable: %s"
            .formatted(task.key(), needed, candidates.size(), reasons));
  }

  /// Computes the shard from its parent's copy in an external store, and verifies it against the
  /// committed digest.
  ///
  /// @throws ChunkRefusedException if the copy is unreadable or corrupt
  static RebuiltShard encode(
      ReplicationTask task, ReplicationTask.Rebuild plan, ChunkOrigin parent, PackReader packs) {
    ErasureScheme scheme = plan.scheme();
    int target = plan.targetShard();
    boolean parity = target >= scheme.data();
    int[] inputs = parity ? IntStream.range(0, scheme.data()).toArray() : new int[] {target};
    Optional<StripeRow> coder =
        parity ? Optional.of(new StripeRow(scheme, target, inputs)) : Optional.empty();
    int rows = scheme.blocksIn(parent.blocks(), target);
    int step = Math.max(1, parent.blocksPerRequest() / inputs.length);
    List<EncryptedBlock> blocks = new ArrayList<>(rows);
    for (int row = 0; row < rows; row += step) {
      List<Iterator<ByteBuffer>> columns = new ArrayList<>();
      for (int shard : inputs) {
        int first = scheme.firstBlock(parent.blocks(), shard) + row;
        int count = Math.min(step, scheme.blocksIn(parent.blocks(), shard) - row);
        List<ByteBuffer> column = count > 0 ? packs.read(parent, first, count).blocks() : List.of();
        columns.add(column.iterator());
      }
      while (columns.getFirst().hasNext()) { // no data shard is longer than the first
        ByteBuffer[] parts =
            columns.stream()
                .map(it -> it.hasNext() ? it.next() : ByteBuffer.allocate(0))
                .toArray(ByteBuffer[]::new);
        ByteBuffer block =
            coder.flatMap(it -> it.block(parts)).map(ByteBuffer::wrap).orElse(parts[0]);
        blocks.add(new EncryptedBlock(blocks.size(), Checksums.of(block), block));
      }
    }
    int blockBytes = ErasureScheme.shardBlockBytes(parent.blockBytes());
    verify(task, blockBytes, blocks);
    return new RebuiltShard(blockBytes, blocks);
  }

  private static RebuiltShard decode(
      ReplicationTask task, ReplicationTask.Rebuild plan, List<ShardReader> streams) {
    int[] present = streams.stream().mapToInt(stream -> stream.shard().number()).toArray();
    StripeRow row = new StripeRow(plan.scheme(), plan.targetShard(), present);
    List<EncryptedBlock> blocks = new ArrayList<>();
    ByteBuffer[] parts = readRow(streams);
    while (Arrays.stream(parts).anyMatch(ByteBuffer::hasRemaining)) {
      Optional<ByteBuffer> block = block(row, streams, parts);
      block.ifPresent(it -> blocks.add(new EncryptedBlock(blocks.size(), Checksums.of(it), it)));
      parts = readRow(streams);
    }
    int blockBytes = streams.get(0).blockBytes();
    verify(task, blockBytes, blocks);
    return new RebuiltShard(blockBytes, blocks);
  }

  private static ByteBuffer[] readRow(List<ShardReader> streams) {
    return streams.stream().map(ShardReader::next).toArray(ByteBuffer[]::new);
  }

  private static Optional<ByteBuffer> block(
      StripeRow row, List<ShardReader> streams, ByteBuffer... parts) {
    try {
      return row.block(parts).map(ByteBuffer::wrap);
    } catch (IllegalArgumentException e) {
      streams.forEach(ShardReader::drain); // throws for the shard that is at fault

      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "the shards are inconsistent", e);
    }
  }

  private static void verify(ReplicationTask task, int blockBytes, List<EncryptedBlock> blocks) {
    IncomingChunkValidator validator = new IncomingChunkValidator(blockBytes);
    validator.enableDigest(task.digest().algorithm());
    for (EncryptedBlock block : blocks) {
      List<Integer> length = List.of(block.bytes().remaining());
      var _ =
          validator.accept(
              new EncryptedRun(block.number(), List.of(block.checksum()), length, block.bytes()));
    }
    validator.finish(task.length(), task.checksum());
    if (!validator.digest().equals(task.digest())) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "the rebuilt shard does not match the committed digest");
    }
  }
}
