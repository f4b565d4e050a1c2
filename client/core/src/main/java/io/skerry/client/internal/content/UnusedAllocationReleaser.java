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

/// Gives back the chunks and file keys that no writer will commit, many in one call (ADR 0126): a
/// session may last for months. What cannot be given back goes with it. Safe from any thread.
public final class UnusedAllocationReleaser implements AutoCloseable {
  private static final long PAUSE_SECONDS = 2;
  private static final int AT_ONCE = 1_000;

  /// Requests that wait for the service.
  private static final int MAX_WAITING = 256;

  private static final Set<ErrorCode> PASSING =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.BUSY);

  private final MetadataCalls calls;
  private final ScheduledThreadPoolExecutor sender = Timers.daemon("skerry-leftovers");

  /// Requests that wait and have room.
  private final Map<Holder, ReleaseAllocationsRequest.Builder> filling = new HashMap<>();

  private record Holder(String namespace, long session) {}

  public UnusedAllocationReleaser(MetadataCalls calls) {
    this.calls = calls;
  }

  /// One that was committed after all takes no harm.
  public synchronized void add(String namespace, LocatedChunk placed) {
    request(new Holder(namespace, placed.session()))
        .addChunksBuilder()
        .setHigh(placed.chunk().high())
        .setLow(placed.chunk().low());
  }

  /// The key and the chunk of a file that was prepared and will not be made.
  public void add(String namespace, WriteHandle prepared) {
    addKey(namespace, prepared);
    prepared.chunks().forEach(chunk -> add(namespace, chunk));
  }

  /// The key alone, which is of the session that the chunk is of.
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
      // Without a session they are of a task, and the worker looks after them.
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
      return false; // no thread is to be had, which must not fail a write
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
          // After a restore, a later session may have keys of the same numbers.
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
