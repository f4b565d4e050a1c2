package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.mirror.rounds.LinkProgress;
import io.skerry.mirror.rounds.RecoveryPointRestore;
import io.skerry.mirror.service.LinkVerification;
import io.skerry.mirror.service.MirrorService;
import io.skerry.mirror.service.Takeover;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// An administrator's operations on a mirror link, through one of its sides. Each can be repeated
/// after a crash. Every `IOException` has a message for the user. Not thread-safe.
///
/// A switchover, failback or verification needs both clusters. It is stored as a request, which the
/// link's service executes, and the call waits for as long as that service reports.
public final class MirrorOperations {
  private static final long POLL_MILLIS = 200;

  /// A running service reports several times in this period.
  private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(30);

  /// The time that a service which is just starting or reconnecting has for a report.
  private static final Duration STARTUP_GRACE = Duration.ofSeconds(15);

  /// The result of a failover.
  ///
  /// @param changed false if an earlier failover had already promoted the side
  /// @param recoveryPoint when the source was in the state that the side returned to; empty if the
  ///   side has kept its files as they were
  /// @param safetySnapshot keeps the files of an incomplete round, if one was undone
  public record Failover(
      boolean changed,
      long epoch,
      Optional<Instant> recoveryPoint,
      Optional<String> safetySnapshot) {}

  private final LinkSide side;
  private final MirrorLink link;
  private final Optional<Path> linkDirectory;
  private final Consumer<String> progress;

  /// Contacts no server.
  ///
  /// @param link the side to act on
  /// @param linkDirectory this machine's directory of the link, if any. Unless a service holds it,
  ///   the calling thread executes requests itself.
  /// @param progress receives lines for the user, from any thread
  public MirrorOperations(
      Skerry admin, MirrorLink link, Optional<Path> linkDirectory, Consumer<String> progress) {
    this.side = new LinkSide(admin, link.namespace(), link.id());
    this.link = link;
    this.linkDirectory = linkDirectory;
    this.progress = progress;
  }

  /// Stops copying within about a second. This also cancels a switchover that is still copying.
  public void pause() throws IOException {
    configure(old -> old.withPaused(true));
  }

  /// Ends a pause that was requested at either side.
  public void resume() throws IOException {
    configure(old -> old.withPaused(false));
  }

  /// Changes the settings of both sides, and returns them with a new version.
  public Settings configure(UnaryOperator<Settings> change) throws IOException {
    MirrorLink changed =
        side.modify(row -> {
          Settings next = change.apply(row.settings());
          // Using the time lets the later command win even if the sides were out of step.
          long version = Math.max(row.settings().version() + 1, System.currentTimeMillis());
          return row.withSettings(
              new Settings(
                  version, next.paused(), next.interval(), next.bytesPerSecond(), next.options()));
        });
    return changed.settings();
  }

  /// Ends the link and makes this side writable. A replica first returns to its recovery point. The
  /// service ends the other side of a two-way link; that of a one-way link needs its administrator.
  ///
  /// @param force also if this side is frozen, or is a replica that cannot be made consistent
  /// @return a message for the user
  public String delete(boolean force) throws IOException {
    MirrorLink row = side.modify(current -> beforeDeletion(current, force));
    String message =
        "deleted mirror %s; /%s keeps its files and is writable"
            .formatted(link.name(), link.namespace());
    if (row.role() == Role.PROMOTING) {
      side.acquire();
      message +=
          RecoveryPointRestore.run(side, force, progress)
              .map(
                  name -> "\nan incomplete round was undone; its files are in the snapshot " + name)
              .orElse("");
    }
    if (row.role() != Role.PEER) {
      message +=
          "\nunless that is done, also run %s for %s%s"
              .formatted(
                  ShellCommand.of("skerry mirror delete %s", link.name()),
                  row.peer().describe(),
                  row.role() == Role.PRIMARY ? ", which stays read-only until then" : "");
    }
    side.delete();
    try {
      serveHere();
    } catch (IOException e) {
      message +=
          row.role() == Role.PEER
              ? "\n" + row.peer().siteName() + " was not reached; delete the mirror there too"
              : "";
    }
    return message;
  }

