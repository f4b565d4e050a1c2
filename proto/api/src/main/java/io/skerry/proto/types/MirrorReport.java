package io.skerry.proto.types;

import java.time.Duration;
import java.util.List;

/// The status of a mirror link according to its service. The cluster replaces control characters in
/// text and shortens it to 1,024 characters. Immutable.
///
/// @param lag how long ago the other side was last known to be up to date; zero if it is now
/// @param backlogFiles number of files that remain to be transferred
/// @param backlogBytes their size
/// @param conflicts number of unresolved conflicts
/// @param divergent number of paths that differ although they should not
/// @param divergentPaths examples of these; the cluster keeps the first 20
/// @param error why the last round failed; empty if it succeeded
public record MirrorReport(
    Duration lag,
    long backlogFiles,
    long backlogBytes,
    long conflicts,
    long divergent,
    List<String> divergentPaths,
    String error) {
  /// The number of `divergentPaths` that the cluster keeps.
  public static final int MAX_PATHS = 20;

  /// The report of a link that is up to date.
  public static final MirrorReport IN_SYNC =
      new MirrorReport(Duration.ZERO, 0, 0, 0, 0, List.of(), "");

  public MirrorReport {
    divergentPaths = List.copyOf(divergentPaths);
  }
}
