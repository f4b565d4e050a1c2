package io.skerry.transport.marshal;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.PutReply;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RenewReceiptRequest;
import io.skerry.proto.rpc.WriteFrame;

/// Descriptors for the chunk service methods that carry blocks, with marshallers that avoid copying
/// them. Thread-safe.
public final class BulkMethods {
  /// Covers the fluctuation in read-ahead of four fast streams. Smaller on small heaps.
  private static final long MAX_IDLE_BYTES =
      Math.max(8 << 20, Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32));

  /// Receive buffers. Returning one with [#release] is optional.
  private static final ArrayPool ARRAYS = new ArrayPool(MAX_IDLE_BYTES);

  private static final MethodDescriptor<BulkMessage<WriteFrame>, Receipt> WRITE =
      ChunkServiceGrpc.getWriteMethod().toBuilder(
              new BulkMarshaller<>(
                  WriteFrame.getDefaultInstance(), WriteFrame.BLOCKS_FIELD_NUMBER, ARRAYS),
              ChunkServiceGrpc.getWriteMethod().getResponseMarshaller())
          .build();

  private static final MethodDescriptor<BulkMessage<WriteFrame>, RelayReply> RELAY =
      ChunkServiceGrpc.getRelayMethod().toBuilder(
              WRITE.getRequestMarshaller(),
              ChunkServiceGrpc.getRelayMethod().getResponseMarshaller())
          .build();

  private static final MethodDescriptor<BulkMessage<PutRequest>, PutReply> PUT =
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

  private static final MethodDescriptor<RenewReceiptRequest, Receipt> RENEW_RECEIPT =
      ChunkServiceGrpc.getRenewReceiptMethod().toBuilder()
          .setRequestMarshaller(
              new SizeLimitedMessages<>(
                  ChunkServiceGrpc.getRenewReceiptMethod().getRequestMarshaller()))
          .build();

  private BulkMethods() {}

  public static MethodDescriptor<RenewReceiptRequest, Receipt> renewReceipt() {
    return RENEW_RECEIPT;
  }

  public static MethodDescriptor<BulkMessage<WriteFrame>, Receipt> write() {
    return WRITE;
  }

  public static MethodDescriptor<BulkMessage<WriteFrame>, RelayReply> relay() {
    return RELAY;
  }

  public static MethodDescriptor<BulkMessage<PutRequest>, PutReply> put() {
    return PUT;
  }

  public static MethodDescriptor<ReadRequest, BulkMessage<ReadFrame>> read() {
    return READ;
  }

  /// Recycles the buffer of a received run. No block from the same message may be accessed
  /// afterwards.
  public static void release(BlockRun received) {
    ARRAYS.release(received.bytes());
  }
}
