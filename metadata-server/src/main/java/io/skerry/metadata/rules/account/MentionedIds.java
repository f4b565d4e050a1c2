package io.skerry.metadata.rules.account;

import java.util.Collections;
import java.util.Set;

/// The uids and gids that files and roles mention, which no account may get automatically.
///
/// @param complete false if files that were stored before an upgrade may mention further IDs
public record MentionedIds(Set<Integer> uids, Set<Integer> gids, boolean complete) {
  /// For a cluster without files.
  public static final MentionedIds NONE =
      new MentionedIds(Collections.emptySet(), Collections.emptySet(), true);

  /// For a command that is not expected to assign an ID.
  public static final MentionedIds UNKNOWN =
      new MentionedIds(Collections.emptySet(), Collections.emptySet(), false);

  public boolean contains(boolean isGroup, int id) {
    return (isGroup ? gids : uids).contains(id);
  }
}
