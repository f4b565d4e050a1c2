package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.rules.inode.TrashPermissions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A page of what the caller may bring back from the trash of a namespace, newest first.
///
/// @param path only what was removed from this path or from below it, each name behind a slash;
///   empty for everything
/// @param before only what came into the trash before the thing with this number
/// @param limit things on the page, at most {@link #LIMIT_MAX}
public record ListTrash(Caller caller, int namespace, String path, long before, int limit) {
  public static final int MAX_LIMIT = 1_000;

  /// Things that one page looks at, the caller's or not: some tens of milliseconds.
  private static final int MAX_EXAMINED = 8 * MAX_LIMIT;

  /// Something in the trash.
  ///
  /// @param path where it was, each name behind a slash; the name alone if its directory is gone
  /// @param inPlace whether it can get its old name again: its directory is there
  public record Found(TrashedInode row, Inode inode, String path, boolean inPlace) {}

  /// @param next where the next page begins: `before`; 0 if there is none
  public record Page(List<Found> found, long next) {}

  public Page answer(StateReader state) {
    long gone = counted(state, Counter.Kind.TRASH_GONE);
    long high = Math.min(before - 1, counted(state, Counter.Kind.TRASH));
    long end = Math.max(gone, high - MAX_EXAMINED);
    int wanted = Math.max(1, Math.min(limit, MAX_LIMIT));
    TrashPermissions rights = new TrashPermissions(state, caller, namespace);
    List<Found> found = new ArrayList<>();
    while (high > end) {
      long low = Math.max(end, high - MAX_LIMIT);
      for (TrashedInode row :
          state.scan(TrashedInode.after(namespace, low), (int) (high - low)).reversed()) {
        if (row.number() > high) {
          continue; // there are fewer than numbers
        }
        look(state, rights, row).ifPresent(found::add);
        if (found.size() == wanted) {
          return new Page(found, row.number() > gone + 1 ? row.number() : 0);
        }
      }
      high = low;
    }
    return new Page(found, high > gone ? high + 1 : 0);
  }

  private Optional<Found> look(StateReader state, TrashPermissions rights, TrashedInode row) {
    Optional<TrashPermissions.Way> way = rights.way(row);
    String place =
        way.flatMap(TrashPermissions.Way::path)
            .map(directory -> directory + "/" + row.name())
            .orElse(row.name().value());
    if (!path.isEmpty() && !place.equals(path) && !place.startsWith(path + "/")) {
      return Optional.empty();
    }
    boolean inPlace = way.filter(TrashPermissions.Way::inPlace).isPresent();
    return state
        .get(Inode.key(namespace, row.inode()))
        .filter(inode -> rights.sees(row, inode))
        .map(inode -> new Found(row, inode, place, inPlace));
  }

  private long counted(StateReader state, Counter.Kind kind) {
    return state.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }
}
