package io.skerry.client.internal.content;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Pools a key and a chunk for each file that is created on commit. They are allocated in batches
/// that grow with demand. Thread-safe.
public final class PreallocatedFiles {
  private static final int MAX_BATCH = 32;
  private static final Set<ErrorCode> TIMEOUTS =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_ENOUGH_REPLICAS);

  private final ContentCalls calls;
  private final UnusedAllocationReleaser releaser;
  private final Map<String, Batches> namespaces = new ConcurrentHashMap<>();

  public PreallocatedFiles(ContentCalls calls, UnusedAllocationReleaser releaser) {
    this.calls = calls;
    this.releaser = releaser;
  }

  private static final class Batches {
    final Deque<WriteHandle> ready = new ArrayDeque<>();
    final AtomicInteger timeouts = new AtomicInteger();
    Optional<SkerryException> lastTimeout = Optional.empty();
    int nextSize = 1;
  }

  /// @param avoid IDs of unresponsive nodes
  public WriteHandle take(RemotePath path, Collection<Integer> avoid) throws SkerryException {
    Batches batches = namespaces.computeIfAbsent(path.namespace(), name -> new Batches());
    int timeoutsBefore = batches.timeouts.get();
    // Threads that arrive during an allocation wait for it and share the batch.
    synchronized (batches) {
      while (!batches.ready.isEmpty()) {
        WriteHandle handle = batches.ready.remove();
        if (isUsable(path, handle)) {
          return handle;
        }
        releaser.add(path.namespace(), handle);
        batches.nextSize = 1; // demand is too low for larger batches
      }
      if (batches.timeouts.get() - timeoutsBefore > 1) {
        // This thread has already waited for a full timeout. Fail now, so that the timeouts of
        // queued threads do not add up.
        SkerryException other = batches.lastTimeout.orElseThrow();
        throw path.failure(
            other.errorCode(), "a concurrent allocation failed: " + other.getMessage(), other);
      }
      refill(batches, path, avoid);
      WriteHandle first = batches.ready.remove();
      batches.nextSize = Math.min(MAX_BATCH, 2 * batches.nextSize);
      if (first.chunks().stream().anyMatch(chunk -> chunk.writeQuorum().reduced())) {
        // Health reports such chunks for as long as they are allocated, so they are not pooled.
        invalidate(path);
        batches.nextSize = 1;
      }
      return first;
    }
  }

  private void refill(Batches batches, RemotePath path, Collection<Integer> avoid)
      throws SkerryException {
    try {
      batches.ready.addAll(calls.preallocate(path, batches.nextSize, avoid));
    } catch (SkerryException e) {
      if (TIMEOUTS.contains(e.errorCode()) && !Thread.currentThread().isInterrupted()) {
        batches.lastTimeout = Optional.of(e);
        batches.timeouts.incrementAndGet();
      }
      throw e;
    }
  }

  /// Returns whether a handle's grants and session are still valid.
  public boolean isUsable(RemotePath path, WriteHandle handle) {
    return handle.chunks().stream()
        .allMatch(chunk -> chunk.isUsable() && calls.isSessionAlive(path, chunk));
  }

  /// Discards a namespace's handles after their session ended or their keys were destroyed.
  public void invalidate(RemotePath path) {
    Batches batches = namespaces.get(path.namespace());
    if (batches != null) {
      synchronized (batches) {
        batches.ready.forEach(handle -> releaser.add(path.namespace(), handle));
        batches.ready.clear();
      }
    }
  }
}
