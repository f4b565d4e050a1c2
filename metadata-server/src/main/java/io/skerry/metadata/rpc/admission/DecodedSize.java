package io.skerry.metadata.rpc.admission;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.skerry.transport.limit.CallAccount;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that a request will occupy before decoding it. A crafted protobuf message
/// grows about fifty times when decoded, whereas inline data does not grow at all.
public final class DecodedSize {
  /// More than any valid request needs, and less than the smallest memory limit.
  private static final long MAX_BYTES = 24 << 20;

  private static final int MAX_DEPTH = 32;
  private static final int MESSAGE_BYTES = 40;
  private static final int FIELD_BYTES = 8;
  private static final int STRING_BYTES = 56;
  private static final int UNKNOWN_FIELD_BYTES = 384;

  private DecodedSize() {}

  /// Returns the estimate in bytes.
  ///
  /// @throws IOException if the message is malformed or would occupy more than 24 MiB
  public static long estimate(Descriptor type, CodedInputStream in) throws IOException {
    return message(type, in, 0);
  }

  private static long message(Descriptor type, CodedInputStream in, int depth) throws IOException {
    long bytes = MESSAGE_BYTES + (long) FIELD_BYTES * type.toProto().getFieldCount();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      if (depth > MAX_DEPTH
          || wireType == WireFormat.WIRETYPE_START_GROUP
          || wireType == WireFormat.WIRETYPE_END_GROUP) {
        throw new InvalidProtocolBufferException("invalid nesting");
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = in.pushLimit(in.readRawVarint32());
        bytes += delimited(field, in, depth);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
        boolean known = field != null && field.getLiteType().getWireType() == wireType;
        bytes += known ? FIELD_BYTES : UNKNOWN_FIELD_BYTES;
      }
      if (bytes > MAX_BYTES) {
        throw new InvalidProtocolBufferException("too many fields");
      }
    }
    return bytes;
  }

  private static long delimited(@Nullable FieldDescriptor field, CodedInputStream in, int depth)
      throws IOException {
    if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
      return message(field.getMessageType(), in, depth + 1);
    }
    long length = in.getBytesUntilLimit();
    in.skipRawBytes((int) length);
    if (field == null) {
      return UNKNOWN_FIELD_BYTES + length;
    }
    return switch (field.getType()) {
      case BYTES -> STRING_BYTES + length;
      case STRING -> STRING_BYTES + 2 * length;
      default -> UNKNOWN_FIELD_BYTES + FIELD_BYTES * length; // packed, or of the wrong type
    };
  }

  /// Wraps a method so that it charges each request to its user before decoding it.
  public static <Q, R> ServerMethodDefinition<Q, R> charging(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> original = method.getMethodDescriptor();
    var requests = (MethodDescriptor.PrototypeMarshaller<Q>) original.getRequestMarshaller();
    return ServerMethodDefinition.create(
        original.toBuilder(new ChargingMarshaller<>(requests), original.getResponseMarshaller())
            .build(),
        method.getServerCallHandler());
  }

  private record ChargingMarshaller<Q>(MethodDescriptor.PrototypeMarshaller<Q> original)
      implements MethodDescriptor.Marshaller<Q> {
    @Override
    public InputStream stream(Q request) {
      return original.stream(request);
    }

    @Override
    public Q parse(InputStream stream) {
      CallAccount account = CallAccount.current();
      if (account.holder().isEmpty()) {
        return original.parse(stream);
      }
      Message prototype = (Message) Objects.requireNonNull(original.getMessagePrototype());
      try {
        byte[] bytes = new byte[stream.available()]; // exact, because compression is disabled
        new DataInputStream(stream).readFully(bytes);
        account.chargeDecoded(
            estimate(prototype.getDescriptorForType(), CodedInputStream.newInstance(bytes)));
        // After an eviction, no request reaches its handler.
        return original
            .getMessageClass()
            .cast(account.isEvicted() ? prototype : prototype.getParserForType().parseFrom(bytes));
      } catch (IOException e) {
        throw Status.INTERNAL.withDescription(e.getMessage()).withCause(e).asRuntimeException();
      }
    }
  }
}
