package io.skerry.proto.types;

/// The snapshot schedule of a namespace and the limits on its history. At a limit, the oldest file
/// versions are deleted and new snapshots are refused. Immutable and thread-safe.
///
/// @param hourly number of hourly snapshots to keep; 0 disables them
/// @param daily number of daily snapshots to keep; 0 disables them
/// @param weekly number of weekly snapshots to keep; 0 disables them
/// @param maxBytes limit on the data that only snapshots and file versions use; 0 if unlimited
/// @param maxRows limit on the number of history rows; 0 if unlimited
public record HistoryPolicy(int hourly, int daily, int weekly, long maxBytes, long maxRows) {
  /// No schedule and no limits.
  public static final HistoryPolicy NONE = new HistoryPolicy(0, 0, 0, 0, 0);

  /// Returns whether this many history-only bytes or history rows exceed a limit.
  public boolean isExceededBy(long bytes, long rows) {
    return (maxBytes != 0 && bytes > maxBytes) || (maxRows != 0 && rows > maxRows);
  }
}
