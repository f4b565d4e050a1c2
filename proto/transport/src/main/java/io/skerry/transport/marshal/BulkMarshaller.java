package io.skerry.transport.marshal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/// Marshals messages that carry blocks. Sending passes the blocks' array directly to the transport.
/// Receiving reads the message into one array and leaves the blocks in place.
final class BulkMarshaller<M extends MessageLite>
    implements MethodDescriptor.Marshaller<BulkMessage<M>> {
  /// Size limit for all fields other than the blocks, such as capabilities and addresses. Their
  /// decoded form can be many times larger.
  static final int MAX_ENVELOPE_BYTES = 16 << 10;

  private static final int MIN_ROUNDED_BYTES = 1 << 16;
  private static final int ROUNDING_BYTES = 4096;

  private final M prototype;
  private final int blocksTag;
  private final ArrayPool arrays;

  /// @param blocksField field number of the message's `blocks` field
  /// @param arrays pool of receive buffers
  BulkMarshaller(M prototype, int blocksField, ArrayPool arrays) {
    this.prototype = prototype;
    this.arrays = arrays;
    this.blocksTag = blocksField << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  @Override
  public InputStream stream(BulkMessage<M> message) {
    M envelope = message.envelope();
    int envelopeBytes = envelope.getSerializedSize();
    int headerBytes = envelopeBytes + message.run().map(this::headerBytes).orElse(0);
    byte[] header = new byte[headerBytes];
    CodedOutputStream out = CodedOutputStream.newInstance(header);
    try {
      envelope.writeTo(out);
      if (message.run().isPresent()) {
        BlockRun run = message.run().get();
        out.writeUInt32NoTag(blocksTag);
        out.writeUInt32NoTag(run.encodedBytes());
        run.writeHeader(out);
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new BulkStream(header, message.run());
  }

  private int headerBytes(BlockRun run) {
    return CodedOutputStream.computeUInt32SizeNoTag(blocksTag)
        + CodedOutputStream.computeUInt32SizeNoTag(run.encodedBytes())
        + run.encodedBytes()
        - run.length();
  }

  @Override
  public BulkMessage<M> parse(InputStream stream) {
    try {
      if (!(stream instanceof KnownLength)) {
        byte[] bytes = stream.readAllBytes();
        return parse(bytes, bytes.length);
      }
      int length = stream.available();
      byte[] bytes = arrays.acquire(roundedUp(length));
      if (stream.readNBytes(bytes, 0, length) != length) {
        throw new EOFException("truncated message");
      }
      return parse(bytes, length);
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("cannot parse message: " + e.getMessage())
          .withCause(e)
          .asRuntimeException();
    }
  }

  /// Rounds large lengths up, so that frames differing by a few bytes share one pooled array size.
  private static int roundedUp(int length) {
    return length < MIN_ROUNDED_BYTES
        ? length
        : (length + ROUNDING_BYTES - 1) / ROUNDING_BYTES * ROUNDING_BYTES;
  }

  private BulkMessage<M> parse(byte[] bytes, int length) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes, 0, length);
    Optional<BlockRun> run = Optional.empty();
    ByteArrayOutputStream otherFields = new ByteArrayOutputStream(0);
    int fieldStart = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == blocksTag) {
        if (run.isPresent()) {
          throw new InvalidProtocolBufferException("duplicate blocks field");
        }
        int blocks = in.readRawVarint32();
        int from = in.getTotalBytesRead();
        in.skipRawBytes(blocks);
        run = Optional.of(BlockRun.parse(bytes, from, blocks));
      } else {
        BlockRun.skip(in, tag);
        otherFields.write(bytes, fieldStart, in.getTotalBytesRead() - fieldStart);
      }
      fieldStart = in.getTotalBytesRead();
    }
    return new BulkMessage<>(envelope(otherFields.toByteArray()), run);
  }

  @SuppressWarnings("unchecked")
  private M envelope(byte[] bytes) throws IOException {
    if (bytes.length > MAX_ENVELOPE_BYTES) {
      throw new InvalidProtocolBufferException(
          bytes.length + " bytes of non-block fields exceed the limit");
    }
    return bytes.length == 0 ? prototype : (M) prototype.getParserForType().parseFrom(bytes);
  }
}
