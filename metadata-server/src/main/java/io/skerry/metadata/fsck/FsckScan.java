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
  private final FsckContext sight;
  private final CountReconciler ledger = new CountReconciler();
  private final List<TableScan<?>> passes = new ArrayList<>();
  private int pass;
  private Optional<RowKey<Row>> behind = Optional.empty();
  private boolean again;
  private boolean ended;
  private long rows;

  public FsckScan(StateReader state) {
    this.sight = new FsckContext(state);
    passes.addAll(new NameChecks(sight, ledger).passes());
    passes.addAll(new ContentChecks(sight, ledger).passes());
  }

  /// Creates a scan that reports files with unreadable data instead of checking consistency.
  ///
  /// @param excludedNodes storage nodes to treat as down
  public FsckScan(StateReader state, Set<Integer> without) {
    this.sight = new FsckContext(state);
    passes.addAll(new AvailabilityChecks(sight, without).passes());
  }

  private FsckScan(FsckContext root) {
    this.sight = root;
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
    while (left > 0 && !ended) {
      left -= Math.max(1, page(passes.get(pass)));
    }
    return sight.taken();
  }

  public boolean ended() {
    return ended;
  }

  /// Returns the number of rows read so far, including those of a second pass.
  public long rows() {
    return rows;
  }

  private <R extends Row> int page(TableScan<R> now) {
    RowRange<R> all = now.range();
    RowRange<R> rest =
        behind.map(key -> all.after(new RowKey<>(key.table(), key.bytes()))).orElse(all);
    List<R> page = sight.state().scan(rest, now.pageRows());
    page.forEach(now.row());
    rows += page.size();
    if (page.size() < now.pageRows()) {
      now.end().run();
      next();
    } else {
      RowKey<?> last = page.get(page.size() - 1).key();
      behind = Optional.of(new RowKey<>(last.table(), last.bytes()));
    }
    return page.size();
  }

  private void next() {
    behind = Optional.empty();
    pass++;
    if (pass < passes.size()) {
      return;
    }
    if (again || ledger.even()) {
      ledger.differences((thing, says, found) -> sight.add(thing.finding(says, found)));
      ended = true;
    } else {
      again = true;
      pass = 0;
      sight.mute();
    }
  }
}
