package io.skerry.metadata.query.diff;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Returns one page of the differences between two states of a namespace.
///
/// An entry is a name in a directory inode that refers to an inode. Entries that only one state has
/// are created, deleted or, in pairs for one inode, renamed. Every change to an entry also changes
/// its inode, so only [ChangedInodes] and the trees that appeared or disappeared are read.
///
/// @param to empty for the live tree; may be older than `from`
/// @param cursor [Page#next] of the previous page; empty for the first
/// @param maxRows the page ends after the entry during which this many rows have been read
public record DiffSnapshots(
    Caller caller,
    int namespace,
    Name from,
    Optional<Name> to,
    Optional<DiffCursor> cursor,
    int maxRows) {
  private static final int MAX_PATH_CHARS = 256 * 1024;
  private static final int MAX_STEP_ROWS = 256;

  /// A page, which may be empty even if more follow.
  ///
  /// @param incomplete whether paths were left out that are too long or that the caller may not
  ///   list
  public record Page(List<Group> groups, boolean incomplete, Optional<DiffCursor> next) {}

  /// Differences found through one changed inode. A group can continue on the next page. If the
  /// inode appears again with another generation, that group is a repetition and must be dropped.
  public record Group(long generation, long inode, List<Difference> differences) {}

  public Page execute(StateReader live) throws RejectedException {
    CountingReader state = new CountingReader(live.forHistory());
    Permissions.require(
        state, caller, state.requireAccessible(namespace, InodeId.ROOT), Permissions.EXECUTE);
    Snapshot first = snapshot(state, from);
    Optional<Snapshot> second =
        to.isEmpty() ? Optional.empty() : Optional.of(snapshot(state, to.get()));
    if (to.isEmpty()) {
      live.dependOnAllFiles(namespace);
    }
    boolean reversed = second.isPresent() && second.get().generation() < first.generation();
    Snapshot older = reversed ? second.orElseThrow() : first;
    Optional<Snapshot> newer = reversed ? Optional.of(first) : second;
    ChangedInodes changed = new ChangedInodes(state, older);
    DiffCursor start = changed.start(newer);
    if (cursor.isPresent() && !cursor.get().range().hasSameSnapshots(start.range())) {
      throw new RejectedException(ErrorCode.STALE, "a snapshot was replaced during the comparison");
    }
    TreeState before = new TreeState(state, caller, older, Optional.of(older));
    TreeState after = new TreeState(state, caller, older, newer);
    InodeComparison comparison =
        reversed
            ? new InodeComparison(after, before, older.lastInode())
            : new InodeComparison(before, after, older.lastInode());
    return page(state, changed, comparison, cursor.orElse(start));
  }

  private Page page(
      CountingReader state, ChangedInodes changed, InodeComparison comparison, DiffCursor start) {
    List<Group> groups = new ArrayList<>();
    Optional<DiffCursor> next = Optional.of(start);
    int chars = 0;
    int uncounted = 0;
    do {
      DiffCursor at = next.orElseThrow();
      int before = state.rows;
      next =
          at.phase() == DiffCursor.Phase.DONE ? changed.next(at) : Optional.of(comparison.step(at));
      List<Difference> found = comparison.drain();
      if (!found.isEmpty()) {
        groups.add(new Group(at.generation(), at.inode(), found));
        chars += found.stream().mapToInt(it -> it.path().length() + it.oldPath().length()).sum();
      }
      // Each page reads the ancestors again, which must not leave one entry per page in a deep
      // tree.
      uncounted = Math.max(uncounted, state.rows - before - MAX_STEP_ROWS);
    } while (next.isPresent() && state.rows - uncounted < maxRows && chars < MAX_PATH_CHARS);
    return new Page(groups, comparison.isIncomplete(), next);
  }

  private Snapshot snapshot(StateReader state, Name name) throws RejectedException {
    return RestorePointLookup.snapshotByName(state, namespace, name)
        .orElseThrow(() -> RejectedException.notFound("No such snapshot: \"" + name + '"'));
  }

  private static final class CountingReader implements StateReader {
    private final StateReader state;
    private int rows;

    CountingReader(StateReader state) {
      this.state = state;
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      rows++;
      return state.get(key);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      List<R> found = state.scan(range, limit);
      rows += Math.max(1, found.size());
      return found;
    }
  }
}
