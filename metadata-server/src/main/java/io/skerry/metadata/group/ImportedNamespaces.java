package io.skerry.metadata.group;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/// Tracks which namespaces the local data groups have imported from the root group. An import is
/// permanent, so positive results are cached.
public final class ImportedNamespaces {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Set<Integer> imported = ConcurrentHashMap.newKeySet();

  /// Waits until the local replica contains exactly this version of the namespace.
  ///
  /// @return false on timeout or interrupt
  public boolean awaitImported(GroupReplica replica, Namespace namespace, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!isImported(replica, namespace)) {
      if (System.nanoTime() - deadline >= 0 || Thread.interrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  private static boolean isImported(GroupReplica replica, Namespace namespace) {
    return replica.readApplied(
        view -> view.get(namespace.key()).filter(namespace::equals).isPresent());
  }

  /// Returns whether the import is already cached. Does not read the store.
  public boolean isCached(int namespace) {
    return imported.contains(namespace);
  }

  /// Returns whether the local replica contains the namespace.
  public boolean isImported(GroupReplica replica, int namespace) {
    if (isCached(namespace)) {
      return true;
    }
    if (replica.readApplied(view -> view.get(Namespace.key(namespace))).isPresent()) {
      imported.add(namespace);
      return true;
    }
    return false;
  }
}
