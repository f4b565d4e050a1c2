package io.skerry.fuse;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Says once a day that a mount will be shut out soon: it may run for longer than a certificate
/// lives.
final class CredentialExpiryWarner {
  private static final Duration AHEAD = Duration.ofDays(14);
  private static final Duration PAUSE = Duration.ofDays(1);

  private Instant next = Instant.MIN;

  /// The line for the log, if one is due.
  Optional<String> line(Instant now, Instant accessEnds) {
    if (now.isBefore(next) || now.plus(AHEAD).isBefore(accessEnds)) {
      return Optional.empty();
    }
    next = now.plus(PAUSE);
    return Optional.of(
        "warning: access to the cluster ends at "
            + accessEnds
            + "; run skerry join with a new token and this mount's configuration file"
            + " (SKERRY_CONFIG), or, if it acts by an access token, mount again");
  }
}
