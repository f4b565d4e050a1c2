package io.skerry.storage.transfer;

import io.skerry.proto.types.CodedRow;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkAssembly;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.FetchOrder;
import io.skerry.storage.chunk.SealedBlock;
import io.skerry.storage.chunk.SealedRun;
import io.skerry.storage.traffic.StallWatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Makes a fragment that nobody has any more of others of the same chunk, row by row.
final class FragmentMaker {
  private final PeerChannels channels;
  private final StallWatch stalls;

  FragmentMaker(PeerChannels channels, StallWatch stalls) {
    this.channels = channels;
    this.stalls = stalls;
  }

  /// A whole fragment, in memory: at most half a chunk.
  record Made(int blockBytes, List<SealedBlock> blocks) {}

  /// The fragment exactly as the order describes it. Another one that cannot be read is left out,
  /// as long as there are enough.
  ///
  /// @throws ChunkRefusedException if there are not
  Made make(FetchOrder order, FetchOrder.Rebuild from) {
    int needed = from.coding().data();
    List<FetchOrder.Fragment> left =
        channels.silent().last(from.fragments(), it -> it.order().sources().getFirst().name());
    List<String> reasons = new ArrayList<>();
    while (left.size() >= needed) {
      List<FragmentBlocks> streams =
          left.stream()
              .limit(needed)
              .map(fragment -> new FragmentBlocks(fragment, channels, stalls))
              .toList();
      try {
        return made(order, from, streams);
      } catch (RuntimeException e) {
        FragmentBlocks failed =
            streams.stream().filter(FragmentBlocks::failed).findFirst().orElseThrow(() -> e);
        left.remove(failed.fragment());
        failed.fragment().elsewhere().ifPresent(left::add);
        reasons.add("fragment " + failed.fragment().number() + ": " + ErrorTrailer.reason(e));
      } finally {
        streams.forEach(FragmentBlocks::close);
      }
    }
    throw new ChunkRefusedException(
        ErrorCode.CHUNK_NOT_FOUND,
        "%s can be made of %d fragments, and %d can be read: %s"
            .formatted(order.key(), needed, left.size(), reasons));
  }

  private static Made made(
      FetchOrder order, FetchOrder.Rebuild from, List<FragmentBlocks> streams) {
    int[] present = streams.stream().mapToInt(stream -> stream.fragment().number()).toArray();
    CodedRow row = new CodedRow(from.coding(), from.wanted(), present);
    List<SealedBlock> blocks = new ArrayList<>();
    ByteBuffer[] parts = parts(streams);
    while (hasBytes(parts)) {
      Optional<ByteBuffer> block = block(row, parts);
      block.ifPresent(it -> blocks.add(new SealedBlock(blocks.size(), Checksums.of(it), it)));
      parts = parts(streams);
    }
    int blockBytes = streams.get(0).blockBytes();
    verify(order, blockBytes, blocks);
    return new Made(blockBytes, blocks);
  }

  private static ByteBuffer[] parts(List<FragmentBlocks> streams) {
    return streams.stream().map(FragmentBlocks::next).toArray(ByteBuffer[]::new);
  }

  private static boolean hasBytes(ByteBuffer... parts) {
    for (ByteBuffer part : parts) {
      if (part.hasRemaining()) {
        return true;
      }
    }
    return false;
  }

  private static Optional<ByteBuffer> block(CodedRow row, ByteBuffer... parts) {
    try {
      return row.block(parts).map(ByteBuffer::wrap);
    } catch (IllegalArgumentException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "the fragments do not belong together", e);
    }
  }

  private static void verify(FetchOrder order, int blockBytes, List<SealedBlock> blocks) {
    ChunkAssembly assembly = new ChunkAssembly(blockBytes);
    for (SealedBlock block : blocks) {
      List<Integer> length = List.of(block.bytes().remaining());
      var _ =
          assembly.accept(
              new SealedRun(block.number(), List.of(block.checksum()), length, block.bytes()));
    }
    assembly.finish(order.length(), order.checksum());
  }
}
