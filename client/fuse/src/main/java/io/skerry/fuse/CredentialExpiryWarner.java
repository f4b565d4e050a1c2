package io.skerry.fuse;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Warns once a day when the mount's credentials are about to expire, since a mount can outlive its
/// certificate.
final class CredentialExpiryWarner {
  private static final Duration AHEAD = Duration.ofDays(14);
  private static final Duration PAUSE = Duration.ofDays(1);

  private Instant next = Instant.MIN;

  /// Returns a log message if a warning is due.
  Optional<String> line(Instant now, Instant accessEnds) {
    if (now.isBefore(next) || now.plus(AHEAD).isBefore(accessEnds)) {
      return Optional.empty();
    }
    next = now.plus(PAUSE);
    return Optional.of(
        "warning: cluster credentials expire at "
            + accessEnds
            + "; run skerry join with a new token and this mount's configuration file (SKERRY_CONFIG), or remount if the mount uses an access token");
  }
}
