package io.skerry.client.internal.storage;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.skerry.proto.rpc.PutReply;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.PutResult;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Combines one client's small chunks for one storage node into `Put` calls. A chunk is sent at
/// once if no call is in flight. Otherwise it waits for that call, for a full batch or for a short
/// delay, so batches grow with concurrency. Thread-safe; the state is confined to the event loop.
final class PutQueue {
  /// Limit for the plaintext of one call.
  static final int MAX_BYTES = 4 << 20;

  static final int MAX_CHUNKS = 128;

  /// Bounds the latency that a slow or distant call adds to the chunks behind it.
  private static final long MAX_DELAY_MILLIS = 10;

  private final StorageNodeTracker nodes;
  private final ScheduledExecutorService loop;
  private final List<Chunk> waiting = new ArrayList<>();
  private Optional<Future<?>> timer = Optional.empty();
  private int waitingBytes;
  private int callsInFlight;

  /// One replica of a chunk.
  ///
  /// @param replica receives the result
  /// @param length plaintext bytes
  record Chunk(ReplicaStream<?> replica, List<BulkMessage<PutRequest>> messages, int length) {}

  /// @param loop a single thread
  PutQueue(StorageNodeTracker nodes, ScheduledExecutorService loop) {
    this.nodes = nodes;
    this.loop = loop;
  }

  /// Queues chunks without blocking. Several chunks are already a batch and do not wait.
  void submit(List<Chunk> chunks) {
    try {
      loop.execute(() -> add(chunks));
    } catch (RejectedExecutionException e) {
      chunks.forEach(chunk -> chunk.replica().onError(e)); // the client is closed
    }
  }

  private void add(List<Chunk> chunks) {
    for (Chunk chunk : chunks) {
      if (waitingBytes + chunk.length() > MAX_BYTES || waiting.size() == MAX_CHUNKS) {
        flush();
      }
      waiting.add(chunk);
      waitingBytes += chunk.length();
    }
    if (callsInFlight == 0 || chunks.size() > 1 || waitingBytes == MAX_BYTES) {
      flush();
    } else if (timer.isEmpty()) {
      timer = Optional.of(loop.schedule(this::flush, MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  private void flush() {
    timer.ifPresent(it -> it.cancel(false));
    timer = Optional.empty();
    List<Chunk> batch = List.copyOf(waiting);
    waiting.clear();
    waitingBytes = 0;
    if (batch.isEmpty()) {
      return;
    }
    try {
      var member = batch.get(0).replica().member();
      new Call(nodes.call(member, BulkMethods.put(), CallOptions.DEFAULT.withExecutor(loop)))
          .send(batch);
    } catch (IllegalStateException e) {
      batch.forEach(chunk -> chunk.replica().onError(e)); // the client is closed
    }
  }

  /// One batch. It holds no blocks, because a finished chunk's memory is no longer reserved.
  private final class Call extends ClientCall.Listener<PutReply> {
    private final ClientCall<BulkMessage<PutRequest>, PutReply> call;

    /// The replicas that still wait for a result, by their position in the batch.
    private final Map<Integer, ReplicaStream<?>> pending = new HashMap<>();

    Call(ClientCall<BulkMessage<PutRequest>, PutReply> call) {
      this.call = call;
    }

    void send(List<Chunk> batch) {
      List<BulkMessage<PutRequest>> messages = new ArrayList<>();
      for (Chunk chunk : batch) {
        int index = pending.size();
        if (chunk.replica().joinBatch(() -> cancel(index))) {
          pending.put(index, chunk.replica());
          messages.addAll(chunk.messages());
        }
      }
      if (pending.isEmpty()) {
        return;
      }
      callsInFlight++;
      call.start(this, new Metadata());
      call.request(MAX_CHUNKS);
      messages.forEach(call::sendMessage);
      call.halfClose();
    }

    /// Stops waiting for one chunk, and cancels the call if it was the last.
    private void cancel(int index) {
      try {
        loop.execute(() -> {
          if (take(index).isPresent() && pending.isEmpty()) {
            call.cancel("no chunk is needed any more", null);
          }
        });
      } catch (RejectedExecutionException e) {
        // Closing the client has cancelled the call.
      }
    }

    private Optional<ReplicaStream<?>> take(int index) {
      Optional<ReplicaStream<?>> replica = Optional.ofNullable(pending.remove(index));
      if (replica.isPresent() && pending.isEmpty()) {
        callsInFlight--;
        flush();
      }
      return replica;
    }

    @Override
    public void onMessage(PutReply reply) {
      for (PutResult result : reply.getResultsList()) {
        take(result.getIndex()).ifPresent(replica -> deliver(result, replica));
      }
    }

    private void deliver(PutResult result, ReplicaStream<?> replica) {
      if (result.hasReceipt()) {
        replica.onNext(result.getReceipt());
      } else {
        ErrorCode code = ErrorCode.ofNumber(result.getFailure().getCode());
        replica.onError(ErrorTrailer.exception(code, result.getFailure().getMessage()));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      for (int index : List.copyOf(pending.keySet())) {
        ReplicaStream<?> replica = take(index).orElseThrow();
        if (status.isOk()) {
          replica.onCompleted();
        } else {
          replica.onError(status.asRuntimeException(trailers));
        }
      }
    }
  }
}
