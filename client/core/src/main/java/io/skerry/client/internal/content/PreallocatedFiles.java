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

/// Handles for files that get their name with their content: a key and a chunk for each, taken from
/// the service in batches that grow while such files are made.
public final class PreallocatedFiles {
  private static final int MAX_BATCH = 32;
  private static final Set<ErrorCode> TIMEOUTS =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_ENOUGH_COPIES);

  private final ContentCalls calls;
  private final UnusedAllocationReleaser leftovers;
  private final Map<String, Batches> namespaces = new ConcurrentHashMap<>();

  public PreallocatedFiles(ContentCalls calls, UnusedAllocationReleaser leftovers) {
    this.calls = calls;
    this.leftovers = leftovers;
  }

  private static final class Batches {
    final Deque<WriteHandle> ready = new ArrayDeque<>();
    final AtomicInteger timeouts = new AtomicInteger();
    Optional<SkerryException> lastTimeout = Optional.empty();
    int next = 1;
  }

  /// @param avoid nodes that do not answer
  public WriteHandle take(RemotePath path, Collection<Integer> avoid) throws SkerryException {
    Batches batches = namespaces.computeIfAbsent(path.namespace(), name -> new Batches());
    int timeoutsBefore = batches.timeouts.get();
    // Whoever comes while somebody asks for a batch gets his from it.
    synchronized (batches) {
      while (!batches.ready.isEmpty()) {
        WriteHandle handle = batches.ready.remove();
        if (usable(path, handle)) {
          return handle;
        }
        leftovers.add(path.namespace(), handle);
        batches.next = 1; // files are made too seldom for more
      }
      if (batches.timeouts.get() - timeoutsBefore > 1) {
        // He has waited for a whole call of another; else the last in the row would for all.
        SkerryException other = batches.lastTimeout.orElseThrow();
        throw new SkerryException(
            other.errorCode(),
            path.toString(),
            path + ": waited behind " + other.getMessage(),
            other);
      }
      ask(batches, path, avoid);
      batches.next = Math.min(MAX_BATCH, 2 * batches.next);
      return batches.ready.remove();
    }
  }

  private void ask(Batches batches, RemotePath path, Collection<Integer> avoid)
      throws SkerryException {
    try {
      batches.ready.addAll(calls.prepare(path, batches.next, avoid));
    } catch (SkerryException e) {
      if (TIMEOUTS.contains(e.errorCode()) && !Thread.currentThread().isInterrupted()) {
        batches.lastTimeout = Optional.of(e);
        batches.timeouts.incrementAndGet();
      }
      throw e;
    }
  }

  /// Whether its grants and its session still last.
  public boolean usable(RemotePath path, WriteHandle handle) {
    return handle.chunks().stream().allMatch(chunk -> chunk.usable() && calls.lives(path, chunk));
  }

  /// The session that had them is over, or their keys are destroyed.
  public void forget(RemotePath path) {
    Batches batches = namespaces.get(path.namespace());
    if (batches != null) {
      synchronized (batches) {
        batches.ready.forEach(handle -> leftovers.add(path.namespace(), handle));
        batches.ready.clear();
      }
    }
  }
}
