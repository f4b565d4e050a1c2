package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Creates or replaces the record of a sync job.
///
/// @param user the authenticated caller
/// @param status keeps the recorded time of the last success if it has none
public record ReportSyncJob(long nowMillis, String user, SyncJobStatus status) implements Command {
  static final int MAX_JOBS_PER_USER = 100;

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  /// Characters that could forge or reorder output on an administrator's terminal.
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    validate();
    state.require(User.key(user), ErrorCode.UNAUTHENTICATED);
    Optional<SyncJob> previous = state.get(SyncJob.key(user, status.id()));
    if (previous.isEmpty()
        && state.scan(SyncJob.of(user), MAX_JOBS_PER_USER).size() == MAX_JOBS_PER_USER) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          user + " has " + MAX_JOBS_PER_USER + " sync jobs, which is the limit; remove some");
    }
    OptionalLong lastSuccess =
        status.sinceLastSuccess().isPresent()
            ? OptionalLong.of(Math.max(0, nowMillis - status.sinceLastSuccess().get().toMillis()))
            : previous.map(SyncJob::lastSuccessMillis).orElse(OptionalLong.empty());
    long firstReport = previous.map(SyncJob::firstReportMillis).orElse(nowMillis);
    state.put(new SyncJob(user, status, firstReport, nowMillis, lastSuccess));
    return Outcome.done();
  }

  private void validate() throws RejectedException {
    requireId(status.id());
    requireText("name", status.name(), 1, 255);
    requireText("device", status.device(), 1, 255);
    requireText("path", status.path(), 1, 4_096);
    requireText("message", status.message(), 0, 1_024);
    if (status.interval().toMillis() <= 0) {
      throw invalid("The interval of a sync job must be positive");
    }
    if (LongStream.of(
            status.sinceLastSuccess().orElse(Duration.ZERO).toMillis(),
            status.pendingFiles(),
            status.pendingBytes(),
            status.errors(),
            status.conflicts())
        .anyMatch(value -> value < 0)) {
      throw invalid("The counts and the age in a sync job report must not be negative");
    }
  }

  static void requireId(String id) throws RejectedException {
    if (!ID.matcher(id).matches()) {
      throw invalid("The ID of a sync job must have 1 to 64 characters from A-Z a-z 0-9 . _ -");
    }
  }

  private static void requireText(String field, String text, int min, int max)
      throws RejectedException {
    if (text.length() < min || text.length() > max || CONTROL.matcher(text).find()) {
      throw invalid(
          "The %s of a sync job must have %d to %d characters and no control characters"
              .formatted(field, min, max));
    }
  }
}
