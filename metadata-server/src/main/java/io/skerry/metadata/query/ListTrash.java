package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.inode.TrashPermissions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.TrashSuccessors;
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
  public record Entry(TrashedInode row, Inode inode, String path, boolean inPlace) {}

  /// @param next the value of `before` for the next page; 0 if there is none
  public record Page(List<Entry> entries, long next) {}

  public Page execute(StateReader state) {
    long trimmed = state.counter(Counter.Kind.TRASH_TRIMMED, namespace);
    long high = Math.min(before - 1, state.counter(Counter.Kind.TRASH, namespace));
    long end = Math.max(trimmed, high - MAX_EXAMINED);
    int pageSize = Math.clamp(limit, 1, MAX_LIMIT);
    TrashPermissions permissions = new TrashPermissions(state, caller, namespace);
    TrashSuccessors successors = new TrashSuccessors(state, caller);
    List<Entry> entries = new ArrayList<>();
    while (high > end) {
      long low = Math.max(end, high - MAX_LIMIT);
      for (TrashedInode row :
          state.scan(TrashedInode.after(namespace, low), (int) (high - low)).reversed()) {
        if (row.number() > high) {
          continue; // the scan overshoots if the sequence has gaps
        }
        toVisibleEntry(state, permissions, row)
            .filter(it -> successors.allowEntry(row, it.inode()))
            .ifPresent(entries::add);
        if (entries.size() == pageSize) {
          return new Page(entries, row.number() > trimmed + 1 ? row.number() : 0);
        }
      }
      high = low;
    }
    return new Page(entries, high > trimmed ? high + 1 : 0);
  }

  private Optional<Entry> toVisibleEntry(
      StateReader state, TrashPermissions permissions, TrashedInode row) {
    Optional<TrashPermissions.Ancestry> origin = permissions.ancestryOf(row);
    String originalPath =
        origin
            .flatMap(TrashPermissions.Ancestry::path)
            .map(directory -> directory + "/" + row.name())
            .orElse(row.name().value());
    if (!path.isEmpty() && !originalPath.equals(path) && !originalPath.startsWith(path + "/")) {
      return Optional.empty();
    }
    boolean inPlace = origin.filter(TrashPermissions.Ancestry::isRestorable).isPresent();
    return state
        .get(Inode.key(namespace, row.inode()))
        .filter(inode -> permissions.canList(row, inode))
        .map(inode -> new Entry(row, inode, originalPath, inPlace));
  }
}
