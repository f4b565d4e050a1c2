package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.command.batch.BatchAdmission;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tracks one batch from execution until it is applied or aborted. The keys that it changes are not
/// delegated during that time. Used by the commit loop thread.
public final class InFlightBatch implements BatchAdmission {
  final long epoch;
  final List<RecentChanges.KeyState> keyStates = new ArrayList<>();

  /// Whether some changes were not recorded because no delegations could exist at the time.
  boolean untracked;

  Optional<RecallWait> recallWait = Optional.empty();
  private Optional<SelfInvalidatedName> selfInvalidated = Optional.empty();
  private final DelegationTable table;

  InFlightBatch(DelegationTable table, long epoch) {
    this.table = table;
    this.epoch = epoch;
  }

  /// Sets the name that the sender of the next command has already invalidated in its own cache.
  public void beginCommand(Optional<SelfInvalidatedName> name) {
    selfInvalidated = name;
  }

  /// Returns whether a siblings delegation needs no recall because its holder has self-invalidated
  /// the only name that the command adds. A symbolic link can cause a different name to be added.
  boolean isSelfInvalidatedBy(Lease lease, DelegationKey delegationKey, Overlay changed) {
    if (!delegationKey.siblings()
        || selfInvalidated.filter(it -> it.lease() == lease.id).isEmpty()) {
      return false;
    }
    RowKey<?> name =
        Dentry.key(
            delegationKey.namespace(),
            selfInvalidated.get().directory(),
            selfInvalidated.get().name());
    return changed.keys().stream()
        .filter(
            key -> DelegationKey.siblings(key, changed).filter(delegationKey::equals).isPresent())
        .allMatch(name::equals);
  }

  @Override
  public boolean admits(Overlay changes) {
    return table.admits(this, changes);
  }

  /// Returns and clears the wait of the command that was just denied admission.
  public RecallWait takeRecallWait() {
    RecallWait wait = recallWait.orElseThrow();
    recallWait = Optional.empty();
    return wait;
  }

  /// Must be called exactly once, when the batch has been applied locally or aborted.
  public void finish() {
    table.finishBatch(this);
  }
}
