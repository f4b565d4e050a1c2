package io.skerry.storage.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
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
  private final ChunkCalls calls;
  private final PeerIdentity caller;
  private final ServerCallStreamObserver<Receipt> responses;
  private Optional<StreamLimiter.Entry> place = Optional.empty();
  private Object chunk = "unknown";
  private boolean closed;

  PutCall(ChunkCalls calls, PeerIdentity caller, ServerCallStreamObserver<Receipt> responses) {
    this.calls = calls;
    this.caller = caller;
    this.responses = responses;
  }

  /// Must run on a worker thread.
  synchronized void begin(BulkMessage<PutRequest> request) {
    responses.setOnCancelHandler(this::close);
    try {
      var member = calls.serving();
      var permitted =
          calls.permitted(
              member, request.envelope().getHeader().getCapability(), ChunkOperation.WRITE, caller);
      chunk = permitted.key();
      calls.space().get().require();
      Thread worker = Thread.currentThread();
      place =
          Optional.of(
              calls
                  .puts()
                  .enter(
                      permitted.capability().principal(),
                      () -> {
                        if (Thread.currentThread() == worker) {
                          store(permitted, request);
                        } else {
                          calls.workers().execute(() -> store(permitted, request));
                        }
                      },
                      this::busy));
      if (closed) {
        place.get().leave();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void busy() {
    fail(new ChunkRefusedException(ErrorCode.BUSY, "too many concurrent writes on this node"));
  }

  private synchronized void store(PresentedCapability permitted, BulkMessage<PutRequest> request) {
    if (closed) {
      return;
    }
    int epoch = permitted.capability().epoch();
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
      IncomingChunkValidator assembly = new IncomingChunkValidator(blockBytes);
      List<EncryptedBlock> blocks = assembly.accept(ChunkMessages.run(run));
      assembly.finish(end.getLength(), end.getChecksum());
      Optional<ChunkRecord> existing = calls.store().find(permitted.key());
      if (existing.isPresent()) {
        answer(same(existing.get(), end), epoch);
        return;
      }
      try (ChunkWrite write = calls.store().write(permitted.key(), blockBytes, epoch)) {
        blocks.forEach(write::append);
        var encrypted = write.encrypt(end.getLength(), end.getChecksum());
        var _ = encrypted.whenCompleteAsync(this::encrypted, calls.workers());
      }
      calls.counters().bytesWritten().add(run.length());
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private static ChunkRecord same(ChunkRecord existing, WriteEnd end) {
    if (!existing.same(end.getLength(), end.getChecksum())) {
      throw new ChunkRefusedException(
          ErrorCode.CHUNK_CONFLICT, existing.key() + " already exists with different data");
    }
    return existing;
  }

  private synchronized void encrypted(@Nullable ChunkRecord stored, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    try {
      if (failure != null) {
        fail(failure);
      } else if (stored != null) {
        calls.counters().chunksWritten().increment();
        answer(stored, stored.epoch());
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// Sends the receipt. Signing one requires a valid lease.
  private void answer(ChunkRecord stored, int epoch) {
    Receipt receipt = ChunkMessages.receipt(calls.serving().receipt(stored, epoch));
    close();
    responses.onNext(receipt);
    responses.onCompleted();
  }

  private void fail(Throwable failure) {
    if (closed) {
      return;
    }
    close();
    responses.onError(ErrorMapper.answer(failure, chunk, calls.counters()));
  }

  private synchronized void close() {
    if (!closed) {
      closed = true;
      place.ifPresent(StreamLimiter.Entry::leave);
    }
  }
}
