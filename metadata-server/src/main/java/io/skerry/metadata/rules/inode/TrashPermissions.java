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

/// Who may know of something in the trash and decide about it (P5): whoever can take names out of
/// its directory now, and could when it was removed. That he could is certain of who removed it,
/// and of others as long as nothing on the way there has got other rights or another place since.
/// What lay in a directory that is gone for good is left to administrators.
public final class TrashPermissions {
  /// Characters.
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

  /// How one gets to a directory, which may itself be in the trash.
  ///
  /// @param above the way to the directory above it; empty for the root
  /// @param passable whether the caller may enter all directories above it
  /// @param inPlace whether its names lead there
  /// @param mark the newest of those of the directory and all above it
  public record Way(
      Inode directory, Optional<Way> above, boolean passable, boolean inPlace, long mark) {
    /// Names from the root of the namespace, each behind a slash; empty if that is longer than any
    /// path may be. Not kept: trees may be thousands of directories deep.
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

  /// The way to the directory that something was removed from; empty if it is gone for good.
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
        break; // without a parent it has left the trash, too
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
          new Way(directory, Optional.empty(), /* passable= */ true, /* inPlace= */ true, mark));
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

  /// Whether the caller may bring it back or do away with it.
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

  /// Whether the caller may be told its name without having said it.
  public boolean sees(TrashedInode row, Inode inode) {
    return decides(row, inode)
        && (caller.superuser()
            || row.uid() == caller.uid()
            || way(row).filter(way -> may(way.directory(), Permissions.READ)).isPresent());
  }
}
