package io.skerry.metadata.model.file;

/// The earlier versions of a file that are prefixes of its current one.
///
/// @param span the distance from the oldest of them to the current version
/// @param beforeGap with `afterGap`, the versions around the numbers that a new leader skipped,
///   which may have belonged to other data before a rollback; both 0 if there is no such gap
public record Appends(long span, long beforeGap, long afterGap) {
  public static final Appends NONE = new Appends(0, 0, 0);

  /// Returns the value after an append. A second gap drops the versions before the first.
  Appends plus(long version, long next) {
    if (next == version + 1) {
      return new Appends(span + 1, beforeGap, afterGap);
    }
    return new Appends(next - Math.max(version - span, afterGap), version, next);
  }

  boolean includes(long earlier, long current) {
    return earlier <= current
        && earlier >= current - span
        && (earlier <= beforeGap || earlier >= afterGap);
  }
}
