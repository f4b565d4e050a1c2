package io.skerry.metadata.model.session;

import java.util.List;
import java.util.stream.Stream;

/// A session's exclusive access to the inodes whose IDs it has reserved (ADR 0044).
///
/// @param client identifies the holder's reads, which name no session
/// @param ranges the reserved IDs; not empty
/// @param ancestors the uncovered directories that have been above covered entries
public record WriteDelegation(
    long session, String principal, long client, List<Range> ranges, List<Long> ancestors) {
  /// A delegation with this many ancestors stops recording them, and every directory counts as one.
  public static final int MAX_ANCESTORS = 64;

  /// Consecutive inode IDs.
  public record Range(long first, int count) {}

  public WriteDelegation {
    if (ranges.isEmpty()) {
      throw new IllegalArgumentException("a write delegation has no inode IDs");
    }
    ranges = List.copyOf(ranges);
    ancestors = List.copyOf(ancestors);
  }

  /// Returns the first reserved inode ID, which identifies the delegation in its namespace.
  public long id() {
    return ranges.getFirst().first();
  }

  public boolean covers(long inode) {
    for (Range range : ranges) {
      if (inode >= range.first() && inode - range.first() < range.count()) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether an inode is covered or may have covered descendants.
  public boolean dependsOn(long inode) {
    return covers(inode) || ancestors.size() >= MAX_ANCESTORS || ancestors.contains(inode);
  }

  public WriteDelegation plusRange(Range range) {
    return new WriteDelegation(session, principal, client, append(ranges, range), ancestors);
  }

  public WriteDelegation plusAncestor(long directory) {
    return new WriteDelegation(session, principal, client, ranges, append(ancestors, directory));
  }

  private static <T> List<T> append(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
