package io.skerry.storage.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.security.PeerIdentity;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes a chunk that arrives in a single message, with the same validation as [WriteCall].
final class PutCall {
  private final ChunkCallContext context;
  private final PeerIdentity caller;
  private final ServerCallStreamObserver<Receipt> responses;
  private Optional<StreamLimiter.Permit> permit = Optional.empty();
  private Object chunk = "unknown";
  private CiphertextDigest digest = CiphertextDigest.NONE;
  private boolean closed;

  PutCall(
      ChunkCallContext context, PeerIdentity caller, ServerCallStreamObserver<Receipt> responses) {
    this.context = context;
    this.caller = caller;
    this.responses = responses;
  }

  /// Must run on a worker thread.
  synchronized void begin(BulkMessage<PutRequest> request) {
    responses.setOnCancelHandler(this::close);
    try {
      var member = context.requireServing();
      var authorized =
          context.authorize(
              member, request.envelope().getHeader().getCapability(), ChunkOperation.WRITE, caller);
      chunk = authorized.key();
      context.space().get().requireFreeSpace();
      String user = authorized.capability().principal();
      Runnable proceed = context.onWorker(() -> store(authorized, request));
      permit =
          Optional.of(context.puts().acquire(user, proceed, context.onWorker(this::rejectBusy)));
      if (closed) {
        permit.get().release();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void rejectBusy() {
    fail(new ChunkRefusedException(ErrorCode.BUSY, "too many concurrent writes on this node"));
  }

  private synchronized void store(PresentedCapability authorized, BulkMessage<PutRequest> request) {
    if (closed) {
      return;
    }
    int epoch = authorized.capability().epoch();
    WriteEnd end = request.envelope().getEnd();
    try {
      int blockBytes = request.envelope().getHeader().getBlockBytes();
      BlockRun run =
          request
              .run()
              .orElseThrow(
                  () ->
                      new ChunkRefusedException(
                          ErrorCode.INVALID_ARGUMENT, "malformed put: it has no blocks"));
      IncomingChunkValidator validator = new IncomingChunkValidator(blockBytes);
      Optional<ChunkRecord> existing = context.store().find(authorized.key());
      if (existing.isPresent() || ChunkCallContext.isRelay(caller)) {
        validator.enableDigest(
            CiphertextDigest.Algorithm.of(request.envelope().getHeader().getSha512()));
      }
      List<EncryptedBlock> blocks = validator.accept(ChunkMessages.run(run));
      validator.finish(end.getLength(), end.getChecksum());
      digest = validator.digest();
      if (existing.isPresent()) {
        existing.get().requireMatch(end.getLength(), end.getChecksum());
        ChunkVerification.requireDigest(context.store(), existing.get(), digest);
        sendReceipt(existing.get(), epoch);
        return;
      }
      try (ChunkWrite write = context.store().write(authorized.key(), blockBytes, epoch)) {
        blocks.forEach(write::append);
        var committed = write.commit(end.getLength(), end.getChecksum());
        var _ = committed.whenCompleteAsync(this::onCommitted, context.workers());
      }
      context.counters().bytesWritten().add(run.length());
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void onCommitted(@Nullable ChunkRecord stored, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    try {
      if (failure != null) {
        fail(failure);
      } else if (stored != null) {
        context.counters().chunksWritten().increment();
        sendReceipt(stored, stored.epoch());
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void sendReceipt(ChunkRecord stored, int epoch) {
    Receipt receipt = context.receipt(caller, stored, epoch, digest);
    close();
    responses.onNext(receipt);
    responses.onCompleted();
  }

  private void fail(Throwable failure) {
    if (closed) {
      return;
    }
    close();
    responses.onError(ErrorMapper.toStatusException(failure, chunk, context.counters()));
  }

  private synchronized void close() {
    if (!closed) {
      closed = true;
      permit.ifPresent(StreamLimiter.Permit::release);
    }
  }
}
