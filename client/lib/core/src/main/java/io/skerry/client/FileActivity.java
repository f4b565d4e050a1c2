package io.skerry.client;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Who changed what, through any front end. Obtained from [FileSystem#activity]. Thread-safe.
///
/// A path selects a file or tree, and whatever had that path at the time, so it need not exist any
/// more. The caller sees the changes in directories that the caller could list then and can now.
/// `Undo` in the module `skerry-transfer` reverses changes.
public interface FileActivity {
  /// Returns changes, newest first. The page is full unless it is the last.
  ///
  /// @param position a [Page#next], or 0 to start
  /// @param limit the maximum number of entries; must be positive
  /// @throws SkerryException NOT_FOUND if the path does not exist and has no such changes
  @Routed(NAMESPACE)
  Page list(String path, ActivityFilter filter, long position, int limit) throws SkerryException;

  /// Counts the changes that [#list] would return. The authors are ordered by their last change,
  /// newest first.
  @Routed(NAMESPACE)
  List<ActivityTotals> summarize(String path, ActivityFilter filter) throws SkerryException;

  /// @param next the position of the following page; 0 if there is none
  /// @param retainedSince present if the changes before this time are no longer recorded
  record Page(List<ActivityEntry> entries, long next, Optional<Instant> retainedSince) {}
}
