package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;

/// Decides whether trash entries must be evicted early, because the namespace quota has rejected a
/// change or is nearly exhausted.
public final class TrashEviction {
  /// A quota is nearly exhausted when less than 1/16 of it is free.
  private static final int SPARE = 16;

  private TrashEviction() {}

  /// Records a change that the quota rejected, unless it would not fit even in an empty namespace.
  ///
  /// @param exceeded the usage counter that exceeded its limit
  /// @param requested the amount that the change would have added
  public static void want(Overlay state, Counter full, long missing) {
    int namespace = full.scope();
    Namespace.Quota quota = state.get(Namespace.key(namespace)).orElseThrow().quota();
    boolean bytes = full.kind() == Counter.Kind.BYTES_LIVE;
    if (isTrashEmpty(state, namespace) || missing > (bytes ? quota.bytes() : quota.inodes())) {
      return;
    }
    Counter.Kind kind = bytes ? Counter.Kind.ROOM_WANTED : Counter.Kind.INODES_WANTED;
    state.put(new Counter(kind, namespace, Math.max(missing, last(state, kind, namespace))));
  }

  public static boolean lacking(StateReader state, Namespace namespace) {
    int id = namespace.id();
    return lacking(
            last(state, Counter.Kind.BYTES_LIVE, id),
            last(state, Counter.Kind.ROOM_WANTED, id),
            namespace.quota().bytes())
        || lacking(
            last(state, Counter.Kind.INODES_LIVE, id),
            last(state, Counter.Kind.INODES_WANTED, id),
            namespace.quota().inodes());
  }

  private static boolean lacking(long holds, long wanted, long limit) {
    return limit != 0 && holds + Math.max(wanted, limit / SPARE) > limit;
  }

  public static boolean noted(StateReader state, int namespace) {
    return last(state, Counter.Kind.ROOM_WANTED, namespace) > 0
        || last(state, Counter.Kind.INODES_WANTED, namespace) > 0;
  }

  public static void forget(Overlay state, int namespace) {
    state.delete(Counter.key(Counter.Kind.ROOM_WANTED, namespace));
    state.delete(Counter.key(Counter.Kind.INODES_WANTED, namespace));
  }

  private static long last(StateReader state, Counter.Kind kind, int namespace) {
    return state.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }

  /// Returns whether the namespace's trash is known to be empty.
  public static boolean isTrashEmpty(StateReader state, int namespace) {
    return last(state, Counter.Kind.TRASH_GONE, namespace)
        == last(state, Counter.Kind.TRASH, namespace);
  }
}
