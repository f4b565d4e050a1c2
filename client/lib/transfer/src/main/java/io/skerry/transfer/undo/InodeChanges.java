package io.skerry.transfer.undo;

import io.skerry.client.ChangeEvent.Kind;
import io.skerry.client.spi.ChangeLog;
import io.skerry.client.spi.ChangeLog.Change;
import io.skerry.proto.types.ActivityAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The changes to one inode's names and content, from its first selected one. Not thread-safe.
final class InodeChanges {
  private final List<Change> changes = new ArrayList<>(2);
  private long version;
  private long trash;

  /// @param reversible the selected changes that nobody else's follows, newest first
  /// @param blocker the change that keeps earlier selected ones from being reversed
  record Outstanding(List<Change> reversible, Optional<Change> blocker) {}

  void add(Change change) {
    changes.add(change);
    if (change.kind() == Kind.REMOVED) {
      trash = change.prior().trash();
    } else {
      version = change.subject().version();
    }
  }

  /// Returns the step that reverses a change, for the inode's latest state.
  ChangeLog.Step step(Change change) {
    return new ChangeLog.Step(change.sequence(), version, trash);
  }

  /// Leaves out the changes that an earlier undo has reversed, and those of that undo.
  Outstanding outstanding() {
    List<Change> reversible = new ArrayList<>();
    Optional<Change> foreign = Optional.empty();
    long namesUndoneFrom = Long.MAX_VALUE;
    long contentUndoneFrom = Long.MAX_VALUE;
    for (int i = changes.size() - 1; i >= 0; i--) {
      Change change = changes.get(i);
      if (change.sequence() >= (isContent(change) ? contentUndoneFrom : namesUndoneFrom)) {
        continue;
      }
      if (cancels(i)) {
        namesUndoneFrom = isContent(change) ? namesUndoneFrom : change.undoes();
        contentUndoneFrom =
            isContent(change) || endsFile(i)
                ? Math.min(contentUndoneFrom, change.undoes())
                : contentUndoneFrom;
      } else if (!change.selected() || isOutOfSight(change)) {
        foreign = Optional.of(change);
        if (change.selected()) {
          return new Outstanding(reversible, foreign);
        }
      } else if (foreign.isPresent()) {
        return new Outstanding(reversible, foreign);
      } else {
        reversible.add(change);
      }
    }
    return new Outstanding(reversible, Optional.empty());
  }

  static boolean isContent(Change change) {
    return change.kind() == Kind.CONTENT;
  }

  static boolean isOutOfSight(Change change) {
    ActivityAction action = change.entry().action();
    return action == ActivityAction.MOVED_IN || action == ActivityAction.MOVED_OUT;
  }

  /// Returns whether a change is an undo that stands. If it is selected, it stands only as the
  /// earlier run of this same undo; otherwise it is to be undone itself.
  private boolean cancels(int index) {
    Change undo = changes.get(index);
    if (undo.undoes() == 0 || !undo.selected()) {
      return undo.undoes() != 0;
    }
    List<Change> reversed = reversedBy(index);
    return !reversed.isEmpty()
        && reversed.get(0).selected()
        && (reversed.get(0).sequence() == undo.undoes() || undo.kind() == Kind.EXCHANGED)
        && reversed.stream().allMatch(it -> it.selected() || it.undoes() != 0);
  }

  /// Returns whether an undo removed a file together with all that was written to it.
  private boolean endsFile(int index) {
    Change undo = changes.get(index);
    return undo.kind() == Kind.REMOVED
        && reversedBy(index).stream()
            .noneMatch(it -> it.sequence() == undo.undoes() && it.kind() == Kind.LINKED);
  }

  private List<Change> reversedBy(int index) {
    int first = index;
    while (first > 0 && changes.get(first - 1).sequence() >= changes.get(index).undoes()) {
      first--;
    }
    return changes.subList(first, index);
  }
}
