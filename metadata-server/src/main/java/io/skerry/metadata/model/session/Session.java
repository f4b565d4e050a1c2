package io.skerry.metadata.model.session;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// A client's lease with this metadata group. Expiry is a committed change.
///
/// @param principal the only principal that may use the session ("user/alice"), followed by a space
///   and the token scope if there is one
/// @param acknowledgedBelow the client has received the responses to all lower request numbers, so
///   their outcomes can be deleted
/// @param delegations whether the client caches metadata
/// @param locks number of lock rows that the session owns
/// @param blockedGroups placement groups in which the session has uncommitted chunks that need
///   leaving members to reach the write quorum
/// @param fencedThrough the highest fencing token whose locks were released by lease expiry
/// @param client how the client described itself; empty if unknown
@RecordBuilder
public record Session(
    long id,
    String principal,
    long acknowledgedBelow,
    long openedAtMillis,
    boolean delegations,
    int locks,
    List<Integer> blockedGroups,
    long fencedThrough,
    String client)
    implements Row, SessionBuilder.With {
  public Session {
    blockedGroups = List.copyOf(blockedGroups);
  }

  /// Creates a session without locks.
  public Session(
      long id, String principal, long acknowledgedBelow, long openedAtMillis, boolean delegations) {
    this(id, principal, acknowledgedBelow, openedAtMillis, delegations, 0, List.of(), 0, "");
  }

  /// Returns the principal without the token scope.
  public String owner() {
    return principal.split(" ", 2)[0];
  }

  public static RowKey<Session> key(long id) {
    return new KeyBytes().int64(id).key(Table.SESSION);
  }

  public static RowRange<Session> all() {
    return RowRange.all(Table.SESSION);
  }

  @Override
  public RowKey<Session> key() {
    return key(id);
  }
}
