package io.skerry.mirror;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Polls one side's row, keeps its fence and sends it status reports. Each side has its own
/// monitor, so an unreachable cluster does not delay the other. Thread-safe.
final class SideMonitor {
  private static final Duration SILENCE = Duration.ofSeconds(5);
  private static final Duration MIN_REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_REPORT_INTERVAL = Duration.ofSeconds(10);

  /// The time that another service gets to take the second fence too.
  private static final Duration TAKEOVER_GRACE = Duration.ofSeconds(3);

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
    /// The fence was held and is no longer.
    LOST,
    /// The identity was revoked or replaced.
    REFUSED,
    DELETED,
    FAILED
  }

  private final LinkSide side;
  private final LinkDirectory.Side identity;
  private final Stopwatch sinceContact = new Stopwatch();
  private final Stopwatch sinceChange = new Stopwatch();
  private final Stopwatch sinceReport = new Stopwatch();
  private final Stopwatch sinceNoRequest = new Stopwatch();
  private volatile State state = State.STARTING;
  private volatile String failure = "";
  private @Nullable MirrorReport reported;

  /// The epoch at which the fence was last held; 0 if never.
  private long heldEpoch;

  SideMonitor(LinkSide side, LinkDirectory.Side identity) {
    this.side = side;
    this.identity = identity;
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

  boolean isSuperseded() {
    return state == State.LOST || (state == State.REFUSED && sinceChange.exceeds(PAIRING_GRACE));
  }

  /// Returns why the service cannot use this side.
  Optional<String> problem() {
    String reason =
        failure.isEmpty() && sinceContact.exceeds(SILENCE) ? "the cluster is unreachable" : failure;
    return reason.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "/%s at %s: %s".formatted(identity.namespace(), identity.servers().get(0), reason));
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
      } else if (row.held() || mayAcquire(row, other)) {
        heldEpoch = (row.held() ? row : side.acquire()).epoch();
        enter(State.HELD, "");
      } else {
        enter(State.LOST, "another process has taken over the link");
      }
    } catch (SkerryException e) {
      State next =
          switch (e.errorCode()) {
            case MIRROR_DELETED -> State.DELETED;
            case UNAUTHENTICATED -> State.REFUSED;
            default -> State.FAILED;
          };
      enter(next, LinkSession.describe(e));
    }
  }

  /// Another service takes both fences. A failover, a restore or a rollback takes only one.
  private boolean mayAcquire(MirrorLink row, SideMonitor other) {
    // The poll that noticed the loss has canceled the round, which must not get the new fence.
    boolean noticed = state == State.LOST || state == State.PROMOTING;
    return heldEpoch == 0
        || (noticed && row.promoted() && row.epoch() > heldEpoch && other.state != State.LOST)
        || (state == State.LOST
            && sinceChange.exceeds(TAKEOVER_GRACE)
            && other.state == State.HELD
            && !other.sinceContact.exceeds(TAKEOVER_GRACE.dividedBy(2)));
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
