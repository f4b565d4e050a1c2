package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;
import java.time.Duration;

/// Locks a snapshot or extends its lock. Outcome: its generation.
public record LockSnapshot(
    long nowMillis, Caller caller, int namespace, Name name, long untilMillis)
    implements ClientCommand.Administration {
  static final Duration MAX_DURATION = Duration.ofDays(36_525);

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Snapshot snapshot = SnapshotRules.require(state, namespace, name);
    if (untilMillis <= nowMillis || untilMillis > nowMillis + MAX_DURATION.toMillis()) {
      throw RejectedException.invalid("A lock must end in the future, within 100 years");
    }
    if (untilMillis < snapshot.lockedUntilMillis()) {
      throw RejectedException.notPermitted(
          SnapshotRules.describeLock(snapshot) + "; a lock can only be extended");
    }
    RestorePoints.update(state, snapshot.withLockedUntil(untilMillis));
    return Outcome.done(snapshot.generation());
  }
}
