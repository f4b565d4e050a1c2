package io.skerry.client.internal.content;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.ReleaseAllocationsRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Releases unused chunks and file keys in batches, because a session may last for months (ADR
/// 0126). Best effort: anything left is released when the session ends. Thread-safe.
public final class UnusedAllocationReleaser implements AutoCloseable {
  private static final long PAUSE_SECONDS = 2;
  private static final int AT_ONCE = 1_000;

  /// Maximum number of queued requests.
  private static final int MAX_WAITING = 256;

  private static final Set<ErrorCode> PASSING =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.BUSY);

  private final MetadataCalls calls;
  private final ScheduledThreadPoolExecutor sender = Timers.daemon("skerry-allocation-release");

  /// Queued requests that still accept items.
  private final Map<Holder, ReleaseAllocationsRequest.Builder> filling = new HashMap<>();

  private record Holder(String namespace, long session) {}

  public UnusedAllocationReleaser(MetadataCalls calls) {
    this.calls = calls;
  }

  /// Queues a chunk for release. Harmless if the chunk was in fact committed.
  public synchronized void add(String namespace, LocatedChunk placed) {
    request(new Holder(namespace, placed.session()))
        .addChunksBuilder()
        .setHigh(placed.chunk().high())
        .setLow(placed.chunk().low());
  }

  /// Queues the key and chunks of a preallocated file that will not be created.
  public void add(String namespace, WriteHandle prepared) {
    addKey(namespace, prepared);
    prepared.chunks().forEach(chunk -> add(namespace, chunk));
  }

  /// Queues only the key, which belongs to the same session as the handle's chunks.
  public synchronized void addKey(String namespace, WriteHandle prepared) {
    prepared.chunks().stream()
        .findFirst()
        .ifPresent(
            chunk -> request(new Holder(namespace, chunk.session())).addKeys(prepared.keyId()));
  }

  private ReleaseAllocationsRequest.Builder request(Holder holder) {
    ReleaseAllocationsRequest.Builder request = filling.get(holder);
    if (request == null || request.getChunksCount() + request.getKeysCount() == AT_ONCE) {
      request = ReleaseAllocationsRequest.newBuilder();
      // Allocations without a session belong to a worker task, which releases them itself.
      if (holder.session != 0 && sendLater(holder, request)) {
        filling.put(holder, request);
      }
    }
    return request;
  }

  private synchronized boolean sendLater(Holder holder, ReleaseAllocationsRequest.Builder request) {
    if (sender.isShutdown() || sender.getQueue().size() >= MAX_WAITING) {
      return false;
    }
    try {
      var unused = sender.schedule(() -> send(holder, request), PAUSE_SECONDS, TimeUnit.SECONDS);
    } catch (OutOfMemoryError e) {
      return false; // failure to start a thread must not fail a write
    }
    return true;
  }

  private void send(Holder holder, ReleaseAllocationsRequest.Builder request) {
    synchronized (this) {
      filling.remove(holder, request);
    }
    try {
      calls.mutate(
          new RemotePath(holder.namespace, List.of()),
          SessionServiceGrpc.getReleaseAllocationsMethod(),
          // After a restore, a later session may own keys with the same IDs.
          id ->
              (id.getSession() == holder.session ? request : request.clear())
                  .setId(id)
                  .setNamespace(holder.namespace)
                  .build());
    } catch (SkerryException e) {
      if (PASSING.contains(e.errorCode())) {
        boolean unused = sendLater(holder, request);
      }
    }
  }

  @Override
  public synchronized void close() {
    sender.shutdownNow();
  }
}
