package io.skerry.mirror.access;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.sync.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Carries the accounts, credentials and policy of a link's source to its other side, in both
/// directions for a two-way link (ADR 0053). Withdrawals always flow both ways (ADR 0068).
/// Thread-safe.
public final class AccessRelay {
  /// After this long, an unchanged document is imported again to undo the target's drift.
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

  private static final int MAX_ATTEMPTS = 3;
  private static final int MAX_LOGGED = 1_000;

  /// A document that the other side has applied completely.
  private record Applied(long sequence, Stopwatch age) {}

  private final Link link;
  private final LinkAccounts accounts;

  // Guarded by this.
  private final Map<Side, Applied> applied = new EnumMap<>(Side.class);
  private final Set<String> logged = new HashSet<>();

  private volatile String failure = "";

  public AccessRelay(Link link) {
    this.link = link;
    accounts = new LinkAccounts(link, this::attempt);
  }

  /// Runs the first exchange of a pairing, and returns the notices of both sides.
  public static List<String> introduce(Link link, Set<String> merge) throws IOException {
    link.local().refresh();
    link.remote().refresh();
    Set<String> notices = new LinkedHashSet<>();
    var relay =
        new AccessRelay(new Link(link.directory(), link.local(), link.remote(), notices::add));
    try {
      relay.exchange(merge);
    } catch (IOException e) {
      // The service repeats the exchange, but cannot merge.
      if (!merge.isEmpty()) {
        throw e;
      }
      notices.add(relay.failure());
    }
    if (!merge.isEmpty() && Stream.of(Side.values()).noneMatch(relay::sends)) {
      notices.add("no accounts were merged, because neither side is a replica at present");
    }
    return List.copyOf(notices);
  }

  public LinkAccounts accounts() {
    return accounts;
  }

  /// Returns why the last exchange failed, or an empty string.
  public String failure() {
    return failure;
  }

  /// Exchanges what has changed. A failure is only recorded.
  public void attempt() {
    try {
      exchange();
    } catch (IOException e) {
      // See failure().
    }
  }

  /// Exchanges what has changed, which takes a few small requests if nothing has.
  public void exchange() throws IOException {
    exchange(Set.of());
  }

  /// Exchanges everything, because a role change makes the result permanent.
  public synchronized void exchangeAll() throws IOException {
    applied.clear();
    exchange();
  }

  /// @param merge see [MirroredAccess#apply]
  public synchronized void exchange(Set<String> merge) throws IOException {
    List<SkerryException> failures = new ArrayList<>();
    for (Side source : Side.values()) {
      try {
        retrying(_ -> sendWithdrawals(source));
      } catch (SkerryException e) {
        // A cluster that runs 0.1.0 does not know the methods.
        if (e.errorCode() != ErrorCode.NOT_SUPPORTED && e.errorCode() != ErrorCode.ROLE_REFUSED) {
          failures.add(e);
        }
      }
    }
    Set<String> names = merge;
    for (Side source : Side.values()) {
      if (!sends(source)) {
        applied.remove(source);
        continue;
      }
      try {
        send(source, names);
        // The reverse direction of a two-way link learns the merges from the document.
        names = Set.of();
      } catch (SkerryException e) {
        applied.remove(source);
        accounts.invalidate();
        failures.add(e);
      }
    }
    failure =
        failures.isEmpty()
            ? ""
            : "cannot copy accounts and roles: " + failures.getFirst().getMessage();
    if (!failures.isEmpty()) {
      throw new IOException(failure, failures.getFirst());
    }
  }

  private boolean sends(Side side) {
    MirrorLink source = link.on(side).row();
    Role target = link.on(side.other()).row().role();
    return (target == Role.REPLICA || target == Role.PEER)
        && (source.role().isWritable() || MirrorPlanner.isFrozen(source, FreezeReason.SWITCHOVER));
  }

  private void sendWithdrawals(Side source) throws SkerryException {
    MirrorLink from = link.on(source).row();
    MirrorLink to = link.on(source.other()).row();
    byte[] page = new byte[0];
    do {
      Optional<MirroredAccess.Received> received =
          link.on(source.other()).access().importWithdrawals(to.namespace(), to.id(), page);
      if (received.isEmpty()) {
        return;
      }
      page =
          link.on(source).access().exportWithdrawals(from.namespace(), from.id(), received.get());
    } while (page.length > 0);
  }

  private void send(Side source, Set<String> merge) throws SkerryException {
    retrying(last -> {
      if (sends(source)) {
        sendOnce(source, merge, last);
      }
    });
  }

  private interface Transfer {
    void run(boolean lastAttempt) throws SkerryException;
  }

  /// A conflict means that a role, the recovery point or a key changed between two requests.
  private void retrying(Transfer transfer) throws SkerryException {
    for (int attempt = 1; ; attempt++) {
      try {
        transfer.run(attempt == MAX_ATTEMPTS);
        return;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        link.local().refresh();
        link.remote().refresh();
        new SiteRelay(link).relay();
      }
    }
  }

  /// A source that was rolled back has older access than its replica, and cannot name the shared
  /// directories. The replica keeps what it has until an administrator decides.
  private boolean isRolledBack(Side source, String recoveryPoint) throws SkerryException {
    return !recoveryPoint.isEmpty()
        && !link.on(source).hasSnapshot(recoveryPoint)
        && !MirrorPlanner.mayOverwrite(
            link.on(source).refresh(), link.on(source.other()).refresh());
  }

  private void sendOnce(Side source, Set<String> merge, boolean renumber) throws SkerryException {
    MirrorLink from = link.on(source).row();
    MirrorLink to = link.on(source.other()).row();
    long known =
        Optional.ofNullable(applied.get(source))
            .filter(it -> !it.age().exceeds(REPEAT_INTERVAL))
            .map(Applied::sequence)
            .orElse(0L);
    String snapshot = to.recoveryPoint().map(MirrorRecoveryPoint::snapshot).orElse("");
    MirroredAccess.Document document =
        link.on(source)
            .access()
            .export(
                from.namespace(),
                from.id(),
                new MirroredAccess.Selection(known, snapshot, renumber));
    if (document.content().isEmpty()) {
      return;
    }
    applied.remove(source);
    if (isRolledBack(source, snapshot)) {
      return;
    }
    MirroredAccess.Imported result =
        link.on(source.other()).access().apply(to.namespace(), to.id(), document, merge);
    accounts.invalidate();
    if (result.complete()) {
      applied.put(source, new Applied(document.sequence(), new Stopwatch()));
    }
    if (logged.size() > MAX_LOGGED) {
      logged.clear();
    }
    Stream.concat(
            result.notices().stream(), result.omissions().stream().map(it -> "not mirrored: " + it))
        .filter(logged::add)
        .forEach(it -> link.log().accept("at " + from.peer().siteName() + ", " + it));
  }
}
