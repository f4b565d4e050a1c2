package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Goes through all rows of one group as of one moment, a few thousand at a time. What is counted
/// somewhere is counted again; if that does not come out even, all is gone through once more to
/// find out where. One thread at a time.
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

  /// One that looks for something else: files of which not all can be read.
  ///
  /// @param without storage nodes that count as down
  public FsckScan(StateReader state, Set<Integer> without) {
    this.sight = new FsckContext(state);
    passes.addAll(new AvailabilityChecks(sight, without).passes());
  }

  private FsckScan(FsckContext root) {
    this.sight = root;
    passes.addAll(new RootChecks(root).passes());
  }

  /// One of group 0, which has other tables.
  public static FsckScan ofRoot(StateReader state) {
    return new FsckScan(new FsckContext(state));
  }

  /// Goes on through some more rows.
  ///
  /// @param maxRows about as many
  /// @return what was found in them
  public List<FsckFinding> step(int maxRows) {
    int left = maxRows;
    while (left > 0 && !ended) {
      left -= Math.max(1, page(passes.get(pass)));
    }
    return sight.taken();
  }

  /// Whether all rows have been looked at.
  public boolean ended() {
    return ended;
  }

  /// Rows looked at so far, those of a second time counted again.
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
