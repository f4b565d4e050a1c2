package io.skerry.mirror.rounds;

import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.mirror.rounds.ChangeTracker.Backlog;
import io.skerry.proto.types.MirrorReport;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Combines the change feeds and the progress of rounds into a link's lag and backlog. Thread-safe.
public final class LinkProgress implements SyncListener {
  /// The time between progress messages of long operations.
  public static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

  private final Stopwatch quiet = new Stopwatch();
  private final List<ChangeTracker> trackers;
  private final Consumer<String> log;
  private final Consumer<String> omissions;
  private final Stopwatch uptime = new Stopwatch();

  /// What the previous service reported last. It applies until a round completes.
  private Optional<MirrorReport> inherited = Optional.empty();

  private boolean completed;

  /// What the latest round has left to do, if it has counted that.
  private Optional<Backlog> remaining = Optional.empty();

  private long conflicts;

  /// @param omissions receives `path: reason` for each file that a round left out
  public LinkProgress(
      List<ChangeTracker> trackers, Consumer<String> log, Consumer<String> omissions) {
    this.omissions = omissions;
    this.trackers = trackers;
    this.log = log;
  }

  /// Continues from the first row that this service reads.
  public synchronized void inherit(MirrorLink row) {
    if (inherited.isEmpty()) {
      inherited = Optional.of(row.status().report());
      conflicts = row.status().report().conflicts();
      uptime.restart();
    }
  }

  public boolean hasChanges() {
    return trackers.stream().anyMatch(ChangeTracker::hasChanged);
  }

  synchronized void roundStarted() {
    quiet.restart();
    remaining = remaining.map(_ -> backlog());
    trackers.forEach(ChangeTracker::roundStarted);
  }

  /// @param failed the paths that the round could not copy
  synchronized void roundEnded(List<Problem> failed, long unresolvedConflicts) throws IOException {
    conflicts = unresolvedConflicts;
    progress(0, failed.size(), 0, failed.stream().mapToLong(Problem::bytes).sum());
    if (failed.isEmpty()) {
      completed = true;
      remaining = Optional.empty();
      for (ChangeTracker tracker : trackers) {
        tracker.roundCompleted();
      }
    }
  }

  @Override
  public synchronized void progress(long entries, long totalEntries, long bytes, long totalBytes) {
    if ((entries > 0 || bytes > 0) && quiet.exceeds(LOG_INTERVAL)) {
      quiet.restart();
      log.accept(
          "copied %d of %d entries, %d of %d MiB"
              .formatted(entries, totalEntries, bytes >> 20, totalBytes >> 20));
    }

    remaining =
        Optional.of(
            new Backlog(totalEntries - entries, totalBytes - bytes, Duration.ZERO)
                .max(Backlog.NONE));
  }

  @Override
  public void conflict(Conflict conflict) {
    log.accept(
        "conflict: "
            + conflict.path()
            + conflict.copy().map(copy -> "; the other version is " + copy).orElse(""));
  }

  @Override
  public void omitted(String path, String reason) {
    log.accept(path + ": " + reason);
    omissions.accept(path + ": " + reason);
  }

  @Override
  public void notice(String message) {
    log.accept(message);
  }

  public synchronized long conflicts() {
    return conflicts;
  }

  public synchronized Backlog backlog() {
    Backlog total =
        trackers.stream().map(ChangeTracker::backlog).reduce(Backlog.NONE, Backlog::plus);
    if (!completed && inherited.isPresent()) {
      MirrorReport last = inherited.get();
      total =
          total.max(
              new Backlog(
                  last.backlogFiles(), last.backlogBytes(), last.lag().plus(uptime.elapsed())));
    }
    if (remaining.isEmpty()) {
      return total;
    }
    Backlog counted =
        trackers.stream()
            .map(ChangeTracker::sinceRoundStart)
            .reduce(remaining.get(), Backlog::plus);
    return new Backlog(counted.files(), counted.bytes(), total.age());
  }
}
