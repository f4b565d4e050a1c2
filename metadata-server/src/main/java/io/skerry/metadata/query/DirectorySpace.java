package io.skerry.metadata.query;

import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.FileSystemSpace.Space;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Computes the space available under a directory. Usage comes from the nearest quota; the
/// remaining space is the minimum over all enclosing quotas and the namespace quota.
public record DirectorySpace(int namespace, FindQuota quotaQuery) {
  public Space execute(StateReader state) throws RejectedException {
    Space namespaceSpace = new FileSystemSpace(namespace).execute(state);
    Optional<FindQuota.Result> found = quotaQuery.execute(state);
    return found.isEmpty() ? namespaceSpace : within(state, namespaceSpace, found.get().row());
  }

  private static Space within(StateReader state, Space namespaceSpace, DirectoryQuota nearest) {
    long bytes = remaining(namespaceSpace.quota().bytes(), namespaceSpace.usedBytes());
    long inodes = remaining(namespaceSpace.quota().inodes(), namespaceSpace.inodes());
    Optional<DirectoryQuota> next = Optional.of(nearest);
    while (next.isPresent()) {
      DirectoryQuota row = next.get();
      bytes = Math.min(bytes, remaining(row.limits().bytes(), row.bytes()));
      inodes = Math.min(inodes, remaining(row.limits().inodes(), row.inodes()));
      next =
          row.outer() == 0
              ? Optional.empty()
              : state.get(DirectoryQuota.key(row.namespace(), new InodeId(row.outer())));
    }
    return new Space(
        namespaceSpace.capacityBytes(),
        namespaceSpace.freeBytes(),
        namespaceSpace.replicas(),
        nearest.inodes(),
        nearest.bytes(),
        new Namespace.Quota(limit(nearest.bytes(), bytes), limit(nearest.inodes(), inodes)),
        namespaceSpace.historyBytes());
  }

  private static long remaining(long limit, long used) {
    return limit == 0 ? Long.MAX_VALUE : Math.max(0, limit - used);
  }

  /// Returns at least 1 for a finite limit, because 0 means unlimited.
  private static long limit(long used, long remaining) {
    return remaining == Long.MAX_VALUE ? 0 : Math.max(1, used + remaining);
  }
}
