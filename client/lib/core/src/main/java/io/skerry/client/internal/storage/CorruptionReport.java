package io.skerry.client.internal.storage;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import java.util.concurrent.TimeUnit;

/// Reports corrupt blocks to the storage node that sent them, which verifies its replica and has it
/// replaced if necessary. Fire-and-forget: if the report is lost, a later scrub finds the
/// corruption.
public final class CorruptionReport implements StreamObserver<BulkMessage<ReadFrame>> {
  private static final long CALL_SECONDS = 10;

  private CorruptionReport() {}

  public static void send(ChunkReplica member, StorageNodeTracker nodes) {
    ClientCalls.asyncServerStreamingCall(
        nodes.call(
            member,
            BulkMethods.read(),
            CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)),
        ReadRequest.newBuilder()
            .setCapability(member.proof())
            .setBlocks(1) // limits the response of a node that ignores the flag
            .setSuspect(true)
            .build(),
        new CorruptionReport());
  }

  @Override
  public void onNext(BulkMessage<ReadFrame> frame) {}

  @Override
  public void onError(Throwable cause) {}

  @Override
  public void onCompleted() {}
}
