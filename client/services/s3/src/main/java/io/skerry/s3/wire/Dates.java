package io.skerry.s3.wire;

import java.time.Instant;
import java.util.Optional;
import org.eclipse.jetty.http.DateGenerator;
import org.eclipse.jetty.http.HttpDateTime;

/// Times in HTTP headers.
public final class Dates {
  /// The end of the year 9999.
  private static final long MAX_SECONDS = 253_402_300_799L;

  private Dates() {}

  /// Returns seconds since the epoch, within the range that clients can parse. A file can have any
  /// modification time.
  public static long seconds(Instant time) {
    return Math.clamp(time.getEpochSecond(), 0, MAX_SECONDS);
  }

  public static String format(Instant time) {
    return DateGenerator.formatDate(Instant.ofEpochSecond(seconds(time)));
  }

  /// Returns empty if the text is not an HTTP date.
  public static Optional<Instant> parse(String text) {
    long millis = text.isEmpty() ? -1 : HttpDateTime.parseToEpoch(text);
    return millis == -1 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }
}