  private MirrorLink beforeDeletion(MirrorLink row, boolean force) throws IOException {
    if (isReplica(row)) {
      if (!force && side.client().files().list("/" + row.namespace()).iterator().hasNext()) {
        requireRecoveryPoint(row);
      }
      return row.role() == Role.PROMOTING ? row : MirrorPlanner.failoverStep(row);
    } else if (row.role() == Role.FROZEN && !force) {
      throw new IOException(
          ("/%s is frozen, and the other side may have newer data; to make it"
                  + " writable anyway, use --force")
              .formatted(row.namespace()));
    }
    return row;
  }

  /// Makes this side the primary without contacting the other. A replica returns to its recovery
  /// point. A primary that a switchover has left frozen resumes without loss.
  ///
  /// @param force also promote a replica that cannot be made consistent, or a former primary that
  ///   was superseded, restored or rolled back, whose files then replace those of its replica
  public Failover failover(boolean force) throws IOException {
    requireOneWay(link);
    MirrorLink row = side.refresh();
    if (row.role() == Role.PRIMARY && row.promoted() && !force) {
      return new Failover(
          false,
          row.epoch(),
          row.recoveryPoint().map(MirrorRecoveryPoint::sourceTime),
          Optional.empty());
    }
    row =
        side.modify(current -> {
          if (!force) {
            requirePromotable(current);
          }
          return current.role() == Role.PROMOTING ? current : MirrorPlanner.failoverStep(current);
        });
    if (row.role() == Role.PRIMARY) {
      return new Failover(true, row.epoch(), Optional.empty(), Optional.empty());
    }
    if (side.acquire().role() != Role.PROMOTING) {
      throw new IOException("another failover of mirror " + link.name() + " has just finished");
    }
    Optional<String> safety = RecoveryPointRestore.run(side, force, progress);
    row =
        side.modify(current ->
            current.role() == Role.PROMOTING ? MirrorPlanner.failoverStep(current) : current);
    return new Failover(
        true, row.epoch(), row.recoveryPoint().map(MirrorRecoveryPoint::sourceTime), safety);
  }

  static boolean isReplica(MirrorLink row) {
    return row.role() == Role.REPLICA
        || row.role() == Role.PROMOTING
        || MirrorPlanner.isFrozen(row, FreezeReason.RESTORED_REPLICA);
  }

  static void requirePromotable(MirrorLink row) throws IOException {
    if (isReplica(row)) {
      requireRecoveryPoint(row);
    } else if (row.role() == Role.PRIMARY) {
      throw new IOException(
          "/%s is already the primary; a failover runs at the replica, %s"
              .formatted(row.namespace(), LinkRows.peerOf(row)));
    } else if (!MirrorPlanner.isFrozen(row, FreezeReason.SWITCHOVER)) {
      throw new IOException(
          ("%s may have newer data; see skerry mirror status, or use --force to"
                  + " continue from the files in /%s")
              .formatted(LinkRows.peerOf(row), row.namespace()));
    }
  }

  private static void requireRecoveryPoint(MirrorLink row) throws IOException {
    if (row.recoveryPoint().isEmpty()) {
      throw new IOException(
          ("mirror %s has no recovery point, because its initial copy is"
                  + " incomplete; to use the files copied so far, add --force")
              .formatted(row.name()));
    }
  }

  static void requireOneWay(MirrorLink link) throws IOException {
    if (link.role() == Role.PEER) {
      throw new IOException(
          "mirror " + link.name() + " is two-way; both sides are always writable");
    }
  }

  /// Makes the other side the primary without losing a write. Does nothing if it already is. Only a
  /// primary's own administrator can give up its role.
  ///
  /// @return a message for the user
  public String switchover() throws IOException {
    requireOneWay(link);
    return request(Request.Kind.SWITCHOVER, "").result();
  }

  /// The result of a failback.
  ///
  /// @param complete false if the request waits for that of the other side's administrator
  /// @param message for the user
  public record Failback(boolean complete, String message) {}

  /// Reverses a failover, once the administrators of both sides have called this, in either order.
  /// The old primary's own changes are merged into the new one first. Does nothing if there is no
  /// failover to reverse.
  public Failback failback() throws IOException {
    requireOneWay(link);
    Request result = request(Request.Kind.FAILBACK, "");
    return result.state() == Request.State.SUCCEEDED
        ? new Failback(true, result.result())
        : new Failback(
            false,
            "the failback is authorized here; to start it, run at %s: %s"
                .formatted(
                    link.peer().siteName(),
                    ShellCommand.of("skerry mirror failback %s", link.name())));
  }

