package io.skerry.client.data;

import io.skerry.client.SkerryException;
import io.skerry.client.metadata.RemotePath;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Handles for files that get their name with their content: a key and a chunk for each, taken from
/// the service in batches that grow while such files are made.
public final class PreparedFiles {
  private static final int BATCH_MAX = 32;

  private final ContentCalls calls;
  private final Leftovers leftovers;
  private final Map<String, Batches> namespaces = new ConcurrentHashMap<>();

  public PreparedFiles(ContentCalls calls, Leftovers leftovers) {
    this.calls = calls;
    this.leftovers = leftovers;
  }

  private static final class Batches {
    final Deque<WriteHandle> ready = new ArrayDeque<>();
    int next = 1;
  }

  /// @param avoid nodes that do not answer
  WriteHandle take(RemotePath path, Collection<Integer> avoid) throws SkerryException {
    Batches batches = namespaces.computeIfAbsent(path.namespace(), name -> new Batches());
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
      batches.ready.addAll(calls.prepare(path, batches.next, avoid));
      batches.next = Math.min(BATCH_MAX, 2 * batches.next);
      return batches.ready.remove();
    }
  }

  /// Whether its grants and its session still last.
  boolean usable(RemotePath path, WriteHandle handle) {
    return handle.chunks().stream().allMatch(chunk -> chunk.usable() && calls.lives(path, chunk));
  }

  /// The session that had them is over, or their keys are destroyed.
  void forget(RemotePath path) {
    Batches batches = namespaces.get(path.namespace());
    if (batches != null) {
      synchronized (batches) {
        batches.ready.forEach(handle -> leftovers.add(path.namespace(), handle));
        batches.ready.clear();
      }
    }
  }
}
