package io.skerry.client.spi;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.ChangeEvent;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Replays and reverses changes (ADR 0071). Obtained from `FileSystem.extension`. Thread-safe.
public interface ChangeLog {
  /// Returns the next changes since the start of the filter's period, by any author, oldest first.
  /// The page may be empty although others follow.
  ///
  /// @param position a [Page#next], or the sequence number of a change; 0 to start
  /// @param everywhere whether to include the changes in the rest of the namespace
  @Routed(NAMESPACE)
  Page replay(String path, ActivityFilter filter, long position, boolean everywhere)
      throws SkerryException;

  /// Reverses changes in order. Each step is atomic and fails alone: with VERSION_CONFLICT or STALE
  /// if its entry has changed or moved, NOT_FOUND if no copy of the earlier state is left, and
  /// FILE_TOO_LARGE if it needs more than one request.
  ///
  /// @param path any path in the namespace
  /// @return for each step, its failure if it had one
  @Routed(NAMESPACE)
  List<Optional<SkerryException>> undo(String path, List<Step> steps) throws SkerryException;

  /// Returns the time by the clock of the namespace's leader.
  @Routed(NAMESPACE)
  Instant now(String path) throws SkerryException;

  /// @param next 0 on the last page
  /// @param exists whether the path exists
  /// @param retainedSince see `FileActivity.Page`
  record Page(List<Change> changes, long next, boolean exists, Optional<Instant> retainedSince) {}

  /// A change, and what is needed to reverse it.
  ///
  /// @param selected whether the filter selects it
  /// @param inside whether it concerns the requested file or tree
  /// @param undoes sequence number of the change that it reversed; otherwise 0
  record Change(
      long sequence,
      ChangeEvent.Kind kind,
      ActivityEntry entry,
      ChangeEvent.Subject subject,
      Prior prior,
      boolean selected,
      boolean inside,
      long undoes) {}

  /// The state before a change of content or a removal.
  ///
  /// @param version the data version; 0 for a change made before Skerry 0.2.0
  /// @param empty whether the file had no data, or the directory no entries
  /// @param trash the ID of the trash entry that a removal created; otherwise 0
  record Prior(long version, boolean empty, long trash) {}

  /// @param sequence the change to reverse, together with the later changes of that kind
  /// @param version the data version that a file must still have
  /// @param trash the trash entry that now holds a removed inode
  record Step(long sequence, long version, long trash) {}
}
