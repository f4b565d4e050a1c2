package io.skerry.fuse;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Warns once a day when the mount's credentials are about to expire, since a mount can outlive its
/// certificate.
final class CredentialExpiryWarner {
  private static final Duration WARNING_PERIOD = Duration.ofDays(14);
  private static final Duration INTERVAL = Duration.ofDays(1);

  private Instant nextWarning = Instant.MIN;

  /// Returns a log message if a warning is due.
  Optional<String> warningIfDue(Instant now, Instant expiresAt) {
    if (now.isBefore(nextWarning) || now.plus(WARNING_PERIOD).isBefore(expiresAt)) {
      return Optional.empty();
    }
    nextWarning = now.plus(INTERVAL);
    return Optional.of(
        "warning: cluster credentials expire at "
            + expiresAt
            + "; run skerry join with a new token and this mount's configuration file"
            + " (SKERRY_CONFIG), or remount if the mount uses an access token");
  }
}
