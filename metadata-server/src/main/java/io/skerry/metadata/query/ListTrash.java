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

/// Lists one page of the trash entries that the caller may restore, newest first.
///
/// @param path selects entries deleted at or under this path, which starts with a slash; empty for
///   all
/// @param before selects entries with a lower sequence number
/// @param limit page size, capped at {@link #MAX_LIMIT}
public record ListTrash(Caller caller, int namespace, String path, long before, int limit) {
  public static final int MAX_LIMIT = 1_000;

  /// Maximum number of entries scanned per page, whether visible or not. Takes tens of
  /// milliseconds.
  private static final int MAX_EXAMINED = 8 * MAX_LIMIT;

  /// A trash entry.
  ///
  /// @param path the original path, or only the name if the parent directory no longer exists
  /// @param inPlace whether it can be restored to its original directory
  public record Found(TrashedInode row, Inode inode, String path, boolean inPlace) {}

  /// @param next the value of `before` for the next page; 0 if there is none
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
          continue; // the scan overshoots if the sequence has gaps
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
