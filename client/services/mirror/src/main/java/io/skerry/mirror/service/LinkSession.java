package io.skerry.mirror.service;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Rollbacks;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.access.AccessRelay;
import io.skerry.mirror.access.SiteRelay;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Action;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.mirror.rounds.ChangeTracker;
import io.skerry.mirror.rounds.ChangeTracker.Backlog;
import io.skerry.mirror.rounds.LinkProgress;
import io.skerry.mirror.rounds.RoundSchedule;
import io.skerry.mirror.rounds.Rounds;
import io.skerry.mirror.rounds.UpgradeMonitor;
import io.skerry.mirror.service.SideMonitor.State;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.ShellCommand;
import io.skerry.sync.Side;
import io.skerry.sync.SyncReport;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs a link with the identities of one pairing. The calling thread executes the planner's steps.
/// Background threads poll the rows, follow the change feeds and verify. Not thread-safe.
final class LinkSession implements Closeable {
  private static final long POLL_MILLIS = 500;
  private static final long ACCESS_MILLIS = 1_500;
  private static final long WITNESS_MILLIS = 10_000;
  private static final long JOIN_MILLIS = 2_000;

  private final Link link;
  private final SideMonitor local;
  private final SideMonitor remote;
  private final List<ChangeTracker> trackers = new ArrayList<>();
  private final LinkProgress progress;
  private final AccessRelay access;
  private final Rounds rounds;
  private final SiteRelay sites;
  private final LinkVerifier verifier;
  private final RoundSchedule schedule = new RoundSchedule();
  private final Stopwatch uptime = new Stopwatch();
  private final Semaphore wakeups = new Semaphore(0);
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<String> logged = new AtomicReference<>("");
  private volatile String error = "";
  private volatile String relayError = "";
  private volatile boolean closed;

  /// The revisions of the rows at which the last step failed; empty if it did not.
  private List<Long> failedAt = List.of();

  LinkSession(Link link) {
    this.link = link;
    String service = Takeover.serviceName(link.directory().path());
    local = new SideMonitor(link.local(), link.directory().local(), service);
    remote = new SideMonitor(link.remote(), link.directory().remote(), service);
    Path directory = link.directory().path();
    trackers.add(new ChangeTracker(link.local(), directory.resolve("local.cursor"), this::wake));
    trackers.add(new ChangeTracker(link.remote(), directory.resolve("remote.cursor"), this::wake));
    progress = new LinkProgress(trackers, link.log(), this::recordOmission);
    access = new AccessRelay(link);
    Stream.of(Side.values())
        .forEach(side -> link.on(side).translateWith(access.accounts().on(side)));
    rounds = new Rounds(link, progress, access);
    sites = new SiteRelay(link);
    verifier = new LinkVerifier(link, rounds);
  }

  private void recordOmission(String line) {
    verifier.addDivergent(line);
  }

  private SideMonitor monitor(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  private void wake() {
    if (wakeups.availablePermits() == 0) {
      wakeups.release();
    }
  }

  private long now() {
    return uptime.elapsed().toMillis();
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  /// Repeats a task on a thread of its own until the session is closed.
  private void repeat(String name, Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                while (!closed) {
                  attempt(task);
                  Thread.sleep(POLL_MILLIS);
                }
              } catch (InterruptedException e) {
                // The session was closed.
              }
            },
            "skerry-mirror-" + name);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void attempt(Task task) throws InterruptedException {
    try {
      task.run();
    } catch (IOException | RuntimeException e) {
      if (!closed && !(e instanceof CancellationException)) {
        link.log().accept(LinkFailures.describe(e));
      }
    }
  }

  /// Starts the threads that poll the rows and follow the feeds.
  void start() {
    for (Side side : Side.values()) {
      repeat("monitor", () -> poll(side));
    }
    trackers.forEach(tracker -> repeat("feed", tracker::follow));
  }

  private void poll(Side side) throws IOException {
    monitor(side).poll(monitor(side.other()));
    link.on(side).cached().ifPresent(progress::inherit);
    rounds.cancelIfObsolete();
    verifier.cancelIfObsolete();
    wake();
    monitor(side).report(this::report, false);
    // Otherwise the request would take effect whenever the other side returns.
    if (monitor(side).hasRequestStalledBy(monitor(side.other()))) {
      failRequest(side, Requests.pending(link.on(side).row()), problem());
    }
  }

