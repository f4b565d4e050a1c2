package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.command.batch.BatchAdmission;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One batch on its way, from the execution of its commands until it is applied or given up: what
/// it changes is granted to nobody. Used by the thread that executes.
public final class InFlightBatch implements BatchAdmission {
  final long epoch;
  final List<RecentChanges.Trace> traces = new ArrayList<>();

  /// Whether it has changes that nobody wrote down, since nobody could hold anything.
  boolean unseen;

  Optional<RecallWait> blocked = Optional.empty();
  private Optional<SelfInvalidatedName> foreseen = Optional.empty();
  private final DelegationTable table;

  InFlightBatch(DelegationTable table, long epoch) {
    this.table = table;
    this.epoch = epoch;
  }

  /// Before a command is executed: what its sender has foreseen.
  public void next(Optional<SelfInvalidatedName> name) {
    foreseen = name;
  }

  /// Whether what a client holds stays right for it: the names of a directory to which the command
  /// adds the one that it has foreseen, and no other, as a symbolic link could make it do.
  boolean foreseenBy(Lease lease, DelegationKey subject, Overlay changed) {
    if (!subject.siblings() || foreseen.filter(it -> it.lease() == lease.number).isEmpty()) {
      return false;
    }
    RowKey<?> name =
        Dentry.key(subject.namespace(), foreseen.get().directory(), foreseen.get().name());
    return changed.keys().stream()
        .filter(key -> DelegationKey.siblings(key, changed).filter(subject::equals).isPresent())
        .allMatch(name::equals);
  }

  @Override
  public boolean admits(Overlay changes) {
    return table.admits(this, changes);
  }

  /// What the command that was not admitted has to wait for.
  public RecallWait blocked() {
    RecallWait wait = blocked.orElseThrow();
    blocked = Optional.empty();
    return wait;
  }

  /// The changes are applied here, or will never be; exactly once.
  public void over() {
    table.applied(this);
  }
}
