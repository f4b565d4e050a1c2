package io.skerry.proto.types;

import java.time.Duration;
import java.util.Optional;

/// The status of a sync job, as reported to the cluster. Text must not contain control characters;
/// [#printable] prepares text that may. Immutable.
///
/// @param id identifies the job among those of its user, on all devices: 1 to 64 ASCII letters,
///   digits, dots, hyphens or underscores, such as a UUID
/// @param name 1 to 255 characters
/// @param device the machine that runs the job; 1 to 255 characters
/// @param path the synchronized cluster path; 1 to 4,096 characters
/// @param sinceLastSuccess how long ago both sides last agreed; empty if never or unknown, in which
///   case the cluster keeps the time that it has
/// @param interval the longest expected time between two reports of a success; positive
/// @param pendingFiles number of files that remain to be transferred
/// @param pendingBytes their size
/// @param errors number of paths that could not be synchronized
/// @param conflicts number of unresolved conflicts
/// @param message explains the state; at most 1,024 characters
public record SyncJobStatus(
    String id,
    String name,
    String device,
    String path,
    State state,
    Optional<Duration> sinceLastSuccess,
    Duration interval,
    long pendingFiles,
    long pendingBytes,
    long errors,
    long conflicts,
    String message) {
  private static final int PRINTABLE_LENGTH = 255;

  /// What a job is doing. The names are persisted.
  public enum State {
    STARTING,
    SYNCING,
    IDLE,
    OFFLINE,
    /// The job needs a decision or a correction from its user.
    ATTENTION,
    FAILED,
    /// Paused by its user. A paused job is never overdue.
    PAUSED
  }

  /// Returns a copy with another age of the last success.
  public SyncJobStatus withSinceLastSuccess(Optional<Duration> age) {
    return new SyncJobStatus(
        id,
        name,
        device,
        path,
        state,
        age,
        interval,
        pendingFiles,
        pendingBytes,
        errors,
        conflicts,
        message);
  }

  /// Replaces control characters with `?` and shortens text to 255 characters, which makes it valid
  /// as a name, device, path or message.
  public static String printable(String text) {
    String line = text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]", "?");
    return line.length() <= PRINTABLE_LENGTH
        ? line
        : line.substring(0, PRINTABLE_LENGTH - 3) + "...";
  }
}