  private String problem() {
    return local
        .problem()
        .or(remote::problem)
        .or(() ->
            Stream.of(error, relayError, access.failure()).filter(it -> !it.isEmpty()).findFirst())
        .or(rounds.snapshots()::problem)
        .orElseGet(verifier::failure);
  }

  private MirrorReport report() {
    Backlog backlog = progress.backlog();
    for (Side side : Side.values()) {
      // A source that cannot be read may have changed at any time since it last responded.
      if (monitor(side).problem().isPresent()
          && link.on(side).cached().filter(row -> row.role() != Role.REPLICA).isPresent()) {
        backlog = backlog.max(new Backlog(0, 0, monitor(side).silence()));
      }
    }
    LinkVerification verified = verifier.last();
    return new MirrorReport(
        backlog.age(),
        backlog.files(),
        backlog.bytes(),
        progress.conflicts(),
        verified.divergent(),
        verified.paths(),
        problem());
  }

  private void logProblem() {
    String problem = problem();
    if (!closed && !problem.equals(logged.getAndSet(problem))) {
      link.log().accept(problem.isEmpty() ? "the link is running" : problem);
    }
  }

  private boolean isUsable() {
    return Stream.of(local, remote)
        .map(SideMonitor::state)
        .allMatch(it -> it == State.HELD || it == State.PROMOTING);
  }

  /// Runs the link until it ends or is `stopped`.
  ///
  /// @return empty if the link's directory has new identities
  Optional<MirrorService.Exit> run(Supplier<Boolean> stopped)
      throws IOException, InterruptedException {
    repeat("log", this::logProblem);
    repeat("access", this::relayAccess);
    repeat(
        "snapshots",
        () -> {
          if (isUsable()) {
            rounds.poll();
          }
        });
    repeat("sites", this::relaySites);
    repeat("witness", this::renewProgressTokens);
    repeat(
        "verifier",
        () -> {
          if (local.state() == State.HELD && remote.state() == State.HELD) {
            verifier.serveRequests();
            verifier.runIfDue();
          }
        });
    while (!stopped.get()) {
      long delay = POLL_MILLIS;
      if (isUsable()) {
        delay = Math.min(delay, advance());
      } else if (!LinkDirectory.exists(link.directory().path())) {
        return Optional.of(MirrorService.Exit.DELETED);
      } else if (!LinkDirectory.read(link.directory().path()).equals(link.directory())) {
        return Optional.empty();
      } else if (endIfDeleted()) {
        return Optional.of(MirrorService.Exit.DELETED);
      } else if (local.isSuperseded() && remote.isSuperseded()) {
        logProblem();
        return Optional.of(MirrorService.Exit.SUPERSEDED);
      } else {
        schedule.request();
      }
      boolean _ = wakeups.tryAcquire(delay, TimeUnit.MILLISECONDS);
    }
    return Optional.of(MirrorService.Exit.STOPPED);
  }

  private void relayAccess() throws InterruptedException {
    if (isUsable()) {
      access.attempt();
    }
    Thread.sleep(ACCESS_MILLIS);
  }

  /// Runs a round after which the replica lacks nothing, not even the shares of new directories.
  private void copyWithAccess(Side source) throws IOException {
    rounds.copy(source);
    access.exchangeAll();
  }

  /// Makes each cluster a witness of the other, which can prove a rollback there (ADR 0055).
  private void renewProgressTokens() throws InterruptedException {
    for (Side side : Side.values()) {
      try {
        Rollbacks partner = link.on(side.other()).client().cluster().rollbacks();
        link.on(side).client().cluster().rollbacks().renewTokenAt(partner);
      } catch (SkerryException e) {
        // The monitors report a side that does not respond.
      }
    }
    Thread.sleep(WITNESS_MILLIS);
  }

  private void relaySites() throws InterruptedException {
    try {
      if (isUsable()) {
        sites.relay();
      }
      relayError = "";
    } catch (SkerryException e) {
      relayError = LinkFailures.describe(e);
    }
    Thread.sleep(POLL_MILLIS);
  }

