package io.skerry.sync.internal.plan;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;

/// The entries of both sides at one path.
public record Entries(Entry local, Entry remote) {
  /// Nothing on either side.
  public static final Entries ABSENT = new Entries(Entry.ABSENT, Entry.ABSENT);

  /// Returns `entry` on `side` and `other` on the opposite side.
  public static Entries of(Side side, Entry entry, Entry other) {
    return side == Side.LOCAL ? new Entries(entry, other) : new Entries(other, entry);
  }

  /// Returns the entry of one side.
  public Entry on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Returns a copy with another entry on one side.
  public Entries with(Side side, Entry entry) {
    return of(side, entry, on(side.other()));
  }

  /// Returns whether at least one side has this type.
  public boolean anyIs(Entry.Type type) {
    return local.type() == type || remote.type() == type;
  }
}
