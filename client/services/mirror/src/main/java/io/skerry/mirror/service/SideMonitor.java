package io.skerry.mirror.service;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.mirror.service.Takeover.Holder;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Polls one side's row, keeps its fence and sends it status reports. Each side has its own
/// monitor, so an unreachable cluster does not delay the other. Thread-safe.
final class SideMonitor {
  private static final Duration SILENCE = Duration.ofSeconds(5);
  private static final Duration MIN_REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_REPORT_INTERVAL = Duration.ofSeconds(10);

  /// How long the last response of a cluster tells who holds its fence.
  private static final Duration FRESH = Duration.ofSeconds(3);

  /// The time that a new pairing on this machine gets to store its identities.
  private static final Duration PAIRING_GRACE = Duration.ofSeconds(15);

  /// How long a request waits for the other cluster.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  /// The result of the last poll.
  enum State {
    STARTING,
    HELD,
    /// An administrator holds the fence for a failover.
    PROMOTING,
    /// Another client has the fence, and this service waits for its turn.
    STANDBY,
    /// The identity was revoked or replaced.
    REFUSED,
    DELETED,
    FAILED
  }

  private final String service;
  private final LinkSide side;
  private final LinkDirectory.Side identity;
  private final Stopwatch sinceContact = new Stopwatch();
  private final Stopwatch sinceChange = new Stopwatch();
  private final Stopwatch sinceReport = new Stopwatch();
  private final Stopwatch sinceNoRequest = new Stopwatch();
  private volatile State state = State.STARTING;
  private volatile String failure = "";
  private @Nullable MirrorReport reported;

  private volatile boolean everHeld;

  /// The holders of this fence and of the other, and for how long they have been the same.
  private List<Holder> holders = List.of();

  private final Stopwatch sinceOtherHolders = new Stopwatch();

  /// @param service the name of this service
  SideMonitor(LinkSide side, LinkDirectory.Side identity, String service) {
    this.side = side;
    this.identity = identity;
    this.service = service;
  }

  State state() {
    return state;
  }

  /// Returns how long ago the cluster last returned the row.
  Duration silence() {
    return sinceContact.elapsed();
  }

  /// Returns whether a request at this side should fail because the other cannot be used.
  boolean hasRequestStalledBy(SideMonitor other) {
    return state == State.HELD
        && (other.state == State.REFUSED
            || (sinceNoRequest.exceeds(REQUEST_TIMEOUT)
                && other.sinceContact.exceeds(REQUEST_TIMEOUT)));
  }

  /// Returns whether the first poll is outstanding, or the fence is about to be taken over.
  boolean isUndecided() {
    return state == State.STARTING || (state == State.STANDBY && holder() == Holder.SILENT_SERVICE);
  }

  boolean isSuperseded() {
    return state == State.REFUSED && sinceChange.exceeds(PAIRING_GRACE);
  }

  /// Returns why the service cannot use this side.
  Optional<String> problem() {
    String reason =
        failure.isEmpty() && sinceContact.exceeds(SILENCE) ? "the cluster is unreachable" : failure;
    return reason.isEmpty() ? Optional.empty() : Optional.of(identity.describe() + ": " + reason);
  }

  synchronized void poll(SideMonitor other) {
    try {
      MirrorLink row = side.refresh();
      sinceContact.restart();
      if (Requests.pending(row).isEmpty()) {
        sinceNoRequest.restart();
      }
      if (!row.principal().equals(identity.principal())) {
        enter(State.REFUSED, "the link was paired again, which replaced this credential");
      } else if (row.role() == Role.PROMOTING) {
        enter(State.PROMOTING, "");
      } else if (row.held()) {
        enter(State.HELD, "");
      } else if (mayAcquire(other)) {
        side.acquire(service);
        everHeld = true;
        reported = null;
        enter(State.HELD, "");
      } else {
        String holder = row.status().service();
        enter(
            State.STANDBY, "standing by" + (holder.isEmpty() ? "" : " for the service " + holder));
      }
    } catch (SkerryException e) {
      State next =
          switch (e.errorCode()) {
            case MIRROR_DELETED -> State.DELETED;
            case UNAUTHENTICATED -> State.REFUSED;
            default -> State.FAILED;
          };
      enter(next, LinkFailures.describe(e));
    }
  }

  private Holder holder() {
    return side.cached()
        .filter(_ -> !sinceContact.exceeds(FRESH))
        .map(row -> Takeover.holder(row, service, !everHeld))
        .orElse(Holder.UNKNOWN);
  }

  private boolean mayAcquire(SideMonitor other) {
    List<Holder> current = List.of(holder(), other.holder());
    if (!current.equals(holders) || state != State.STANDBY) {
      holders = current;
      sinceOtherHolders.restart();
    }
    boolean decisive = identity.principal().compareTo(other.identity.principal()) < 0;
    // The poll that notices a loss cancels the round, which must not get the new fence.
    return (!everHeld || state == State.STANDBY || state == State.PROMOTING)
        && Takeover.delay(current.getFirst(), current.getLast(), decisive)
            .filter(sinceOtherHolders::exceeds)
            .isPresent();
  }

  private void enter(State next, String reason) {
    if (next != state) {
      sinceChange.restart();
    }
    failure = reason;
    state = next;
  }

  /// Sends a report if it is `urgent`, has changed or is overdue.
  synchronized void report(Supplier<MirrorReport> status, boolean urgent) {
    MirrorReport report = status.get();
    Duration interval = report.equals(reported) ? MAX_REPORT_INTERVAL : MIN_REPORT_INTERVAL;
    if (state == State.HELD && (urgent || reported == null || sinceReport.exceeds(interval))) {
      try {
        side.report(report);
        reported = report;
        sinceReport.restart();
      } catch (SkerryException e) {
        // The next poll finds the cause, and the report is sent again.
      }
    }
  }
}
