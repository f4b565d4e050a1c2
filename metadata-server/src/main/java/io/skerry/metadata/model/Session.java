package io.skerry.metadata.model;

import java.util.List;

/// A client's lease with this group. Its end is a committed change.
///
/// @param principal who opened it ("user/alice"), with the scope of his token behind a space if it
///   has one; nobody else may use it
/// @param answeredBelow request numbers below it need no stored outcome any more
/// @param delegations whether the client keeps answers in memory
/// @param locks rows of locks that it has
/// @param awaitedIn placement groups in which it has stored chunks that it could not commit without
///   the members that leave
public record Session(
    long id,
    String principal,
    long answeredBelow,
    long openedAtMillis,
    boolean delegations,
    int locks,
    List<Integer> awaitedIn)
    implements Row {
  public Session {
    awaitedIn = List.copyOf(awaitedIn);
  }

  /// One without locks.
  public Session(
      long id, String principal, long answeredBelow, long openedAtMillis, boolean delegations) {
    this(id, principal, answeredBelow, openedAtMillis, delegations, 0, List.of());
  }

  /// One of a client that keeps nothing.
  public Session(long id, String principal, long answeredBelow, long openedAtMillis) {
    this(id, principal, answeredBelow, openedAtMillis, false);
  }

  /// Who opened it, by whatever token.
  public String opener() {
    return principal.split(" ", 2)[0];
  }

  public static RowKey<Session> key(long id) {
    return new RowKey<>(Table.SESSION, new KeyBytes().int64(id).done());
  }

  /// All sessions of the group.
  public static RowRange<Session> all() {
    return RowRange.all(Table.SESSION, new byte[0]);
  }

  public Session withPrincipal(String other) {
    return new Session(id, other, answeredBelow, openedAtMillis, delegations, locks, awaitedIn);
  }

  public Session withAnsweredBelow(long number) {
    return new Session(id, principal, number, openedAtMillis, delegations, locks, awaitedIn);
  }

  public Session withLocks(int count) {
    return new Session(id, principal, answeredBelow, openedAtMillis, delegations, count, awaitedIn);
  }

  public Session withAwaitedIn(List<Integer> groups) {
    return new Session(id, principal, answeredBelow, openedAtMillis, delegations, locks, groups);
  }

  @Override
  public RowKey<Session> key() {
    return key(id);
  }
}
