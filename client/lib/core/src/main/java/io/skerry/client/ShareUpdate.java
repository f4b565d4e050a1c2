package io.skerry.client;

import java.util.List;

/// What adding or removing a share did to the ACLs of its tree.
///
/// @param changed number of entries whose ACLs changed
/// @param opened number of entries to which only their owner had access before
/// @param openedPaths the paths of the first few of them
/// @param restricted number of entries on which the grantee has less access than the share gives,
///   because their owner restricted them or the caller lacks that access too
/// @param unreadable number of directories that were skipped, because the caller may not list them
public record ShareUpdate(
    long changed, long opened, List<String> openedPaths, long restricted, long unreadable) {
  public ShareUpdate {
    openedPaths = List.copyOf(openedPaths);
  }
}
