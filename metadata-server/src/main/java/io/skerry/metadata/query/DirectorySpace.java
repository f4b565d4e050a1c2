package io.skerry.metadata.query;

import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.query.FileSystemSpace.Space;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Computes the space available under a directory. Usage comes from the nearest quota; the
/// remaining space is the minimum over all enclosing quotas and the namespace quota.
public record DirectorySpace(int namespace, FindQuota below) {
  public Space answer(StateReader state) throws RejectedException {
    Space whole = new FileSystemSpace(namespace).answer(state);
    Optional<FindQuota.Found> found = below.answer(state);
    return found.isEmpty() ? whole : within(state, whole, found.get().row());
  }

  private static Space within(StateReader state, Space whole, DirectoryQuota nearest) {
    long bytes = left(whole.quota().bytes(), whole.usedBytes());
    long inodes = left(whole.quota().inodes(), whole.inodes());
    Optional<DirectoryQuota> next = Optional.of(nearest);
    while (next.isPresent()) {
      DirectoryQuota row = next.get();
      bytes = Math.min(bytes, left(row.limits().bytes(), row.bytes()));
      inodes = Math.min(inodes, left(row.limits().inodes(), row.inodes()));
      next =
          row.outer() == 0
              ? Optional.empty()
              : state.get(DirectoryQuota.key(row.namespace(), new InodeId(row.outer())));
    }
    return new Space(
        whole.capacityBytes(),
        whole.freeBytes(),
        whole.replicas(),
        nearest.inodes(),
        nearest.bytes(),
        new Namespace.Quota(limit(nearest.bytes(), bytes), limit(nearest.inodes(), inodes)));
  }

  private static long left(long limit, long used) {
    return limit == 0 ? Long.MAX_VALUE : Math.max(0, limit - used);
  }

  /// Returns at least 1 for a finite limit, because 0 means unlimited.
  private static long limit(long used, long left) {
    return left == Long.MAX_VALUE ? 0 : Math.max(1, used + left);
  }
}
