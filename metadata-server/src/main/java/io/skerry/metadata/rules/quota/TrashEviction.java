package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;

/// Decides whether trash entries must be evicted early, because the namespace quota has rejected a
/// change or is nearly exhausted.
public final class TrashEviction {
  /// A quota is nearly exhausted when less than 1/16 of it is free.
  private static final int HEADROOM_DIVISOR = 16;

  private TrashEviction() {}

  /// Records a change that the quota rejected, unless it would not fit even in an empty namespace.
  ///
  /// @param exceeded the usage counter that exceeded its limit
  /// @param requested the amount that the change would have added
  public static void recordShortfall(Overlay state, Counter exceeded, long requested) {
    int namespace = exceeded.scope();
    Namespace.Quota quota = state.get(Namespace.key(namespace)).orElseThrow().quota();
    boolean bytes = exceeded.kind() == Counter.Kind.BYTES_LIVE;
    if (isTrashEmpty(state, namespace) || requested > (bytes ? quota.bytes() : quota.inodes())) {
      return;
    }
    Counter.Kind kind = bytes ? Counter.Kind.BYTES_SHORTFALL : Counter.Kind.INODES_SHORTFALL;
    state.put(new Counter(kind, namespace, Math.max(requested, state.counter(kind, namespace))));
  }

  public static boolean needsEviction(StateReader state, Namespace namespace) {
    int id = namespace.id();
    return needsEviction(
            state.counter(Counter.Kind.BYTES_LIVE, id),
            state.counter(Counter.Kind.BYTES_SHORTFALL, id),
            namespace.quota().bytes())
        || needsEviction(
            state.counter(Counter.Kind.INODES_LIVE, id),
            state.counter(Counter.Kind.INODES_SHORTFALL, id),
            namespace.quota().inodes());
  }

  private static boolean needsEviction(long usage, long shortfall, long limit) {
    return limit != 0 && usage + Math.max(shortfall, limit / HEADROOM_DIVISOR) > limit;
  }

  public static boolean hasShortfall(StateReader state, int namespace) {
    return state.counter(Counter.Kind.BYTES_SHORTFALL, namespace) > 0
        || state.counter(Counter.Kind.INODES_SHORTFALL, namespace) > 0;
  }

  public static void clearShortfall(Overlay state, int namespace) {
    state.delete(Counter.key(Counter.Kind.BYTES_SHORTFALL, namespace));
    state.delete(Counter.key(Counter.Kind.INODES_SHORTFALL, namespace));
  }

  /// Returns whether the namespace's trash is known to be empty.
  public static boolean isTrashEmpty(StateReader state, int namespace) {
    return state.counter(Counter.Kind.TRASH_TRIMMED, namespace)
        == state.counter(Counter.Kind.TRASH, namespace);
  }
}
