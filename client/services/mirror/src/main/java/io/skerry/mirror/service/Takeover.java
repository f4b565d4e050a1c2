package io.skerry.mirror.service;

import io.skerry.client.admin.MirrorLink;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Decides when a service takes a fence that it does not hold. Fences keep the link safe whatever
/// is decided here; these rules only keep several services from interrupting each other.
public final class Takeover {
  /// A service that holds a fence reports every ten seconds.
  public static final Duration SILENCE = Duration.ofSeconds(15);

  /// The time that a service gets to report to a cluster that has just returned, or to take its
  /// second fence.
  private static final Duration GRACE = Duration.ofSeconds(5);

  /// Who has the fence of one side.
  enum Holder {
    THIS_SERVICE,
    /// An administrator, an earlier run of this service, or no client at all.
    NO_SERVICE,
    SILENT_SERVICE,
    ACTIVE_SERVICE,
    /// The cluster does not respond.
    UNKNOWN
  }

  private Takeover() {}

  /// Names the service of a link's directory. Only one process at a time can have that name.
  public static String serviceName(Path directory) {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = System.getenv().getOrDefault("HOSTNAME", "localhost");
    }
    return host + ':' + directory.toAbsolutePath().normalize();
  }

  /// @param restarted whether the service has yet to hold this fence. Otherwise a holder with its
  ///   name is a clone of its machine.
  static Holder holder(MirrorLink row, String name, boolean restarted) {
    String service = row.status().service();
    if (row.held()) {
      return Holder.THIS_SERVICE;
    } else if (service.isEmpty() || (restarted && service.equals(name))) {
      return Holder.NO_SERVICE;
    }
    return row.status().sinceReport().filter(age -> age.compareTo(SILENCE) < 0).isPresent()
        ? Holder.ACTIVE_SERVICE
        : Holder.SILENT_SERVICE;
  }

  public static boolean isServedElsewhere(MirrorLink row, String name) {
    return holder(row, name, true) == Holder.ACTIVE_SERVICE;
  }

  /// Returns for how long the two holders must stay the same before the service takes a side's
  /// fence; empty if it must not.
  ///
  /// @param decisive true for one side of each link. If two services hold one fence each, the
  ///   holder of this side acts first, and the other only if that one cannot reach both clusters.
  static Optional<Duration> delay(Holder here, Holder there, boolean decisive) {
    return switch (here) {
      case NO_SERVICE -> Optional.of(there == Holder.ACTIVE_SERVICE ? GRACE : Duration.ZERO);
      case SILENT_SERVICE -> Optional.of(there == Holder.THIS_SERVICE ? Duration.ZERO : GRACE);
      case ACTIVE_SERVICE ->
          Optional.of(decisive ? GRACE.multipliedBy(2) : GRACE)
              .filter(_ -> there == Holder.THIS_SERVICE);
      case THIS_SERVICE, UNKNOWN -> Optional.empty();
    };
  }
}
