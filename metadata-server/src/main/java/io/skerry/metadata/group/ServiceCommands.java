package io.skerry.metadata.group;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Submits internal commands as the service principal and waits for them with a timeout.
public final class ServiceCommands {
  private static final long TIMEOUT_MILLIS = 5_000;

  private ServiceCommands() {}

  /// Submits the command and returns its outcome.
  ///
  /// @throws IllegalStateException if the command was rejected
  public static Outcome.Done submit(GroupReplica replica, Command command)
      throws InterruptedException, ExecutionException, TimeoutException {
    Submission submission = new Submission(Caller.SERVICE, Optional.empty(), command);
    Outcome outcome =
        replica.submit(submission).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).outcome();
    return switch (outcome) {
      case Outcome.Done done -> done;
      case Outcome.Rejected rejected ->
          throw new IllegalStateException(
              command.getClass().getSimpleName()
                  + " was rejected: "
                  + rejected.code().reasonOrText(rejected.message()));
    };
  }
}
