package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tracks the delegation keys with in-flight or recent changes. Guarded by the [DelegationTable]
/// lock.
final class RecentChanges {
  /// A busy metadata group changes tens of thousands of inodes per second.
  static final int MAX_INODES = 200_000;

  /// Shorter cooldown for name and traversal keys, which rarely change again soon. A single change
  /// has none, because a new directory is traversed at once for every file created in it.
  private static final long PARTIAL_COOLDOWN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long cooldownNanos;
  private final Map<DelegationKey, KeyState> states = new HashMap<>();

  /// Changes before this time are not tracked.
  private long knownSinceNanos;

  private long sweptNanos;

  /// The state of one key. It is retained while a change is in flight, so the batch can reference
  /// it directly and finish without a lookup.
  static final class KeyState {
    private int inFlight;
    private long changedNanos;

    /// Whether the key was recalled, or changed more than once, since it was last swept.
    private boolean contended;

    /// Must be called once per call to [RecentChanges#beginChange].
    void endChange(long nowNanos) {
      inFlight--;
      changedNanos = nowNanos;
    }
  }

  RecentChanges(long cooldownNanos, long nowNanos) {
    this.cooldownNanos = cooldownNanos;
    this.knownSinceNanos = nowNanos;
    this.sweptNanos = nowNanos;
  }

  /// Discards all state. Earlier reads are considered stale.
  void reset(long nowNanos) {
    states.clear();
    knownSinceNanos = nowNanos;
  }

  /// Like [#reset], but retains in-flight changes.
  void discardCompleted(long nowNanos) {
    states.values().removeIf(state -> state.inFlight == 0);
    knownSinceNanos = nowNanos;
  }

  KeyState beginChange(DelegationKey key) {
    KeyState state = stateOf(key);
    state.inFlight++;
    return state;
  }

  private KeyState stateOf(DelegationKey key) {
    KeyState state = new KeyState();
    KeyState known = states.putIfAbsent(key, state);
    if (known == null) {
      return state;
    }
    known.contended = true;
    return known;
  }

  boolean isInFlight(DelegationKey key) {
    KeyState state = states.get(key);
    return state != null && state.inFlight > 0;
  }

  /// Starts a cooldown so that the parked command runs before the key is granted again.
  void onRecalled(DelegationKey key, long nowNanos) {
    KeyState state = stateOf(key);
    state.contended = true;
    // Siblings keys have no cooldown of their own, so postdate the change.
    state.changedNanos = key.siblings() ? nowNanos + PARTIAL_COOLDOWN_NANOS : nowNanos;
  }

  /// Periodically drops keys whose cooldown has passed, or all completed changes if too many
  /// remain.
  void sweep(long nowNanos) {
    if (nowNanos - sweptNanos < cooldownNanos && states.size() <= MAX_INODES) {
      return;
    }
    sweptNanos = nowNanos;
    states.values().removeIf(it -> it.inFlight == 0 && nowNanos - it.changedNanos >= cooldownNanos);
    if (states.size() > MAX_INODES - MAX_INODES / 4) {
      discardCompleted(nowNanos); // avoids an immediate further sweep
    }
  }

  /// Returns whether the keys are unchanged since `readNanos` and past their cooldown, which makes
  /// an immediate recall unlikely.
  boolean areStable(Set<DelegationKey> keys, long readNanos, long nowNanos) {
    if (readNanos - knownSinceNanos <= 0 || nowNanos - readNanos >= cooldownNanos) {
      return false;
    }
    return keys.stream().noneMatch(key -> isChanging(key, readNanos, nowNanos));
  }

  boolean isChanging(DelegationKey key, long readNanos, long nowNanos) {
    KeyState state = states.get(key);
    if (state == null || state.inFlight > 0) {
      return state != null;
    }
    // Siblings keys are requested rarely, and mostly by the client that is adding the names.
    long partialCooldown = state.contended && !key.siblings() ? PARTIAL_COOLDOWN_NANOS : 0;
    long cooldown = key.isPartial() ? partialCooldown : cooldownNanos;
    return nowNanos - state.changedNanos < cooldown || state.changedNanos - readNanos >= 0;
  }
}
