package io.skerry.client;

import java.util.List;

/// What adding or removing a share did.
///
/// @param changed 1 if the share was added, changed or removed; 0 if it was as requested already
/// @param opened always 0, like `restricted` and `unreadable`: a share changes nothing in its tree
/// @param openedPaths always empty
public record ShareUpdate(
    long changed, long opened, List<String> openedPaths, long restricted, long unreadable) {
  public ShareUpdate {
    openedPaths = List.copyOf(openedPaths);
  }
}
