package io.skerry.mirror.service;

import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.link.StateFiles;
import io.skerry.mirror.rounds.Rounds;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.sync.Cancellation;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares both sides by hash (P9), on request and periodically, while rounds continue. One thread
/// runs the comparisons; the other methods are thread-safe.
final class LinkVerifier {
  private static final Duration INTERVAL = Duration.ofDays(7);

  /// Follows a failed verification, or confirms the repair after one that found differences.
  private static final Duration RECHECK = Duration.ofHours(1);

  private static final long PERIODIC_BYTES_PER_SECOND = 16L << 20;
  private static final int MAX_PATHS = 20;

  private final Link link;
  private final Rounds rounds;
  private final Path file;
  private volatile LinkVerification last = new LinkVerification(0, 0, 0, List.of());
  private volatile String failure = "";
  private volatile Instant due = Instant.EPOCH;

  // Guarded by this: the running comparison, and the request that it serves.
  private @Nullable Cancellation running;
  private Optional<Request> serving = Optional.empty();

  LinkVerifier(Link link, Rounds rounds) {
    this.link = link;
    this.rounds = rounds;
    file = link.directory().path().resolve("verification");
    try {
      if (Files.exists(file)) {
        String[] parts = Files.readString(file).split("\n", 2);
        last = LinkVerification.parse(parts[parts.length - 1]);
        due = Instant.parse(parts[0]);
      } else {
        schedule(INTERVAL);
      }
    } catch (IOException | DateTimeException e) {
      link.log().accept("cannot use " + file + ": " + e.getMessage());
    }
  }

  LinkVerification last() {
    return last;
  }

  /// Counts a file that a round left out as divergent, until the next verification.
  ///
  /// @param line `path: reason`
  synchronized void addDivergent(String line) {
    if (!last.paths().contains(line)) {
      List<String> paths =
          Stream.concat(last.paths().stream(), Stream.of(line)).limit(MAX_PATHS).toList();
      last = new LinkVerification(last.files(), last.bytes(), last.divergent() + 1, paths);
      try {
        StateFiles.write(file, due + "\n" + last.format());
      } catch (IOException e) {
        link.log().accept("cannot write " + file + ": " + e.getMessage());
      }
    }
  }

  /// Returns why the last periodic verification could not run; empty if it did.
  String failure() {
    return failure;
  }

  private boolean isRequested() {
    return link.rows()
        .find(row -> Requests.pending(row, Request.Kind.VERIFY).isPresent())
        .isPresent();
  }

  /// Answers the pending requests.
  void serveRequests() throws IOException {
    for (Side side : Side.values()) {
      Optional<Request> request = Requests.pending(link.on(side).row(), Request.Kind.VERIFY);
      if (request.isPresent()) {
        try {
          verify(request, link.rows().settings().bytesPerSecond());
          link.on(side).finish(request.get(), Request.State.SUCCEEDED, last.format());
        } catch (IOException | UncheckedIOException e) {
          link.on(side).finish(request.get(), Request.State.FAILED, LinkFailures.describe(e));
        }
      }
    }
  }

  /// Runs the periodic verification if it is due.
  void runIfDue() throws IOException {
    if (Instant.now().isAfter(due) && isSteady()) {
      long limit = link.rows().settings().bytesPerSecond();
      try {
        verify(
            Optional.empty(),
            limit == 0
                ? PERIODIC_BYTES_PER_SECOND
                : Math.min(PERIODIC_BYTES_PER_SECOND, limit / 4 + 1));
      } catch (IOException | UncheckedIOException e) {
        failure = "the periodic verification failed: " + LinkFailures.describe(e);
        schedule(RECHECK);
      }
    }
  }

  private boolean isSteady() {
    Step step = MirrorPlanner.next(link.rows());
    return step.action() == MirrorPlanner.Action.TWO_WAY
        || (step.action() == MirrorPlanner.Action.ONE_WAY
            && step.changed().recoveryPoint().isPresent());
  }

  /// Aborts a comparison whose request was withdrawn, or a periodic one that is in the way.
  synchronized void cancelIfObsolete() {
    if (running != null
        && (serving.isPresent()
            ? link.rows().find(row -> row.request().equals(serving)).isEmpty()
            : isRequested() || !isSteady())) {
      running.cancel();
    }
  }

  private synchronized void setRunning(
      @Nullable Cancellation cancellation, Optional<Request> request) {
    running = cancellation;
    serving = request;
  }

  private void verify(Optional<Request> request, long bytesPerSecond) throws IOException {
    Cancellation cancellation = new Cancellation();
    setRunning(cancellation, request);
    try {
      record(cancellation.cancellable(() -> rounds.compare(bytesPerSecond)));
    } finally {
      setRunning(null, Optional.empty());
    }
  }

  private synchronized void record(io.skerry.sync.Verification result) throws IOException {
    List<Problem> differences = result.differences();
    boolean newlyDivergent = last.divergent() == 0 && !differences.isEmpty();
    last =
        new LinkVerification(
            result.files(),
            result.bytes(),
            differences.size(),
            differences.stream().limit(MAX_PATHS).map(Rounds::describe).toList());
    failure = "";
    rounds.repair(differences.stream().map(Problem::path).toList());
    link.log()
        .accept("verified %d files; divergent paths: %d".formatted(last.files(), last.divergent()));
    schedule(newlyDivergent ? RECHECK : INTERVAL);
  }

  private synchronized void schedule(Duration delay) throws IOException {
    due = Instant.now().plus(delay);
    StateFiles.write(file, due + "\n" + last.format());
  }
}
