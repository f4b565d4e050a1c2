package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// The range of file timestamps, which are stored as signed 64-bit nanoseconds since the epoch.
/// Thread-safe.
public final class Timestamps {
  /// The earliest timestamp, in the year 1677.
  public static final Instant MIN = Instant.EPOCH.plusNanos(Long.MIN_VALUE);

  /// The latest timestamp, in the year 2262.
  public static final Instant MAX = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

  private Timestamps() {}

  /// Converts a time to nanoseconds since the epoch.
  ///
  /// @param path the file to name in an error
  /// @throws SkerryException INVALID_ARGUMENT if the time is before [#MIN] or after [#MAX]
  public static long toNanos(String path, Instant time) throws SkerryException {
    if (time.isBefore(MIN) || time.isAfter(MAX)) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT,
          path,
          "timestamp " + time + " is out of range (" + MIN + " to " + MAX + ")");
    }
    // In the earliest second the product overflows, and the addition wraps it back.
    return time.getEpochSecond() * 1_000_000_000L + time.getNano();
  }

  /// Like [#toNanos(String, Instant)], for a time that may be absent.
  public static OptionalLong toNanos(String path, Optional<Instant> time) throws SkerryException {
    return time.isPresent() ? OptionalLong.of(toNanos(path, time.get())) : OptionalLong.empty();
  }

  /// Returns the time if it is in range, and otherwise the nearest whole second that is, as Linux
  /// file systems do.
  public static Instant clamp(Instant time) {
    if (time.isBefore(MIN)) {
      return Instant.ofEpochSecond(MIN.getEpochSecond() + 1);
    }
    return time.isAfter(MAX) ? Instant.ofEpochSecond(MAX.getEpochSecond()) : time;
  }
}
