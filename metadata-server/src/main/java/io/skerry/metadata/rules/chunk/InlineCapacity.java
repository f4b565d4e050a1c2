package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.StateReader;

/// What the servers of a metadata group can take of contents that the group keeps itself.
///
/// @param replicas servers that have an entry on their disks when it is committed
/// @param bytes of all such contents together
public record InlineCapacity(int replicas, long bytes) {
  /// For a group that takes none.
  public static final InlineCapacity NONE = new InlineCapacity(0, 0);

  /// Size up to which files of the namespace are kept by the group now; 0: none are. The policy
  /// wants a number of copies before a write is acknowledged, here as on storage nodes.
  public int maxFileBytes(StateReader state, Namespace.Policy policy) {
    return replicas >= policy.minReplicas() && used(state) + policy.inlineBytes() <= bytes
        ? policy.inlineBytes()
        : 0;
  }

  private static long used(StateReader state) {
    return state.get(Counter.key(Counter.Kind.INLINE_BYTES, 0)).map(Counter::last).orElse(0L);
  }
}
