package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Follows the names of a target through the directories, and through symbolic links, with search
/// permission on each directory.
public final class PathWalk {
  /// Directories between an inode and its root. Deeper trees cannot be made by walking, only by
  /// moving one below the other, which refuses to go beyond this.
  public static final int MAX_DEPTH = 8_192;

  /// Further names of a file that are tried for a way to it.
  private static final int MAX_NAMES = 64;

  private final StateReader state;
  private final Caller caller;
  private int steps;

  public PathWalk(StateReader state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// Directories that it has gone through so far, downwards and upwards.
  public int steps() {
    return steps;
  }

  /// A place in a directory, taken or free.
  public record Place(Inode directory, Name name, Optional<Dentry> entry) {}

  /// Where a walk ends: at a name of a directory, taken or free; or, led by a link that ends in "."
  /// or "..", at the directory itself.
  record Landing(Inode directory, Optional<Name> name, Optional<Dentry> entry) {}

  /// The inode that the target names.
  public Inode resolve(FileTarget target) throws RejectedException {
    if (target.names().isEmpty()) {
      return start(target, state.get(Inode.key(target.namespace(), target.base())));
    }
    Landing landing = walk(target, target.follow());
    return landing.name().isEmpty()
        ? state.get(landing.directory().key()).orElseThrow()
        : inode(landing.entry().orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND)));
  }

  /// The same of a file whose content is wanted: if it has a name it is found again by the way
  /// there, where a door may have been closed, once an open was too long ago.
  public Inode resolveToRead(FileTarget target) throws RejectedException {
    Inode file = resolve(target);
    if (target.opened().stale()
        && file.links() > 0
        && !Permissions.ownerOrSuperuser(caller, file)) {
      throw new RejectedException(
          ErrorCode.CAPABILITY_REFUSED, "The handle has expired; open the file by its name");
    }
    return file;
  }

  /// The same for who reads on in it: where no door has been closed, an open is never too long ago.
  public Inode resolveToReadOn(FileTarget target) throws RejectedException {
    Inode file = resolve(target);
    return !target.opened().stale() || admits(file) ? file : resolveToRead(target);
  }

  /// Whether no door is closed between the caller and a file that he has open, wherever it is now:
  /// he owns it, or could walk to one of its names, or nobody could.
  public boolean admits(Inode file) {
    if (Permissions.ownerOrSuperuser(caller, file)
        || passable(file, file.parent())
        || !named(file)) {
      return true;
    }
    return state.scan(LinkName.of(file.namespace(), file.id()), MAX_NAMES).stream()
        .anyMatch(name -> steps < MAX_DEPTH && passable(file, name.parent().value()));
  }

  /// Whether the caller may search a directory with a name of the file, and all above it.
  private boolean passable(Inode file, long directory) {
    if (directory == 0) {
      return false;
    }
    try {
      Inode nearest = parent(file.withParent(new InodeId(directory)));
      requireSearch(nearest);
      requireReachable(nearest);
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  /// The way through the directory in which the last name of a target is missing; empty if it is
  /// there.
  public Optional<Inode> missingIn(FileTarget target) throws RejectedException {
    Place place = place(target, ErrorCode.NOT_FOUND);
    return place.entry().isPresent() ? Optional.empty() : Optional.of(place.directory());
  }

  /// The directory and the last name of a target; nothing needs to be there. A link that is there
  /// is not followed.
  ///
  /// @param whenStart what to answer if the target has no name but is the start itself
  public Place place(FileTarget target, ErrorCode whenStart) throws RejectedException {
    return place(target, whenStart, /* followLast= */ false);
  }

  /// Another name in a directory that has been walked to.
  public Place place(Inode directory, Name name) throws RejectedException {
    return new Place(directory, name, entry(directory, name));
  }

  /// Where a new file goes: behind the links that stand at the last name, if they are followed.
  public Place placeFollowing(FileTarget target, ErrorCode whenStart) throws RejectedException {
    return place(target, whenStart, target.follow());
  }

  private Place place(FileTarget target, ErrorCode whenStart, boolean followLast)
      throws RejectedException {
    if (target.names().isEmpty()) {
      throw new RejectedException(whenStart);
    }
    Landing landing = walk(target, followLast);
    Name name = landing.name().orElseThrow(() -> new RejectedException(whenStart));
    return new Place(landing.directory(), name, landing.entry());
  }

  private Landing walk(FileTarget target, boolean followLast) throws RejectedException {
    Landing landing = land(target, followLast);
    if (target.expectedDirectory().filter(id -> !id.equals(landing.directory().id())).isPresent()) {
      throw stale("something else has taken the place of its directory");
    }
    if (target.expected().isPresent()
        && !target.expected().equals(landing.entry().map(Dentry::child))) {
      throw stale("its name no longer stands for it");
    }
    return landing;
  }

  private static RejectedException stale(String reason) {
    return new RejectedException(ErrorCode.STALE, ErrorCode.STALE.text() + ": " + reason);
  }

  private Landing land(FileTarget target, boolean followLast) throws RejectedException {
    List<Name> names = target.names();
    Inode current = start(target, state.way(Inode.key(target.namespace(), target.base())));
    for (int i = 0; ; i++) {
      Name name = names.get(i);
      Optional<Dentry> entry = entry(current, name);
      boolean last = i == names.size() - 1;
      if (isLink(entry) && (followLast || !last)) {
        return new LinkWalk(state, this, names.subList(i + 1, names.size()))
            .go(current, entry.get(), followLast);
      }
      if (last) {
        return new Landing(current, Optional.of(name), entry);
      }
      current = way(entry.orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND)));
    }
  }

  static boolean isLink(Optional<Dentry> entry) {
    return entry.isPresent() && entry.get().type() == FileType.SYMBOLIC_LINK;
  }

  /// The inode of an entry, which must be there.
  public Inode inode(Dentry entry) {
    return state
        .get(Inode.key(entry.namespace(), entry.child()))
        .orElseThrow(() -> new IllegalStateException("no inode for " + entry));
  }

  /// The same of a directory that is only gone through.
  Inode way(Dentry entry) {
    return state
        .way(Inode.key(entry.namespace(), entry.child()))
        .orElseThrow(() -> new IllegalStateException("no inode for " + entry));
  }

  /// Whether names lead from the root to something. What lies in a removed tree has a name, too,
  /// but none that anybody could follow.
  public boolean reachable(Inode inode) {
    Inode current = inode;
    try {
      for (int depth = 0; depth < MAX_DEPTH && current.links() > 0; depth++) {
        if (current.id().equals(InodeId.ROOT)) {
          return true;
        }
        current = parent(current);
      }
    } catch (RejectedException e) {
      return false; // a directory on the way has been removed
    }
    return false;
  }

  /// The same of a file, taking for granted that one of several names does.
  public boolean named(Inode file) {
    return file.links() > 1 || reachable(file);
  }

  /// Whether a directory is the other or lies above it.
  public boolean isSameOrAbove(Inode candidate, Inode other) throws RejectedException {
    Inode current = other;
    for (int depth = 0; depth < MAX_DEPTH; depth++) {
      if (current.id().equals(candidate.id())) {
        return true;
      }
      if (current.id().equals(InodeId.ROOT)) {
        return false;
      }
      current = parent(current);
    }
    throw new RejectedException(ErrorCode.INVALID_ARGUMENT, "Directories are nested too deeply");
  }

  /// What the directory has under this name.
  Optional<Dentry> entry(Inode directory, Name name) throws RejectedException {
    steps++;
    requireSearch(directory);
    return state.get(Dentry.key(directory.namespace(), directory.id(), name));
  }

  void requireSearch(Inode directory) throws RejectedException {
    if (!directory.directory()) {
      throw new RejectedException(ErrorCode.NOT_A_DIRECTORY);
    }
    Permissions.require(state, caller, directory, Permissions.EXECUTE);
  }

  private Inode start(FileTarget target, Optional<Inode> base) throws RejectedException {
    Inode start =
        base.filter(Inode::usable).orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    boolean open = target.opened() != FileTarget.Opened.NO && !start.directory();
    if (!open && !start.id().equals(InodeId.ROOT)) {
      requireReachable(start);
    }
    return start;
  }

  /// An inode number is no right: who names one must be able to get there from the root.
  private void requireReachable(Inode start) throws RejectedException {
    if (!start.directory()) {
      if (!Permissions.ownerOrSuperuser(caller, start)) {
        throw new RejectedException(
            ErrorCode.PERMISSION_DENIED, "Only its owner may name a file by its number");
      }
      return;
    }
    Inode current = start;
    for (int depth = 0; !current.id().equals(InodeId.ROOT); depth++) {
      if (depth == MAX_DEPTH) {
        throw new RejectedException(
            ErrorCode.INVALID_ARGUMENT, "Directories are nested too deeply");
      }
      current = parent(current);
      Permissions.require(state, caller, current, Permissions.EXECUTE);
    }
  }

  /// The directory above; the root is above itself.
  Inode parent(Inode directory) throws RejectedException {
    steps++;
    return state
        .way(Inode.key(directory.namespace(), new InodeId(directory.parent())))
        .filter(inode -> inode.links() > 0)
        .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
  }
}
