package io.skerry.transport.marshal;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.MemberAnswer;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteFrame;

/// The methods of the chunk service that carry blocks, with marshallers that do not copy them.
public final class BulkMethods {
  /// What four fast streams have fetched ahead comes and goes by as much; small heaps keep less.
  private static final long MAX_IDLE_BYTES =
      Math.max(8 << 20, Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32));

  /// For messages that are received. Whoever is done with one may give its array back.
  private static final ArrayPool ARRAYS = new ArrayPool(MAX_IDLE_BYTES);

  private static final MethodDescriptor<BulkMessage<WriteFrame>, Receipt> WRITE =
      ChunkServiceGrpc.getWriteMethod().toBuilder(
              new BulkMarshaller<>(
                  WriteFrame.getDefaultInstance(), WriteFrame.BLOCKS_FIELD_NUMBER, ARRAYS),
              ChunkServiceGrpc.getWriteMethod().getResponseMarshaller())
          .build();

  private static final MethodDescriptor<BulkMessage<WriteFrame>, MemberAnswer> RELAY =
      ChunkServiceGrpc.getRelayMethod().toBuilder(
              new BulkMarshaller<>(
                  WriteFrame.getDefaultInstance(), WriteFrame.BLOCKS_FIELD_NUMBER, ARRAYS),
              ChunkServiceGrpc.getRelayMethod().getResponseMarshaller())
          .build();

  private static final MethodDescriptor<BulkMessage<PutRequest>, Receipt> PUT =
      ChunkServiceGrpc.getPutMethod().toBuilder(
              new BulkMarshaller<>(
                  PutRequest.getDefaultInstance(), PutRequest.BLOCKS_FIELD_NUMBER, ARRAYS),
              ChunkServiceGrpc.getPutMethod().getResponseMarshaller())
          .build();

  private static final MethodDescriptor<ReadRequest, BulkMessage<ReadFrame>> READ =
      ChunkServiceGrpc.getReadMethod().toBuilder(
              new SizeLimitedMessages<>(ChunkServiceGrpc.getReadMethod().getRequestMarshaller()),
              new BulkMarshaller<>(
                  ReadFrame.getDefaultInstance(), ReadFrame.BLOCKS_FIELD_NUMBER, ARRAYS))
          .build();

  private BulkMethods() {}

  public static MethodDescriptor<BulkMessage<WriteFrame>, Receipt> write() {
    return WRITE;
  }

  public static MethodDescriptor<BulkMessage<WriteFrame>, MemberAnswer> relay() {
    return RELAY;
  }

  public static MethodDescriptor<BulkMessage<PutRequest>, Receipt> put() {
    return PUT;
  }

  public static MethodDescriptor<ReadRequest, BulkMessage<ReadFrame>> read() {
    return READ;
  }

  /// Nobody may read these blocks any more, nor others that came with the same message: their array
  /// is used again.
  public static void release(BlockRun received) {
    ARRAYS.giveBack(received.bytes());
  }
}
