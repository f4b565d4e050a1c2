package io.skerry.storage.rpc;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RenewReceiptRequest;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.transport.security.PeerIdentity;
import java.util.concurrent.CompletableFuture;

/// Signs a new receipt for a stored chunk. Counts as a read, because it may hash the whole chunk.
record RenewReceiptCall(
    ChunkCallContext context, RenewReceiptRequest request, StreamObserver<Receipt> responses) {
  /// Must run on a worker thread.
  void begin(PeerIdentity caller) {
    try {
      ChunkKey key =
          context
              .authorize(
                  context.requireServing(), request.getCapability(), ChunkOperation.WRITE, caller)
              .key();
      CompletableFuture<ChunkKey> admitted = new CompletableFuture<>();
      StreamLimiter.Permit permit =
          context
              .reads()
              .acquire(
                  caller.principal(),
                  context.onWorker(() -> admitted.complete(key)),
                  this::rejectBusy);
      var _ = admitted.thenAccept(this::respond).whenComplete((_, _) -> permit.release());
    } catch (RuntimeException e) {
      fail(e, "unknown");
    }
  }

  private void respond(ChunkKey key) {
    try {
      ChunkRecord chunk =
          context
              .store()
              .find(key)
              .orElseThrow(() ->
                  new ChunkRefusedException(
                      ErrorCode.CHUNK_NOT_FOUND, key + " is not on this node"));
      byte[] old = request.getCiphertextDigest().toByteArray();
      CiphertextDigest digest =
          old.length == CiphertextDigest.BYTES
              ? ChunkVerification.digest(
                  context.store(), chunk, CiphertextDigest.fromBytes(old).algorithm())
              : CiphertextDigest.NONE;
      responses.onNext(
          ChunkMessages.receipt(context.requireServing().receipt(chunk, chunk.epoch(), digest)));
      responses.onCompleted();
    } catch (RuntimeException e) {
      fail(e, key);
    }
  }

  private void rejectBusy() {
    fail(
        new ChunkRefusedException(ErrorCode.BUSY, "too many concurrent reads on this node"),
        "unknown");
  }

  private void fail(RuntimeException failure, Object chunk) {
    responses.onError(ErrorMapper.toStatusException(failure, chunk, context.counters()));
  }
}
