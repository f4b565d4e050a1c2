package io.skerry.client;

import java.util.List;
import java.util.Optional;

/// One step of [FileSystem#search]. It can have no matches without being the last.
///
/// @param inaccessible number of directories that were skipped, because the caller may not list
///   them
/// @param next the cursor of the following step; empty after the last one
public record SearchPage(List<FileStatus> matches, long inaccessible, Optional<String> next) {
  public SearchPage {
    matches = List.copyOf(matches);
  }
}