  /// Executes a step if one is due, and returns the time until the next in milliseconds.
  private long advance() {
    List<Long> revisions = List.of(link.local().row().revision(), link.remote().row().revision());
    if (failedAt.equals(revisions) && schedule.isBackingOff(now())) {
      return POLL_MILLIS;
    }
    try {
      if (!failedAt.isEmpty()) {
        failedAt = List.of();
        refresh();
        schedule.request();
      }
      Step step = settleRoles();
      confirmDeletions();
      return roundIfDue(step);
    } catch (CancellationException e) {
      failedAt = revisions;
      return POLL_MILLIS;
    } catch (IOException | RuntimeException e) {
      error = LinkFailures.describe(e);
      failedAt = revisions;
      schedule.failed(now());
      return 0;
    }
  }

  private long roundIfDue(Step step) throws IOException {
    if (step.action() == Action.PAUSED || step.action() == Action.BLOCKED) {
      error = step.message();
      schedule.request();
      return POLL_MILLIS;
    }
    if (rounds.needsRepair() || link.local().row().epoch() != link.remote().row().epoch()) {
      schedule.request();
    }
    boolean changed = progress.hasChanges() || rounds.hasChanges();
    long delay = schedule.delay(now(), link.rows().settings().interval().toMillis(), changed);
    if (delay <= 0) {
      round(step);
    }
    return delay;
  }

  private SyncReport round(Step step) throws IOException {
    if (step.action() == Action.PAUSED) {
      throw new IOException(MirrorPlanner.pausedMessage(link.directory().name()));
    } else if (step.action() == Action.BLOCKED) {
      throw new IOException(step.message());
    }
    schedule.started(now());
    SyncReport report =
        step.action() == Action.ONE_WAY
            ? rounds.copy(step.side())
            : rounds.merge(!schedule.isBackingOff(now()));
    error = Rounds.describe(Rounds.failures(report));
    if (report.isComplete()) {
      schedule.succeeded();
    } else {
      schedule.failed(now());
    }
    return report;
  }

  /// Answers the pending confirmations, and returns whether there were any.
  private boolean confirmDeletions() throws IOException {
    boolean any = false;
    for (Side side : Side.values()) {
      Optional<Request> request =
          Requests.pending(link.on(side).row(), Request.Kind.CONFIRM)
              .filter(_ -> link.on(side).row().role() == Role.PEER);
      if (request.isPresent()) {
        any = true;
        schedule.request();
        try {
          String result = rounds.confirmDeletions(request.get().result().equals(Requests.RESTORE));
          link.on(side).finish(request.get(), Request.State.SUCCEEDED, result);
        } catch (IOException e) {
          failRequest(side, request, LinkFailures.describe(e));
        }
      }
    }
    return any;
  }

  private void refresh() throws SkerryException {
    link.local().refresh();
    link.remote().refresh();
  }

  /// Executes the steps that change rows, and returns the first that does not.
  private Step settleRoles() throws IOException {
    boolean current = false;
    while (true) {
      LinkRows rows = link.rows();
      Step step = MirrorPlanner.next(rows);
      if (step.changed().equals(rows.on(step.side()))) {
        return step;
      } else if (rows.find(row -> !row.held() && row.role() != Role.PROMOTING).isPresent()) {
        throw new CancellationException("a fence was lost");
      } else if (current) {
        current = execute(rows, step);
        schedule.request();
      } else {
        refresh();
        current = true;
      }
    }
  }

  /// Returns false if the rows changed during the step.
  private boolean execute(LinkRows rows, Step step) throws IOException {
    try {
      // A promotion must know the earlier handovers, and a demoted side must learn of the new one.
      sites.relay();
      if (step.action() == Action.CATCH_UP) {
        UpgradeMonitor.requireNoLoss(link, step.side());
      }
      new RoleChanges(link, this::copyWithAccess).execute(step);
      sites.relay();
      error = "";
      return true;
    } catch (IOException | RuntimeException e) {
      if (e instanceof SkerryException cause && cause.errorCode() == ErrorCode.VERSION_CONFLICT) {
        return false;
      }
      // A canceled step is planned again, by this service or the next.
      if (!(e instanceof CancellationException) && !Thread.currentThread().isInterrupted()) {
        abort(rows, step, LinkFailures.describe(e));
      }
      throw e;
    }
  }

