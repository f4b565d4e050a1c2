package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Incrementally checks a snapshot of one metadata group. All stored counts are recomputed; if any
/// differ, a second pass identifies them. Not thread-safe.
public final class FsckScan {
  private final FsckContext context;
  private final CountReconciler reconciler = new CountReconciler();
  private final List<TableScan<?>> passes = new ArrayList<>();
  private int pass;
  private Optional<RowKey<Row>> cursor = Optional.empty();
  private boolean secondPass;
  private boolean finished;
  private long rows;

  public FsckScan(StateReader state) {
    this.context = new FsckContext(state);
    passes.addAll(new NameChecks(context, reconciler).passes());
    passes.addAll(new ContentChecks(context, reconciler).passes());
    passes.addAll(new IndexChecks(reconciler).passes());
    passes.addAll(new HistoryChecks(context, reconciler).passes());
    passes.addAll(new WriteDelegationChecks(context).passes());
  }

  /// Creates a scan that reports files with unreadable data instead of checking consistency.
  ///
  /// @param excludedNodes storage nodes to treat as down
  /// @param copies must be complete before the first step
  public FsckScan(StateReader state, Set<Integer> excludedNodes, CopyFindings copies) {
    this.context = new FsckContext(state);
    passes.addAll(new AvailabilityChecks(context, excludedNodes, copies).passes());
  }

  private FsckScan(FsckContext root) {
    this.context = root;
    passes.addAll(new RootChecks(root).passes());
  }

  /// Creates a scan of the root group's tables.
  public static FsckScan ofRoot(StateReader state) {
    return new FsckScan(new FsckContext(state));
  }

  /// Checks the next rows.
  ///
  /// @param maxRows approximate number of rows to check
  /// @return the findings of this step
  public List<FsckFinding> step(int maxRows) {
    int left = maxRows;
    while (left > 0 && !finished) {
      left -= Math.max(1, scanPage(passes.get(pass)));
    }
    return context.drainFindings();
  }

  public boolean isFinished() {
    return finished;
  }

  /// Returns the number of rows read so far, including those of a second pass.
  public long rows() {
    return rows;
  }

  private <R extends Row> int scanPage(TableScan<R> table) {
    RowRange<R> all = table.range();
    RowRange<R> remaining =
        cursor.map(key -> all.after(new RowKey<>(key.table(), key.bytes()))).orElse(all);
    List<R> page = context.state().scan(remaining, table.pageRows());
    page.forEach(table.onRow());
    rows += page.size();
    if (page.size() < table.pageRows()) {
      table.onEnd().run();
      nextTable();
    } else {
      RowKey<?> last = page.get(page.size() - 1).key();
      cursor = Optional.of(new RowKey<>(last.table(), last.bytes()));
    }
    return page.size();
  }

  private void nextTable() {
    cursor = Optional.empty();
    pass++;
    if (pass < passes.size()) {
      return;
    }
    if (secondPass || reconciler.finishFirstPass()) {
      reconciler.forEachMismatch(
          (countKey, recorded, actual) -> context.add(countKey.finding(recorded, actual)));
      finished = true;
    } else {
      secondPass = true;
      pass = 0;
      context.mute();
    }
  }
}
