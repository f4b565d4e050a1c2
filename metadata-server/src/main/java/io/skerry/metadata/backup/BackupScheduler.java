package io.skerry.metadata.backup;

import io.skerry.metadata.command.backup.BeginBackup;
import io.skerry.metadata.command.backup.BeginStoreBackup;
import io.skerry.metadata.command.backup.CompleteScheduledBackup;
import io.skerry.metadata.command.backup.ReleaseAbandonedBackups;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.pacing.ExponentialBackoff;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes scheduled backups on the root group leader, and prunes the backup directory on every
/// server (ADR 0042). A backup to an external store is only started here; see [StoreBackupRunner].
/// Any thread may call [#problem]; the other methods block, and each must not run concurrently with
/// itself.
public final class BackupScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  private final String server;
  private final GroupReplica root;
  private final BackupDirectory directory;
  private final Source source;
  private final InstantSource clock;
  private volatile Optional<Failure> failure = Optional.empty();
  private volatile OptionalLong runningSinceNanos = OptionalLong.empty();
  private Optional<State> pruned = Optional.empty();

  /// Opens the rows of a backup that has begun.
  public interface Source {
    BackupScan open(Backup backup) throws InterruptedException;
  }

  private record Failure(String reason, long atNanos, int earlier) {}

  private record State(long intervalMillis, int store, List<Backup> backups, long lastId) {
    /// A backup that a wrong clock dated in the future does not suspend the schedule.
    boolean isDue(long nowMillis) {
      return intervalMillis > 0
          && backups.reversed().stream()
              .filter(it -> it.store() == store)
              .filter(it -> store == 0 ? it.isScheduled() : it.isStartedBySchedule())
              .limit(1)
              .noneMatch(it ->
                  it.isUnfinishedInStore()
                      || Math.abs(nowMillis - it.createdAtMillis()) < intervalMillis);
    }
  }

  public BackupScheduler(
      String server,
      GroupReplica root,
      BackupDirectory directory,
      Source source,
      InstantSource clock) {
    this.server = server;
    this.root = root;
    this.directory = directory;
    this.source = source;
    this.clock = clock;
  }

  /// Takes a backup if one is due. Failures are retried with exponential backoff.
  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    if (root.isLeader()
        && state().backups().stream().anyMatch(ReleaseAbandonedBackups::appliesTo)) {
      ServiceCommands.submit(root, new ReleaseAbandonedBackups());
    }
    State state = state();
    if (!root.isLeader() || !state.isDue(clock.millis())) {
      failure = Optional.empty();
      return;
    }
    if (failure
        .filter(it -> System.nanoTime() - it.atNanos() < BACKOFF.after(it.earlier()).toNanos())
        .isPresent()) {
      return;
    }
    runningSinceNanos = OptionalLong.of(System.nanoTime());
    try {
      if (state.store() == 0) {
        backUp();
      } else if (!isRestorePending()) {
        ServiceCommands.submit(
            root,
            new BeginStoreBackup(clock.millis(), Caller.SERVICE, state.store(), Backup.NEVER));
      }
      failure = Optional.empty();
    } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
      int earlier = failure.map(it -> it.earlier() + 1).orElse(0);
      failure = Optional.of(new Failure(reason(e), System.nanoTime(), earlier));
      LOG.atWarn().setCause(e).log("scheduled backup failed");
    } finally {
      runningSinceNanos = OptionalLong.empty();
    }
  }

  /// Until a restore is finalized, the stores belong to the original cluster.
  private boolean isRestorePending() {
    return root.readApplied(view -> view.clusterIdentity().orphanPolicy())
        == ClusterIdentity.OrphanPolicy.RETAIN;
  }

  private void backUp()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    directory.prepare();
    long now = clock.millis();
    var begin = new BeginBackup(now, Caller.SERVICE, now + BackupRetention.INCOMPLETE.toMillis());
    long id = ServiceCommands.submit(root, begin).ids().getFirst();
    Backup backup =
        root.readApplied(view -> view.get(Backup.key(id)))
            .orElseThrow(() -> new IOException("backup " + id + " was released"));
    Path file;
    try (BackupScan scan = source.open(backup)) {
      file = directory.write(backup, scan);
    }
    ServiceCommands.submit(
        root,
        new CompleteScheduledBackup(id, now + BackupRetention.MAX.toMillis(), server + ':' + file));
    LOG.atInfo()
        .addKeyValue("backup", id)
        .addKeyValue("file", file)
        .log("scheduled backup complete");
  }

  /// Deletes obsolete files if the list of backups has changed. After a rollback, they may be newer
  /// than the metadata.
  public void prune() throws IOException {
    State state = state();
    if (!pruned.equals(Optional.of(state))
        && !root.readApplied(view -> view.rollback().pausesGarbageCollection())) {
      directory.prune(state.backups(), state.lastId());
      pruned = Optional.of(state);
    }
  }

  /// Reports that the last attempt failed or that the current one is stalled.
  public Optional<HealthProblem> problem() {
    if (failure.isPresent() && state().store() != 0) {
      return failure.map(it -> storeProblem("could not start: " + it.reason()));
    }
    boolean stalled =
        runningSinceNanos.stream().anyMatch(it -> System.nanoTime() - it > MAX_DURATION.toNanos());
    Optional<String> symptom =
        stalled
            ? Optional.of("has been running for over an hour")
            : failure.map(it -> "failed: " + it.reason());
    return symptom.map(it ->
        new HealthProblem(
            ProblemCode.SCHEDULED_BACKUP_FAILING,
            Subject.of(Subject.Kind.SCHEDULED_BACKUPS),
            List.of(Subject.metadataServer(server)),
            "the backup to %s:%s %s".formatted(server, directory.path(), it),
            "a failed backup is retried within five minutes; earlier backups are kept",
            "check that the directory (backupDir in metadata.yaml) is mounted and writable and"
                + " has free space, and that every metadata group has a quorum"));
  }

  static HealthProblem storeProblem(String symptom) {
    return new HealthProblem(
        ProblemCode.SCHEDULED_BACKUP_FAILING,
        Subject.of(Subject.Kind.SCHEDULED_BACKUPS),
        "the scheduled backup " + symptom,
        "the backup is retried; earlier backups are kept",
        "resolve the cause; see: skerry backup list, skerry store list");
  }

  /// Returns whether backups are scheduled, and this server has to start them.
  public boolean isScheduledHere() {
    return root.isLeader()
        && root.readApplied(view -> view.counter(Counter.Kind.BACKUP_INTERVAL, 0)) > 0;
  }

  private State state() {
    return root.readApplied(view ->
        new State(
            TimeUnit.SECONDS.toMillis(view.counter(Counter.Kind.BACKUP_INTERVAL, 0)),
            (int) view.counter(Counter.Kind.BACKUP_STORE, 0),
            view.scanAll(Backup.all()),
            view.counter(Counter.Kind.BACKUP, 0)));
  }

  static String reason(Exception e) {
    return switch (e) {
      case NoSuchFileException _ -> "no such directory";
      case FileAlreadyExistsException _ -> "a file exists at " + e.getMessage();
      case AccessDeniedException _ -> "permission denied";
      case TimeoutException _ -> "the root group did not respond in time";
      default -> Objects.requireNonNullElse(e.getMessage(), e.toString());
    };
  }
}
