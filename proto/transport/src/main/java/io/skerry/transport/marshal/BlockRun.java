package io.skerry.transport.marshal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Arrays;

/// A zero-copy view of consecutive encrypted blocks in an array, wire-compatible with the chunk
/// service's `blocks` fields. The array must not be modified once the run has been passed on.
public final class BlockRun {
  private static final int FIXED32_BYTES = 4;
  private static final int FIRST_BLOCK_FIELD = 1;
  private static final int CHECKSUMS_FIELD = 2;
  private static final int PAYLOAD_FIELD = 3;
  private static final int LENGTHS_FIELD = 4;
  private static final int[] NO_LENGTHS = {};

  private final int firstBlock;
  private final int[] checksums;
  private final int[] lengths;
  private final byte[] bytes;
  private final int offset;
  private final int length;

  /// Creates a run of uncompressed blocks.
  ///
  /// @param firstBlock index of the first block within its chunk
  /// @param checksums CRC-32C of each block
  /// @param bytes contains the blocks contiguously, starting at `offset`; not copied
  /// @throws IllegalArgumentException if the range is outside the array
  public BlockRun(int firstBlock, int[] checksums, byte[] bytes, int offset, int length) {
    if (offset < 0 || length < 0 || offset > bytes.length - length) {
      throw new IllegalArgumentException(
          "%s bytes at offset %s do not fit in an array of %s bytes"
              .formatted(length, offset, bytes.length));
    }
    this.firstBlock = firstBlock;
    this.checksums = checksums.clone();
    this.lengths = NO_LENGTHS;
    this.bytes = bytes;
    this.offset = offset;
    this.length = length;
  }

  private BlockRun(BlockRun blocks, int[] lengths) {
    this.firstBlock = blocks.firstBlock;
    this.checksums = blocks.checksums;
    this.lengths = lengths.clone();
    this.bytes = blocks.bytes;
    this.offset = blocks.offset;
    this.length = blocks.length;
  }

  /// Returns a run with explicit block lengths, as required if any block is compressed.
  ///
  /// @param blockLengths encrypted length of each block, in bytes
  /// @throws IllegalArgumentException unless there is exactly one length per block
  public BlockRun withLengths(int[] blockLengths) {
    if (blockLengths.length != checksums.length) {
      throw new IllegalArgumentException(
          blockLengths.length + " block lengths, expected " + checksums.length);
    }
    return new BlockRun(this, blockLengths);
  }

  public int firstBlock() {
    return firstBlock;
  }

  public int blocks() {
    return checksums.length;
  }

  public int checksum(int index) {
    return checksums[index];
  }

  /// Returns whether the run has explicit block lengths.
  public boolean hasLengths() {
    return lengths.length > 0;
  }

  /// Returns the encrypted length of one block; requires [#hasLengths]. The value comes from the
  /// sender and is not validated.
  public int length(int index) {
    return lengths[index];
  }

  /// Returns the backing array, which may be larger than the run.
  public byte[] bytes() {
    return bytes;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  /// Returns the serialized size in bytes.
  int encodedBytes() {
    return headerBytes() + length;
  }

  private int headerBytes() {
    return CodedOutputStream.computeUInt32Size(FIRST_BLOCK_FIELD, firstBlock)
        + packedBytes(CHECKSUMS_FIELD, checksums)
        + (hasLengths() ? packedBytes(LENGTHS_FIELD, lengths) : 0)
        + CodedOutputStream.computeTagSize(PAYLOAD_FIELD)
        + CodedOutputStream.computeUInt32SizeNoTag(length);
  }

  private static int packedBytes(int field, int[] numbers) {
    int packed = numbers.length * FIXED32_BYTES;
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(packed)
        + packed;
  }

  /// Writes everything before the payload. The caller must write the payload next.
  void writeHeader(CodedOutputStream out) throws IOException {
    out.writeUInt32(FIRST_BLOCK_FIELD, firstBlock);
    writePacked(out, CHECKSUMS_FIELD, checksums);
    if (hasLengths()) {
      writePacked(out, LENGTHS_FIELD, lengths);
    }
    out.writeTag(PAYLOAD_FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(length);
  }

  private static void writePacked(CodedOutputStream out, int field, int[] numbers)
      throws IOException {
    out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(numbers.length * FIXED32_BYTES);
    for (int number : numbers) {
      out.writeFixed32NoTag(number);
    }
  }

  /// Parses a serialized run without copying its payload.
  static BlockRun parse(byte[] array, int from, int count) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(array, from, count);
    int firstBlock = 0;
    int[] checksums = {};
    int[] lengths = NO_LENGTHS;
    int offset = from;
    int length = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case FIRST_BLOCK_FIELD << 3 | WireFormat.WIRETYPE_VARINT -> firstBlock = in.readUInt32();
        case CHECKSUMS_FIELD << 3 | WireFormat.WIRETYPE_FIXED32 ->
            checksums = appendFixed32(checksums, in, FIXED32_BYTES);
        case CHECKSUMS_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED ->
            checksums = appendFixed32(checksums, in, in.readRawVarint32());
        case LENGTHS_FIELD << 3 | WireFormat.WIRETYPE_FIXED32 ->
            lengths = appendFixed32(lengths, in, FIXED32_BYTES);
        case LENGTHS_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED ->
            lengths = appendFixed32(lengths, in, in.readRawVarint32());
        case PAYLOAD_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
          length = in.readRawVarint32();
          offset = from + in.getTotalBytesRead();
          in.skipRawBytes(length);
        }
        default -> skip(in, tag);
      }
    }
    if (lengths.length > 0 && lengths.length != checksums.length) {
      throw new InvalidProtocolBufferException(
          lengths.length + " lengths for " + checksums.length + " blocks");
    }
    BlockRun run = new BlockRun(firstBlock, checksums, array, offset, length);
    return lengths.length == 0 ? run : run.withLengths(lengths);
  }

  private static int[] appendFixed32(int[] existing, CodedInputStream in, int packedBytes)
      throws IOException {
    if (packedBytes < 0
        || packedBytes % FIXED32_BYTES != 0
        || (in.getBytesUntilLimit() >= 0 && packedBytes > in.getBytesUntilLimit())) {
      throw new InvalidProtocolBufferException(
          packedBytes + " is not a valid length for a packed fixed32 field");
    }
    int position = existing.length;
    int[] all = Arrays.copyOf(existing, position + packedBytes / FIXED32_BYTES);
    while (position < all.length) {
      all[position++] = in.readFixed32();
    }
    return all;
  }

  static void skip(CodedInputStream in, int tag) throws IOException {
    if (!in.skipField(tag)) {
      throw new InvalidProtocolBufferException("unexpected end-group tag");
    }
  }
}
