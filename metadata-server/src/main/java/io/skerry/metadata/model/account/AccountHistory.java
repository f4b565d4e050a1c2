package io.skerry.metadata.model.account;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The changes to an account that clusters exchange through mirror links. Every number only grows,
/// so the greater one is the newer. Immutable.
///
/// @param life counts creations and deletions: odd while the account exists, and 0 if only its ID
///   is known
/// @param revokedAtMillis the last revocation, by the clock of the cluster that made it
/// @param memberships counts a user's additions to and removals from each supplementary group, by
///   gid: odd for a member
/// @param ranges the uids that a user may impersonate, as numbered at its home
@RecordBuilder
public record AccountHistory(
    int life,
    long revokedAtMillis,
    SortedMap<Integer, Integer> memberships,
    int rangesVersion,
    List<IdRange> ranges)
    implements AccountHistoryBuilder.With {
  public static final AccountHistory RESERVED =
      new AccountHistory(0, 0, new TreeMap<>(), 0, List.of());

  public AccountHistory {
    memberships = Collections.unmodifiableSortedMap(new TreeMap<>(memberships));
    ranges = List.copyOf(ranges);
  }

  /// Returns whether a counter stands for an existing account or membership.
  public static boolean isOn(int counter) {
    return (counter & 1) == 1;
  }

  /// Returns the least counter from `counter` on that stands for the given state.
  public static int advance(int counter, boolean on) {
    return isOn(counter) == on ? counter : counter + 1;
  }

  public boolean exists() {
    return isOn(life);
  }

  public AccountHistory withRevokedAt(long millis) {
    return withRevokedAtMillis(millis);
  }

  public AccountHistory withRanges(int version, List<IdRange> changed) {
    return with().rangesVersion(version).ranges(changed).build();
  }
}
