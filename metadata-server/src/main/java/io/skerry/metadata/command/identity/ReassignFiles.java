package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.account.Reassignment;
import io.skerry.metadata.rules.account.RowPage;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Applies an [IdChange] to some rows of a namespace. Idempotent.
///
/// @param keys those of rows from [Reassignment#page]
public record ReassignFiles(
    long nowNanos, Caller caller, int namespace, IdChange change, List<RowKey<?>> keys)
    implements ClientCommand.Administration {
  private static final int SCANNED_ROWS = 2_000;

  /// Each changed row can add a history row, its index entry and a change feed event.
  private static final int CHANGED_ROWS = 500;

  /// The work of one command.
  ///
  /// @param next where the following step starts; empty after the last
  public record Step(List<RowKey<?>> keys, Optional<RowKey<?>> next) {}

  /// Finds the next rows to change.
  ///
  /// @param from empty to start
  public static Step plan(
      StateReader state, int namespace, IdChange change, Optional<RowKey<?>> from) {
    RowPage page = Reassignment.page(state, namespace, from, SCANNED_ROWS);
    Overlay discarded = new Overlay(state);
    Reassignment trial = new Reassignment(discarded, change, 0);
    List<RowKey<?>> keys = new ArrayList<>();
    for (Row row : page.rows()) {
      if (discarded.size() >= CHANGED_ROWS) {
        return new Step(keys, Optional.of(row.key()));
      }
      if (trial.apply(row)) {
        keys.add(row.key());
      }
    }
    return new Step(keys, page.next());
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Reassignment reassignment = new Reassignment(state, change, nowNanos);
    keys.forEach(key -> state.get(key).ifPresent(reassignment::apply));
    state.put(
        new Counter(
            Counter.Kind.REASSIGNED, namespace, state.counter(Counter.Kind.GENERATION, namespace)));
    return Outcome.done();
  }
}