  /// Fails the requests behind a step. A frozen primary resumes if its peer is still the replica.
  private void abort(LinkRows rows, Step step, String reason) throws IOException {
    if (step.action() == Action.LAST_ROUND
        && link.on(step.side().other()).refresh().role() == Role.REPLICA) {
      link.on(step.side())
          .modify(row ->
              MirrorPlanner.isFrozen(row, FreezeReason.SWITCHOVER)
                  ? row.withRole(Role.PRIMARY, row.epoch())
                  : row);
    }
    for (Side side : Side.values()) {
      if (Requests.changesRoles(rows.on(side))) {
        failRequest(side, rows.on(side).request(), reason);
      }
    }
  }

  private void failRequest(Side side, Optional<Request> request, String reason) throws IOException {
    if (request.isPresent() && !closed) {
      link.on(side).finish(request.get(), Request.State.FAILED, reason);
    }
  }

  /// Waits for the first response from each side, or for the failure to get it.
  void awaitContact() throws InterruptedException {
    while (local.isUndecided() || remote.isUndecided()) {
      wakeups.acquire();
    }
  }

  /// Executes the pending requests, and a round if it is `wanted` or a request needs it.
  Optional<SyncReport> runOnce(boolean wanted) throws IOException {
    try {
      if (!isUsable()) {
        throw new IOException(problem());
      }
      sites.relay();
      Step step = settleRoles();
      Optional<SyncReport> report = Optional.empty();
      // Revocations arrive even if the link is paused or the round fails.
      access.attempt();
      if (confirmDeletions() || wanted) {
        report = Optional.of(round(step));
        access.exchange();
      } else if (step.action() == Action.BLOCKED) {
        error = step.message();
      }
      verifier.serveRequests();
      if (rounds.needsRepair() && step.action() == Action.ONE_WAY) {
        round(step);
      }
      return report;
    } catch (IOException | UncheckedIOException e) {
      error = isUsable() && link.rows().settings().paused() ? "" : LinkFailures.describe(e);
      throw new IOException(LinkFailures.describe(e), e);
    } finally {
      Stream.of(local, remote)
          .filter(it -> it.problem().isEmpty())
          .forEach(it -> it.report(this::report, true));
    }
  }

  /// Ends the remaining side of a link that was deleted, and returns whether nothing is left to do.
  /// Only an administrator of its own cluster may end a side of a one-way link.
  boolean endIfDeleted() throws IOException {
    if (local.state() != State.DELETED && remote.state() != State.DELETED) {
      return false;
    }
    Side rest = local.state() == State.DELETED ? Side.REMOTE : Side.LOCAL;
    State state = monitor(rest).state();
    if (state != State.HELD) {
      return state == State.DELETED || state == State.REFUSED;
    }
    LinkSide side = link.on(rest);
    MirrorLink row = side.refresh();
    if (row.role() == Role.PEER) {
      side.delete();
    } else {
      LinkDirectory.Side identity =
          rest == Side.LOCAL ? link.directory().local() : link.directory().remote();
      String message =
          "the link was deleted at %s; to end it for %s%s, run %s there"
              .formatted(
                  row.peer().siteName(),
                  identity.describe(),
                  row.role() == Role.PRIMARY ? "" : " and make that writable",
                  ShellCommand.of("skerry mirror delete %s", row.name()));
      failRequest(rest, Requests.pending(row), message);
      stopThreads();
      side.report(new MirrorReport(report().lag(), 0, 0, 0, 0, List.of(), message));
      side.client().cluster().mirrors().revoke(row.principal());
      link.log().accept(message);
    }
    return true;
  }

  /// Aborts the running round. May be called from any thread.
  void cancel() {
    rounds.cancel();
  }

  private void stopThreads() {
    closed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(JOIN_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    stopThreads();
    rounds.close();
  }
}
