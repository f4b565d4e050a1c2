package io.skerry.fuse.content;

import static java.util.stream.Collectors.toSet;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Commits what programs write and neither sync nor close, such as logs (ADR 0127).
public final class WriteBack {
  /// Refusals that may not last, and after which nothing is appended.
  static final Set<ErrorCode> PASSING =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.NOT_ENOUGH_COPIES,
          ErrorCode.NOT_ALLOCATED,
          ErrorCode.STALE_EPOCH,
          ErrorCode.NO_SPACE,
          ErrorCode.QUOTA_EXCEEDED);

  private final OpenedFiles files;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("fuse-write-back").daemon().factory());

  /// Those that had something to commit in the last round. Most files are closed before the next.
  private Set<OpenedFile> due = Set.of();

  public WriteBack(OpenedFiles files) {
    this.files = files;
  }

  /// @param within of a write; zero: never
  public void start(Duration within) {
    if (!within.isZero()) {
      long half = within.toNanos() / 2;
      var _ = timer.scheduleWithFixedDelay(this::round, half, half, TimeUnit.NANOSECONDS);
    }
  }

  private void round() {
    for (OpenedFile file : due) {
      try {
        if (file.changed().isPresent()) {
          if (timer.isShutdown() || !serviceAnswers(file)) {
            return;
          }
          file.writeBack();
        }
      } catch (SkerryException | RuntimeException | Error e) {
        files.log.accept("what was written last is lost: " + e.getMessage());
      }
    }
    due = files.all().stream().filter(file -> file.changed().isPresent()).collect(toSet());
  }

  /// A commit that gets no answer could not be made again.
  private static boolean serviceAnswers(OpenedFile file) {
    FileAccess access = file.access(/* toWrite= */ true).orElseThrow();
    try {
      var _ = access.files().space(access.path()); // never from memory
      return true;
    } catch (SkerryException e) {
      return e.errorCode() != ErrorCode.UNAVAILABLE && e.errorCode() != ErrorCode.UNAUTHENTICATED;
    }
  }

  /// A commit that is under way goes on: an interrupt would lose it.
  public void stop() {
    timer.shutdown();
  }
}
