package io.skerry.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The progress of a namespace's latest re-encryption.
///
/// @param started file keys created before this time are old
/// @param scanning whether the initial scan may still add to `pendingFiles`
/// @param pendingFiles number of files known to need work
/// @param rewrittenBytes file data rewritten so far
/// @param totalBytes the namespace's usage at the start, which estimates the data to rewrite
/// @param waitingFor what prevents all progress, with the remedy
/// @param blockedFiles up to 100 pending files that need attention; empty in a [KeyStatus]
public record ReencryptionStatus(
    Instant started,
    boolean scanning,
    long pendingFiles,
    long rewrittenBytes,
    long totalBytes,
    Optional<String> waitingFor,
    List<BlockedFile> blockedFiles) {
  /// A file that is open under an old key or cannot be rewritten.
  ///
  /// @param path the absolute path, or a description if the file has none
  /// @param reason the cause and the remedy
  public record BlockedFile(String path, String reason) {}

  /// Copies the list.
  public ReencryptionStatus {
    blockedFiles = List.copyOf(blockedFiles);
  }

  /// Returns whether no current file, including those in the trash, depends on an old key.
  /// Restoring old data from a snapshot or file version makes this false until that data is
  /// rewritten too.
  public boolean isComplete() {
    return !scanning && pendingFiles == 0;
  }
}
