package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.file.Extent;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.InodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A chunk that a commit adds to a file.
///
/// @param offset file offset of its first byte
/// @param length plaintext length in bytes
/// @param receipts storage node receipts whose MACs have been verified
/// @param inline the data, if it is to be stored in the metadata group instead of on storage nodes
/// @param mappings additional file ranges stored in the same chunk (ADR 0015)
/// @param salt the salt of its key
/// @param ciphertextDigest computed by the writer; `NONE` for an inline chunk
/// @param storedBytes size of the encrypted blocks according to the writer; 0 if unknown
/// @param contentKind according to the writer, if the chunk holds the start of the file
@RecordBuilder
public record NewChunk(
    long offset,
    ChunkId chunk,
    int length,
    List<ChunkReceipt> receipts,
    Optional<Inline> inline,
    List<ExtentMapping> mappings,
    ChunkSalt salt,
    CiphertextDigest ciphertextDigest,
    int storedBytes,
    ContentKind contentKind)
    implements NewChunkBuilder.With {
  public NewChunk {
    receipts = List.copyOf(receipts);
    mappings = List.copyOf(mappings);
  }

  /// Creates a chunk stored on storage nodes.
  public NewChunk(long offset, ChunkId chunk, int length, List<ChunkReceipt> receipts) {
    this(
        offset,
        chunk,
        length,
        receipts,
        Optional.empty(),
        List.of(),
        ChunkSalt.NONE,
        CiphertextDigest.NONE,
        0,
        ContentKind.PLAIN);
  }

  /// Creates an inline chunk.
  public NewChunk(long offset, ChunkId chunk, int length, Inline inline) {
    this(
        offset,
        chunk,
        length,
        List.of(),
        Optional.of(inline),
        List.of(),
        ChunkSalt.NONE,
        CiphertextDigest.NONE,
        0,
        ContentKind.PLAIN);
  }

  /// Chunk data sent with a commit.
  ///
  /// @param encrypted the concatenated encrypted blocks
  /// @param checksum their CRC-32C, computed by the writer
  /// @param capacity the metadata group's current inline capacity
  @SuppressWarnings("ArrayRecordComponent") // passed through; never compared
  public record Inline(byte[] encrypted, int checksum, InlineCapacity capacity) {
    @Override
    public String toString() {
      return "Inline[bytes " + encrypted.length + ", " + capacity + "]";
    }
  }

  /// Maps the chunk's bytes from `chunkOffset` up to the next mapping to the file offset `offset`.
  public record ExtentMapping(int chunkOffset, long offset) {}

  public NewChunk withSaltAndDigest(ChunkSalt changedSalt, CiphertextDigest changedDigest) {
    return with().salt(changedSalt).ciphertextDigest(changedDigest).build();
  }

  /// Returns the initial extent and one per mapping. Out-of-order mappings produce empty extents.
  public List<Extent> extents(int namespace, InodeId inode) {
    List<Extent> extents = new ArrayList<>(mappings.size() + 1);
    ExtentMapping from = new ExtentMapping(0, offset);
    for (int i = 0; i <= mappings.size(); i++) {
      ExtentMapping to = i < mappings.size() ? mappings.get(i) : new ExtentMapping(length, 0);
      int bytes = Math.clamp((long) to.chunkOffset - from.chunkOffset, 0, Integer.MAX_VALUE);
      extents.add(new Extent(namespace, inode, from.offset, chunk, from.chunkOffset, bytes));
      from = to;
    }
    return extents;
  }
}
