package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PathRole;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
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
  private static final int MAX_PATH_LENGTH = 4_096;

  private final StateReader state;
  private final Caller caller;
  private final int namespace;
  private final Map<InodeId, Optional<Ancestry>> cache = new TreeMap<>();

  public TrashPermissions(StateReader state, Caller caller, int namespace) {
    this.state = state;
    this.caller = caller;
    this.namespace = namespace;
  }

  /// A directory and its ancestors, any of which may be in the trash.
  ///
  /// @param parent empty for the root
  /// @param role the caller's role on the directory's entries
  /// @param inPlace whether the directory is still linked at this path
  /// @param watermark the highest trash watermark of the directory and its ancestors
  public record Ancestry(
      Inode directory, Optional<Ancestry> parent, PathRole role, boolean inPlace, long watermark) {
    /// Returns whether an entry can return here: the directory is in place, or it only existed for
    /// S3 keys and can be created again.
    public boolean isRestorable() {
      Ancestry current = this;
      while (!current.inPlace()
          && ImplicitDirectories.isDisposable(
              current.directory(), current.parent().orElseThrow().directory())) {
        current = current.parent().orElseThrow();
      }
      return current.inPlace();
    }

    /// Returns the path from the namespace root, or empty if it exceeds the maximum length.
    /// Computed on demand because trees may be thousands of levels deep.
    public Optional<String> path() {
      StringBuilder reversed = new StringBuilder();
      for (Ancestry current = this;
          current.parent().isPresent();
          current = current.parent().get()) {
        String name = current.directory().extras().name();
        reversed.append(new StringBuilder(name).reverse()).append('/');
        if (reversed.length() > MAX_PATH_LENGTH) {
          return Optional.empty();
        }
      }
      return Optional.of(reversed.reverse().toString());
    }
  }

  /// Returns the ancestry of the entry's original directory, or empty if that was permanently
  /// deleted.
  public Optional<Ancestry> ancestryOf(TrashedInode row) {
    return ancestryOf(row.parent());
  }

  private Optional<Ancestry> ancestryOf(InodeId id) {
    Deque<Inode> chain = new ArrayDeque<>();
    Optional<Ancestry> ancestry = Optional.empty();
    for (InodeId current = id; chain.size() <= PathWalk.MAX_DEPTH; ) {
      Optional<Ancestry> cached = cache.get(current);
      if (cached != null) {
        ancestry = cached;
        break;
      }
      Optional<Inode> directory = state.get(Inode.key(namespace, current));
      if (directory.isEmpty()) {
        cache.put(current, Optional.empty());
        break;
      }
      chain.push(directory.get());
      if (current.equals(InodeId.ROOT) || directory.get().parent() == 0) {
        break; // reached the root, or a directory that has been purged from the trash
      }
      current = new InodeId(directory.get().parent());
    }
    for (Inode directory : chain) {
      ancestry = descend(ancestry, directory);
      cache.put(directory.id(), ancestry);
    }
    return ancestry;
  }

  private Optional<Ancestry> descend(Optional<Ancestry> parent, Inode directory) {
    long watermark = directory.extras().trashWatermark();
    if (directory.id().equals(InodeId.ROOT)) {
      return Optional.of(
          new Ancestry(
              directory,
              Optional.empty(),
              PathRole.start(caller).through(state, caller, directory),
              /* inPlace= */ true,
              watermark));
    }
    return parent.map(ancestry ->
        new Ancestry(
            directory,
            parent,
            ancestry.role().through(state, caller, directory),
            ancestry.inPlace() && directory.links() > 0,
            Math.max(watermark, ancestry.watermark())));
  }

  private boolean isAllowed(Inode directory, int bits) {
    return Permissions.isAllowed(state, caller, directory, bits);
  }

  /// Returns whether the caller may restore or purge the entry.
  public boolean canManage(TrashedInode row, Inode inode) {
    if (caller.superuser()) {
      return true;
    }
    Optional<Ancestry> found = ancestryOf(row);
    return found.isPresent()
        && (row.uid() == caller.uid() || row.number() > found.get().watermark())
        && found.get().role().role().includes(NamespaceRole.WRITER)
        && Permissions.isRemovable(state, caller, found.get().directory(), inode)
        && (row.uid() == caller.uid()
            || found
                .get()
                .role()
                .allows(state, caller, found.get().directory(), Permissions.WRITE, asOf(row)));
  }

  /// A converted share is older than its grant. The watermark tells which entries precede it.
  private long asOf(TrashedInode row) {
    return Math.max(row.removedNanos(), state.counter(Counter.Kind.SHARES_CONVERTED, namespace));
  }

  /// Returns whether the entry may be included in the caller's listings.
  public boolean canList(TrashedInode row, Inode inode) {
    return canManage(row, inode)
        && (caller.superuser()
            || row.uid() == caller.uid()
            || ancestryOf(row)
                .filter(ancestry -> isAllowed(ancestry.directory(), Permissions.READ))
                .isPresent());
  }
}
