package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Job;
import java.time.Duration;

/// Pauses a background job for a limited time, or resumes it.
///
/// @param pause the duration from now; zero resumes the job
public record PauseJob(Caller caller, Job job, Duration pause, long nowMillis)
    implements ClientCommand.Administration {
  private static final Duration MAX_PAUSE = Duration.ofDays(7);

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (pause.isNegative() || pause.compareTo(MAX_PAUSE) > 0) {
      throw invalid("A job can be paused for at most 7 days");
    }
    if (pause.isZero() && state.rollback().pauses(job)) {
      throw invalid("A rollback has paused garbage collection; see: skerry health");
    }
    if (pause.isZero()) {
      state.delete(JobPause.key(job));
    } else {
      state.put(new JobPause(job, nowMillis + pause.toMillis()));
    }
    return Outcome.done();
  }
}