  /// Reads and hashes both sides: the recovery point of a one-way link, whose next round repairs
  /// the differences, or the live trees of a two-way link.
  public LinkVerification verify() throws IOException {
    return LinkVerification.parse(request(Request.Kind.VERIFY, "").result());
  }

  /// Carries out a mass deletion that a two-way link is holding back.
  ///
  /// @param restore whether to copy the files back instead
  /// @return a message for the user
  public String confirmDeletions(boolean restore) throws IOException {
    if (link.role() != Role.PEER) {
      throw new IOException("mirror " + link.name() + " is one-way and holds no deletions back");
    }
    return request(Request.Kind.CONFIRM, restore ? Requests.RESTORE : "").result();
  }

  /// Returns the request once it has succeeded, or waits for the other administrator.
  private Request request(Request.Kind kind, String argument) throws IOException {
    Request wanted =
        new Request(UUID.randomUUID().toString(), kind, Request.State.PENDING, argument);
    Request request = side.modify(row -> submit(row, wanted)).request().orElseThrow();
    Request result = await(request);
    if (result.state() != Request.State.FAILED) {
      return result;
    }
    boolean frozen = MirrorPlanner.isFrozen(side.row(), FreezeReason.SWITCHOVER);
    throw new IOException(
        result.result()
            + (frozen
                ? "; this side is frozen: repeat the command or, if the other side is lost, run "
                    + ShellCommand.of("skerry mirror failover %s", link.name())
                : ""));
  }

  /// Joins an equal pending request, and replaces any other.
  private static MirrorLink submit(MirrorLink row, Request wanted) throws IOException {
    if (row.role() == Role.PROMOTING) {
      throw new IOException(
          "a failover is unfinished; repeat "
              + ShellCommand.of("skerry mirror failover %s", row.name()));
    } else if (wanted.kind() == Request.Kind.VERIFY && Requests.changesRoles(row)) {
      throw new IOException("a switchover or failback is pending; verify when it has finished");
    }
    boolean equal =
        Requests.pending(row)
            .filter(it ->
                it.kind() == wanted.kind()
                    && (it.kind() == Request.Kind.FAILBACK || it.result().equals(wanted.result())))
            .isPresent();
    return equal ? row : row.withRequest(wanted);
  }

  private Request await(Request request) throws IOException {
    Stopwatch waited = new Stopwatch();
    Stopwatch quiet = new Stopwatch();
    boolean served = false;
    while (true) {
      MirrorLink row = side.refresh();
      Request current =
          row.request()
              .filter(it -> it.id().equals(request.id()))
              .orElseThrow(() -> new IOException("another request has replaced this one"));
      if (current.state() != Request.State.PENDING || (served && Requests.awaitsPartner(row))) {
        return current;
      }
      try {
        served = true;
        if (serveHere()) {
          continue;
        } else if (waited.exceeds(STARTUP_GRACE)
            && row.status()
                .sinceReport()
                .filter(age -> age.compareTo(SERVICE_TIMEOUT) < 0)
                .isEmpty()) {
          throw new IOException(
              "no service of mirror %s reaches this cluster; start %s and repeat the command"
                  .formatted(link.name(), ShellCommand.of("skerry mirror run %s", link.name())));
        }
        if (quiet.exceeds(LinkProgress.LOG_INTERVAL)) {
          quiet.restart();
          progress.accept(
              "waiting for the service (%d s); its backlog is %d files"
                  .formatted(waited.elapsed().toSeconds(), row.status().report().backlogFiles()));
        }
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted; the request remains pending");
      } catch (IOException e) {
        side.finish(request, Request.State.FAILED, LinkFailures.describe(e));
      }
    }
  }

  /// Acts as the service if this machine has the link's current identities and runs none.
  private boolean serveHere() throws IOException {
    if (linkDirectory.filter(LinkDirectory::exists).isEmpty()) {
      return false;
    }
    LinkDirectory directory = LinkDirectory.read(linkDirectory.orElseThrow());
    if (Stream.of(directory.local(), directory.remote())
        .noneMatch(it -> it.principal().equals(side.row().principal()))) {
      return false;
    }
    if (Takeover.isServedElsewhere(side.row(), Takeover.serviceName(directory.path()))) {
      return false;
    }
    Optional<MirrorService> opened = MirrorService.tryOpen(directory.path(), progress);
    if (opened.isEmpty()) {
      return false;
    }
    try (MirrorService service = opened.get()) {
      service.serveRequests();
    }
    return true;
  }
}
