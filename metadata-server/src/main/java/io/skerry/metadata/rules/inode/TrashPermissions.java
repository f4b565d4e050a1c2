package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Authorizes listing, restoring and purging the trash (P5). The caller must be allowed to delete
/// from the original directory both now and at the time of deletion.
///
/// Past access is known for the user that deleted the entry, and for other users if no directory on
/// the path has moved or changed permissions since. If the directory was permanently deleted, only
/// administrators have access.
public final class TrashPermissions {
  /// In characters.
  private static final int PATH_MAX = 4_096;

  private final StateReader state;
  private final Caller caller;
  private final int namespace;
  private final Map<InodeId, Optional<Way>> ways = new TreeMap<>();

  public TrashPermissions(StateReader state, Caller caller, int namespace) {
    this.state = state;
    this.caller = caller;
    this.namespace = namespace;
  }

  /// A directory and its ancestors, any of which may be in the trash.
  ///
  /// @param parent empty for the root
  /// @param traversable whether the caller may search all ancestors
  /// @param inPlace whether the directory is still linked at this path
  /// @param watermark the highest trash watermark of the directory and its ancestors
  public record Way(
      Inode directory, Optional<Way> above, boolean passable, boolean inPlace, long mark) {
    /// Returns the path from the namespace root, or empty if it exceeds the maximum length.
    /// Computed on demand because trees may be thousands of levels deep.
    public Optional<String> path() {
      StringBuilder reversed = new StringBuilder();
      for (Way at = this; at.above().isPresent(); at = at.above().get()) {
        String name = at.directory().extras().name();
        reversed.append(new StringBuilder(name).reverse()).append('/');
        if (reversed.length() > PATH_MAX) {
          return Optional.empty();
        }
      }
      return Optional.of(reversed.reverse().toString());
    }
  }

  /// Returns the ancestry of the entry's original directory, or empty if that was permanently
  /// deleted.
  public Optional<Way> way(TrashedInode row) {
    return way(row.parent());
  }

  private Optional<Way> way(InodeId id) {
    Deque<Inode> chain = new ArrayDeque<>();
    Optional<Way> way = Optional.empty();
    for (InodeId at = id; chain.size() <= PathWalk.MAX_DEPTH; ) {
      Optional<Way> known = ways.get(at);
      if (known != null) {
        way = known;
        break;
      }
      Optional<Inode> directory = state.get(Inode.key(namespace, at));
      if (directory.isEmpty()) {
        ways.put(at, Optional.empty());
        break;
      }
      chain.push(directory.get());
      if (at.equals(InodeId.ROOT) || directory.get().parent() == 0) {
        break; // reached the root, or a directory that has been purged from the trash
      }
      at = new InodeId(directory.get().parent());
    }
    for (Inode directory : chain) {
      way = next(way, directory);
      ways.put(directory.id(), way);
    }
    return way;
  }

  private Optional<Way> next(Optional<Way> above, Inode directory) {
    long mark = directory.extras().trashMark();
    if (directory.id().equals(InodeId.ROOT)) {
      return Optional.of(
          new Way(directory, Optional.empty(), /* traversable= */ true, /* inPlace= */ true, mark));
    }
    return above.map(
        way ->
            new Way(
                directory,
                above,
                way.passable() && may(way.directory(), Permissions.EXECUTE),
                way.inPlace() && directory.links() > 0,
                Math.max(mark, way.mark())));
  }

  private boolean may(Inode directory, int bits) {
    return Permissions.allow(state, caller, directory, bits);
  }

  /// Returns whether the caller may restore or purge the entry.
  public boolean decides(TrashedInode row, Inode inode) {
    if (caller.superuser()) {
      return true;
    }
    Optional<Way> found = way(row);
    return found.isPresent()
        && (row.uid() == caller.uid() || row.number() > found.get().mark())
        && found.get().passable()
        && removable(found.get().directory(), inode);
  }

  private boolean removable(Inode directory, Inode inode) {
    try {
      Permissions.requireRemovable(state, caller, directory, inode);
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  /// Returns whether the entry may be included in the caller's listings.
  public boolean sees(TrashedInode row, Inode inode) {
    return decides(row, inode)
        && (caller.superuser()
            || row.uid() == caller.uid()
            || way(row).filter(way -> may(way.directory(), Permissions.READ)).isPresent());
  }
}
