package io.skerry.metadata.leader;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.raft.GroupReplica;
import java.io.IOException;
import java.util.List;

/// Flushes the root group's store when servers, namespaces or revocations have changed. A server
/// that restarts without a quorum cannot replay its log, but needs these to answer `skerry health`.
final class RootGroupFlusher {
  private final GroupReplica root;
  private final RootGroupCache rootCache;
  private List<?> flushed;

  RootGroupFlusher(GroupReplica root, RootGroupCache rootCache) {
    this.root = root;
    this.rootCache = rootCache;
    this.flushed = List.of();
  }

  void run() throws IOException {
    RootGroupSnapshot rows = rootCache.current();
    List<?> current =
        List.of(
            rows.topology().peersIncludingRemoved(),
            rows.topology().nodes().stream()
                .map(it -> List.of(it.address(), it.revokedAtMillis()))
                .toList(),
            rows.namespaces().stream().map(it -> it.name()).toList(),
            rows.keys().caCertificate(),
            rows.accounts().revokedUsers(),
            rows.credentials().revokedCredentials());
    if (!current.equals(flushed)) {
      root.flush();
      flushed = current;
    }
  }
}
