package io.skerry.transport.marshal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Arrays;

/// Consecutive sealed blocks inside an array: the message `SealedBlocks`. Whoever hands one on must
/// not change the bytes any more.
public final class BlockRun {
  private static final int NUMBER_BYTES = 4;
  private static final int FIRST_BLOCK_FIELD = 1;
  private static final int CHECKSUMS_FIELD = 2;
  private static final int PAYLOAD_FIELD = 3;
  private static final int LENGTHS_FIELD = 4;
  private static final int[] FULL = {};

  private final int firstBlock;
  private final int[] checksums;
  private final int[] lengths;
  private final byte[] bytes;
  private final int offset;
  private final int length;

  /// Blocks of which none was compressed.
  ///
  /// @param checksums CRC-32C of each block
  /// @param bytes holds the blocks, one behind the other, from the offset on
  public BlockRun(int firstBlock, int[] checksums, byte[] bytes, int offset, int length) {
    if (offset < 0 || length < 0 || offset > bytes.length - length) {
      throw new IllegalArgumentException(
          length + " bytes at " + offset + " of " + bytes.length + " cannot be a run");
    }
    this.firstBlock = firstBlock;
    this.checksums = checksums.clone();
    this.lengths = FULL;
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

  /// The same blocks, of which some were compressed.
  ///
  /// @param each sealed bytes of each block
  public BlockRun withLengths(int[] each) {
    if (each.length != checksums.length) {
      throw new IllegalArgumentException(each.length + " lengths for " + checksums.length);
    }
    return new BlockRun(this, each);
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

  /// Whether the blocks say how long they are: one was compressed.
  public boolean measured() {
    return lengths.length > 0;
  }

  /// Sealed bytes of one block of a measured run, as its sender says: they may be any number.
  public int length(int index) {
    return lengths[index];
  }

  /// The array that holds the blocks, and maybe more.
  public byte[] bytes() {
    return bytes;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  /// Bytes of the message.
  int encodedBytes() {
    return headBytes() + length;
  }

  private int headBytes() {
    return CodedOutputStream.computeUInt32Size(FIRST_BLOCK_FIELD, firstBlock)
        + packedBytes(CHECKSUMS_FIELD, checksums)
        + (measured() ? packedBytes(LENGTHS_FIELD, lengths) : 0)
        + CodedOutputStream.computeTagSize(PAYLOAD_FIELD)
        + CodedOutputStream.computeUInt32SizeNoTag(length);
  }

  private static int packedBytes(int field, int[] numbers) {
    int packed = numbers.length * NUMBER_BYTES;
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(packed)
        + packed;
  }

  /// Writes the message up to its payload, which must follow.
  void writeHead(CodedOutputStream out) throws IOException {
    out.writeUInt32(FIRST_BLOCK_FIELD, firstBlock);
    writePacked(out, CHECKSUMS_FIELD, checksums);
    if (measured()) {
      writePacked(out, LENGTHS_FIELD, lengths);
    }
    out.writeTag(PAYLOAD_FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(length);
  }

  private static void writePacked(CodedOutputStream out, int field, int[] numbers)
      throws IOException {
    out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(numbers.length * NUMBER_BYTES);
    for (int number : numbers) {
      out.writeFixed32NoTag(number);
    }
  }

  /// Reads the message that lies in an array; the payload stays where it is.
  static BlockRun parse(byte[] array, int from, int count) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(array, from, count);
    int firstBlock = 0;
    int[] checksums = {};
    int[] lengths = FULL;
    int offset = from;
    int length = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case FIRST_BLOCK_FIELD << 3 | WireFormat.WIRETYPE_VARINT -> firstBlock = in.readUInt32();
        case CHECKSUMS_FIELD << 3 | WireFormat.WIRETYPE_FIXED32 ->
            checksums = appended(checksums, in, NUMBER_BYTES);
        case CHECKSUMS_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED ->
            checksums = appended(checksums, in, in.readRawVarint32());
        case LENGTHS_FIELD << 3 | WireFormat.WIRETYPE_FIXED32 ->
            lengths = appended(lengths, in, NUMBER_BYTES);
        case LENGTHS_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED ->
            lengths = appended(lengths, in, in.readRawVarint32());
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

  private static int[] appended(int[] known, CodedInputStream in, int packedBytes)
      throws IOException {
    if (packedBytes < 0
        || packedBytes % NUMBER_BYTES != 0
        || (in.getBytesUntilLimit() >= 0 && packedBytes > in.getBytesUntilLimit())) {
      throw new InvalidProtocolBufferException(packedBytes + " bytes are no packed numbers");
    }
    int at = known.length;
    int[] all = Arrays.copyOf(known, at + packedBytes / NUMBER_BYTES);
    while (at < all.length) {
      all[at++] = in.readFixed32();
    }
    return all;
  }

  private static void skip(CodedInputStream in, int tag) throws IOException {
    if (!in.skipField(tag)) {
      throw new InvalidProtocolBufferException("a group ends that never began");
    }
  }
}
