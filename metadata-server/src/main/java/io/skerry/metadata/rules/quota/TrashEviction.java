package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;

/// Tells whether writes may soon evict trash entries, because the namespace quota is nearly
/// exhausted.
public final class TrashEviction {
  /// A quota is nearly exhausted when less than 1/16 of it is free.
  private static final int HEADROOM_DIVISOR = 16;

  private TrashEviction() {}

  public static boolean needsEviction(StateReader state, Namespace namespace) {
    int id = namespace.id();
    return needsEviction(state.counter(Counter.Kind.BYTES_LIVE, id), namespace.quota().bytes())
        || needsEviction(state.counter(Counter.Kind.INODES_LIVE, id), namespace.quota().inodes());
  }

  private static boolean needsEviction(long usage, long limit) {
    return limit != 0 && usage + limit / HEADROOM_DIVISOR > limit;
  }

  /// Returns whether the namespace's trash is known to be empty.
  public static boolean isTrashEmpty(StateReader state, int namespace) {
    return state.counter(Counter.Kind.TRASH_TRIMMED, namespace)
        == state.counter(Counter.Kind.TRASH, namespace);
  }
}
