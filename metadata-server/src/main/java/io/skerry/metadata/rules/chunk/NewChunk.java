package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Extent;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A chunk that a commit makes part of a file.
///
/// @param offset of its first byte in the file
/// @param length bytes of plaintext
/// @param receipts of storage nodes, their MACs verified
/// @param inline the bytes themselves, if the metadata group is to keep them; no node has them
/// @param jumps where its bytes go on elsewhere in the file (ADR 0138)
public record NewChunk(
    long offset,
    ChunkId chunk,
    int length,
    List<ChunkReceipt> receipts,
    Optional<Inline> inline,
    List<Jump> jumps) {
  public NewChunk {
    receipts = List.copyOf(receipts);
    jumps = List.copyOf(jumps);
  }

  /// One that storage nodes hold.
  public NewChunk(long offset, ChunkId chunk, int length, List<ChunkReceipt> receipts) {
    this(offset, chunk, length, receipts, Optional.empty(), List.of());
  }

  /// One that the metadata group is to keep.
  public NewChunk(long offset, ChunkId chunk, int length, Inline inline) {
    this(offset, chunk, length, List.of(), Optional.of(inline), List.of());
  }

  /// The bytes of a chunk as they come with a commit.
  ///
  /// @param encrypted all blocks, one behind the other
  /// @param checksum CRC-32C of them as the writer has it
  /// @param room what the group can take now
  @SuppressWarnings("ArrayRecordComponent") // passed through; never compared
  public record Inline(byte[] encrypted, int checksum, InlineCapacity room) {
    @Override
    public String toString() {
      return "Inline[bytes " + encrypted.length + ", " + room + "]";
    }
  }

  /// From this byte of a chunk on, up to the next jump, its bytes lie at this offset of the file.
  public record Jump(int chunkOffset, long offset) {}

  public NewChunk withJumps(List<Jump> changed) {
    return new NewChunk(offset, chunk, length, receipts, inline, changed);
  }

  /// One more than there are jumps. Of jumps that are out of order some are empty.
  public List<Extent> extents(int namespace, InodeId inode) {
    List<Extent> extents = new ArrayList<>(jumps.size() + 1);
    Jump from = new Jump(0, offset);
    for (int i = 0; i <= jumps.size(); i++) {
      Jump to = i < jumps.size() ? jumps.get(i) : new Jump(length, 0);
      int bytes = Math.clamp((long) to.chunkOffset - from.chunkOffset, 0, Integer.MAX_VALUE);
      extents.add(new Extent(namespace, inode, from.offset, chunk, from.chunkOffset, bytes));
      from = to;
    }
    return extents;
  }
}
