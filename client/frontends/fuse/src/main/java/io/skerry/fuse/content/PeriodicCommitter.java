package io.skerry.fuse.content;

import static java.util.stream.Collectors.toSet;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Periodically commits files that applications write without syncing or closing, such as logs (ADR
/// 0029).
public final class PeriodicCommitter {
  /// Possibly transient errors after which nothing has been appended, so the commit is safe to
  /// retry.
  static final Set<ErrorCode> TRANSIENT_ERRORS =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.SUSPENDED,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.NOT_ALLOCATED,
          ErrorCode.STALE_EPOCH,
          ErrorCode.NO_SPACE,
          ErrorCode.QUOTA_EXCEEDED);

  private final OpenedFiles files;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("fuse-periodic-commit").daemon().factory());

  /// Files that were dirty in the previous round. Most files are closed before the next one.
  private Set<OpenedFile> due = Set.of();

  public PeriodicCommitter(OpenedFiles files) {
    this.files = files;
  }

  /// @param maxDelay time from a write to its commit; zero disables periodic commits
  public void start(Duration maxDelay) {
    var _ = timer.scheduleWithFixedDelay(files::releaseRetained, 1, 1, TimeUnit.SECONDS);
    if (!maxDelay.isZero()) {
      long half = maxDelay.toNanos() / 2;
      var _ = timer.scheduleWithFixedDelay(this::commitDueFiles, half, half, TimeUnit.NANOSECONDS);
    }
  }

  private void commitDueFiles() {
    for (OpenedFile file : due) {
      try {
        if (file.lastUncommittedWrite().isPresent()) {
          if (timer.isShutdown() || !isServiceReachable(file)) {
            return;
          }
          file.writeBack();
        }
      } catch (SkerryException | RuntimeException | Error e) {
        files.log.accept("uncommitted writes were lost: " + e.getMessage());
      }
    }
    due =
        files.all().stream()
            .filter(file -> file.lastUncommittedWrite().isPresent())
            .collect(toSet());
  }

  /// Probes the metadata service first, because a commit blocks the file until it times out, and
  /// cannot be retried if the file is locked.
  private static boolean isServiceReachable(OpenedFile file) {
    FileAccess access = file.access(/* toWrite= */ true).orElseThrow();
    try {
      var _ = access.files().space(access.path()); // never served from the cache
      return true;
    } catch (SkerryException e) {
      return e.errorCode() != ErrorCode.UNAVAILABLE
          && e.errorCode() != ErrorCode.UNAUTHENTICATED
          && e.errorCode() != ErrorCode.SUSPENDED;
    }
  }

  /// Stops the timer without interrupting a commit in progress, which would lose its data.
  public void stop() {
    timer.shutdown();
  }
}
