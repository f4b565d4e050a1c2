package io.skerry.metadata.rules.path;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Resolves paths, following symbolic links and checking search permission on each directory.
///
/// Paths may lead into `.snapshots`. There, [#resolve] and the methods that return a [Slot] fail
/// with READ_ONLY, so a mutation needs no check of its own. They also require the writer role at
/// that place, for callers whose role depends on shares or a scope.
public final class PathWalk {
  /// Maximum depth of a directory that users can address by ID or move an entry to.
  public static final int MAX_DEPTH = 8_192;

  /// Maximum number of additional hard links tried when looking for an accessible path.
  private static final int MAX_LINKS_TRIED = 64;

  private final StateReader state;
  private final Caller caller;
  private int steps;
  private @Nullable HistoryPermissions history;

  /// Null unless the caller has shares or is confined.
  private final @Nullable SharedPaths shared;

  /// The path that is being resolved, for error messages.
  private List<Name> requested = List.of();

  /// The names that follow the one that is being looked up.
  private List<Name> ahead = List.of();

  public PathWalk(StateReader state, Caller caller) {
    this.state = HistoryView.of(state);
    this.caller = caller;
    this.shared = caller.grants().dependOnPath() ? new SharedPaths(this.state, caller, this) : null;
  }

  /// Returns the number of directories traversed so far, in either direction.
  public int steps() {
    return steps;
  }

  /// Moving one deep tree into another exceeds [#MAX_DEPTH], and a mirror must reach the result.
  private int maxDepth() {
    return caller.superuser() ? Integer.MAX_VALUE : MAX_DEPTH;
  }

  /// A name in a directory, with its entry if it exists.
  public record Slot(Inode directory, Name name, Optional<Dentry> entry) {
    /// Returns the entry, or fails with NOT_FOUND.
    public Dentry requireEntry() throws RejectedException {
      return entry.orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND));
    }
  }

  /// The end of a walk: a name in a directory, or the directory itself if a link's target ends in
  /// "." or "..".
  record WalkResult(Inode directory, Optional<Name> name, Optional<Dentry> entry) {}

  /// Returns the live inode that the target refers to, in order to change it.
  public Inode resolve(FileTarget target) throws RejectedException {
    Inode found = lookUp(target, NamespaceRole.WRITER);
    Permissions.requireLive(found.id());
    return found;
  }

  /// Like [#resolve], for reading. The inode may be in history; read its rows through a
  /// [HistoryView].
  public Inode lookUp(FileTarget target) throws RejectedException {
    return lookUp(target, NamespaceRole.READER);
  }

  /// Like [#lookUp(FileTarget)], for an operation that needs this role on the inode. NONE also
  /// finds the directories that only lead to a share or to the scope.
  public Inode lookUp(FileTarget target, NamespaceRole needed) throws RejectedException {
    if (caller.link().isEmpty()) {
      return find(target, needed);
    }
    Inode found =
        find(ShareLinkPaths.confine(state, caller, target), needed.max(NamespaceRole.READER));
    // The link's directory may have been moved into another user's home directory.
    InodeId root = new InodeId(caller.grants().scope());
    if (ShareLinkPaths.hides(state, caller, found)
        || TreeOwnership.isGuest(state, caller, found.namespace(), root)) {
      throw new RejectedException(ErrorCode.NOT_FOUND);
    }
    return found;
  }

  private Inode find(FileTarget target, NamespaceRole needed) throws RejectedException {
    Inode found;
    if (target.names().isEmpty()) {
      found = start(target, state.get(Inode.key(target.namespace(), target.base())));
      if (!found.isDirectory()) {
        requireFileRole(found, needed, target.openProof() != FileTarget.OpenProof.NONE);
        return found;
      }
    } else {
      WalkResult result = walk(target, target.follow());
      found =
          result.name().isEmpty()
              ? state.get(result.directory().key()).orElseThrow()
              : inode(result.entry().orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND)));
      if (!found.isDirectory()) {
        // A file version has no directory; its permissions include its former and present paths.
        if (found.id().view() != InodeId.FILE_VERSION_VIEW
            && !hasRole(result.directory(), found, needed)) {
          throw denial(result.directory(), needed);
        }
        return found;
      }
    }
    requireRole(found, needed);
    return found;
  }

  /// Fails unless the caller has the role on a directory that it has reached.
  public void requireRole(Inode directory, NamespaceRole needed) throws RejectedException {
    if (!hasRole(directory, needed)) {
      throw denial(directory, needed);
    }
  }

  public boolean hasRole(Inode directory, NamespaceRole needed) throws RejectedException {
    return shared == null || shared.roleAt(directory).includes(needed);
  }

  /// Returns whether the caller has the role on a file that it has found in a directory.
  public boolean hasRole(Inode directory, Inode file, NamespaceRole needed)
      throws RejectedException {
    return shared == null || shared.roleAt(directory, file).includes(needed);
  }

  /// Fails unless the caller has the role where a file that was addressed by ID is now.
  ///
  /// @param open whether the caller has the file open, which suffices if it has no known location
  public void requireFileRole(Inode file, NamespaceRole needed, boolean open)
      throws RejectedException {
    NamespaceRole role = needed.max(NamespaceRole.READER);
    if (!hasFileRole(file, role, open)) {
      throw Denials.ofRole(caller, namespace(file), role, List.of());
    }
  }

  private boolean hasFileRole(Inode file, NamespaceRole role, boolean open) {
    if (caller.grants().role().includes(role)) {
      return true;
    }
    // A file that was moved into the scope does not bring its snapshots along.
    boolean inSnapshot = !file.id().isLive() && file.id().view() != InodeId.FILE_VERSION_VIEW;
    return history().hasRole(file, role, open)
        && ShareLinkPaths.covers(state, caller, file)
        && (!caller.isConfined() || !inSnapshot || open || canTraverse(file, file.parent()));
  }

  /// Returns false if the caller is confined and the file is not in its scope.
  ///
  /// @param open see [#requireFileRole]
  public boolean isInScope(Inode file, boolean open) {
    return !caller.isConfined() || hasFileRole(file, NamespaceRole.READER, open);
  }

  /// Explains why the caller lacks a role on a directory or its entries.
  private RejectedException denial(Inode directory, NamespaceRole needed) throws RejectedException {
    boolean refusedByMode = caller.grants().role().includes(needed) || hasRole(directory, needed);
    return refusedByMode
        ? Denials.of(state, caller, directory, Permissions.EXECUTE)
        : Denials.ofRole(
            caller, namespace(directory), needed, requested.stream().map(Name::value).toList());
  }

  private Namespace namespace(Inode inode) throws RejectedException {
    return state.require(Namespace.key(inode.namespace()), ErrorCode.STALE);
  }

  /// Returns whether the caller sees only those entries of a directory that lead to a share or to
  /// the scope.
  public boolean isRouteOnly(Inode directory) throws RejectedException {
    return shared != null
        && directory.isDirectory()
        && !(shared.roleInside(directory) != NamespaceRole.NONE
            && isAllowed(directory, Permissions.READ))
        && (shared.roleAt(directory) == NamespaceRole.NONE
            || (isOnRoute(directory) && !shared.visibleEntries(directory).isEmpty()));
  }

  /// Returns whether a directory is one of the caller's shares or its scope, or leads to one.
  public boolean isOnRoute(Inode directory) {
    return shared != null && shared.isOnRoute(directory.namespace(), directory.id(), List.of());
  }

  /// Returns the entries of a directory for which [#isRouteOnly] holds, in name order.
  public List<Dentry> routeEntries(Inode directory) {
    return shared == null ? List.of() : shared.visibleEntries(directory);
  }

  /// Resolves a file for reading. If the open proof is stale and the file is still linked, a
  /// non-owner must reopen it by path, because directory permissions may have changed.
  public Inode resolveToRead(FileTarget target) throws RejectedException {
    Inode file = lookUp(target);
    if (target.openProof().isStale()
        && file.links() > 0
        && !Permissions.isOwnerOrSuperuser(caller, file)) {
      throw new RejectedException(
          ErrorCode.CAPABILITY_REFUSED, "The handle has expired; reopen the file by its path");
    }
    return file;
  }

  /// Like {@link #resolveToRead}, but accepts a stale open proof if the caller can still reach the
  /// file.
  public Inode resolveToContinueReading(FileTarget target) throws RejectedException {
    Inode file = lookUp(target);
    return !target.openProof().isStale() || canStillReach(file) ? file : resolveToRead(target);
  }

  /// Returns whether the caller may keep using an open file: the caller owns it or can reach one of
  /// its current links, or it has no reachable link at all. It must not have left the scope.
  public boolean canStillReach(Inode file) {
    if (!isInScope(file, /* open= */ true)) {
      return false;
    }
    if (Permissions.isOwnerOrSuperuser(caller, file)
        || canTraverse(file, file.parent())
        || !hasReachableLink(file)) {
      return true;
    }
    return state.scan(LinkName.of(file.namespace(), file.id()), MAX_LINKS_TRIED).stream()
        .anyMatch(name -> steps < MAX_DEPTH && canTraverse(file, name.parent().value()));
  }

  /// Returns whether the caller may search the directory and all its ancestors.
  private boolean canTraverse(Inode file, long directory) {
    if (directory == 0) {
      return false;
    }
    try {
      Inode nearest = parent(file.withParent(new InodeId(directory)));
      if (shared != null) {
        return shared.roleAt(nearest, file) != NamespaceRole.NONE;
      }
      requireSearch(nearest);
      requireReachable(nearest);
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  /// Returns the parent directory (traversal fields only) if the target's last component does not
  /// exist.
  public Optional<Inode> parentIfMissing(FileTarget target) throws RejectedException {
    Slot slot = findSlot(target, ErrorCode.NOT_FOUND, /* followLast= */ false);
    return slot.entry().isPresent() ? Optional.empty() : Optional.of(slot.directory());
  }

  /// Resolves the target's parent directory and last component, which need not exist. Does not
  /// follow a trailing symbolic link.
  ///
  /// @param emptyPathError the error to report if the target has no last component
  public Slot resolveSlot(FileTarget target, ErrorCode emptyPathError) throws RejectedException {
    return writable(
        findSlot(target, emptyPathError, /* followLast= */ false),
        emptyPathError == ErrorCode.ALREADY_EXISTS);
  }

  /// Like `resolveSlot`, for writing a file. A share of that file alone suffices.
  public Slot resolveSlotToWrite(FileTarget target) throws RejectedException {
    Slot slot = findSlot(target, ErrorCode.IS_A_DIRECTORY, /* followLast= */ false);
    Optional<Dentry> file = slot.entry().filter(it -> it.type() == FileType.REGULAR);
    if (file.isEmpty() || !hasRole(slot.directory(), inode(file.get()), NamespaceRole.WRITER)) {
      requireRole(slot.directory(), NamespaceRole.WRITER);
    }
    return slot;
  }

  /// Looks up a name in an already resolved directory.
  public Slot resolveSlot(Inode directory, Name name) throws RejectedException {
    Slot slot = liveSlot(directory, name, entry(directory, name));
    requireRole(directory, NamespaceRole.WRITER);
    return slot;
  }

  /// Like `resolveSlot`, but follows a trailing symbolic link if the target says so. Used to create
  /// files.
  public Slot resolveSlotForCreate(FileTarget target, ErrorCode emptyPathError)
      throws RejectedException {
    return writable(findSlot(target, emptyPathError, target.follow()), /* creating= */ true);
  }

  private Slot writable(Slot slot, boolean creating) throws RejectedException {
    // As in POSIX, creating an existing name fails for that reason, even without write access.
    if (creating && slot.entry().isPresent() && !hasRole(slot.directory(), NamespaceRole.WRITER)) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    requireRole(slot.directory(), NamespaceRole.WRITER);
    return slot;
  }

  /// Like `resolveSlot`, for a caller that only reads.
  public Slot findSlot(FileTarget target, ErrorCode emptyPathError, boolean followLast)
      throws RejectedException {
    if (caller.link().isPresent()) {
      throw Denials.ofLink();
    }
    if (target.names().isEmpty()) {
      throw new RejectedException(emptyPathError);
    }
    WalkResult result = walk(target, followLast);
    Name name = result.name().orElseThrow(() -> new RejectedException(emptyPathError));
    return liveSlot(result.directory(), name, result.entry());
  }

  private static Slot liveSlot(Inode directory, Name name, Optional<Dentry> entry)
      throws RejectedException {
    Permissions.requireLive(entry.isPresent() ? entry.get().child() : directory.id());
    return new Slot(directory, name, entry);
  }

  private WalkResult walk(FileTarget target, boolean followLast) throws RejectedException {
    requested = target.base().equals(InodeId.ROOT) ? target.names() : List.of();
    WalkResult result =
        target.precondition().isPresent()
            ? walkConditionally(target, target.precondition().get())
            : walkComponents(target, followLast);
    if (target.expectedDirectory().filter(id -> !id.equals(result.directory().id())).isPresent()) {
      throw stale("the parent directory was replaced");
    }
    if (target.expected().isPresent()
        && !target.expected().equals(result.entry().map(Dentry::child))) {
      throw stale("the name no longer refers to this file");
    }
    return result;
  }

  private WalkResult walkConditionally(FileTarget target, Precondition condition)
      throws RejectedException {
    try {
      WalkResult result = walkComponents(target, /* followLast= */ false);
      condition.check(inode(result.entry().orElseThrow(Precondition::missing)));
      return result;
    } catch (RejectedException e) {
      boolean missing = e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.NOT_A_DIRECTORY;
      throw missing ? Precondition.missing() : e;
    }
  }

  private static RejectedException stale(String reason) {
    return new RejectedException(ErrorCode.STALE, reason);
  }

  private WalkResult walkComponents(FileTarget target, boolean followLast)
      throws RejectedException {
    List<Name> names = target.names();
    ahead = names;
    Optional<FileTarget.Boundary> boundary = target.boundary();
    Inode current =
        boundary.isPresent()
            ? walkTo(boundary.get(), target)
            : start(target, state.getForTraversal(Inode.key(target.namespace(), target.base())));
    boolean followsLinks = boundary.isEmpty() && caller.link().isEmpty();
    for (int i = boundary.isPresent() ? boundary.get().depth() : 0; i < names.size(); i++) {
      Name name = names.get(i);
      ahead = names.subList(i + 1, names.size());
      Optional<Dentry> entry = entry(current, name);
      boolean last = i == names.size() - 1;
      if (isLink(entry) && followsLinks && (followLast || !last)) {
        requested = List.of(); // sharing the link's directory would not help
        return new LinkWalk(state, caller, this, names.subList(i + 1, names.size()))
            .resolve(current, entry.get(), followLast);
      }
      if (last) {
        return new WalkResult(current, Optional.of(name), entry);
      }
      current =
          inodeForTraversal(entry.orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND)));
      if (ShareLinkPaths.hides(state, caller, current)) {
        throw new RejectedException(ErrorCode.NOT_FOUND);
      }
    }
    return new WalkResult(current, Optional.empty(), Optional.empty());
  }

  private Inode walkTo(FileTarget.Boundary boundary, FileTarget target) throws RejectedException {
    List<Name> names = target.names().subList(0, boundary.depth());
    List<Name> outer = requested;
    try {
      Inode found =
          lookUp(
              new FileTarget(target.namespace(), target.base(), names, /* follow= */ true),
              NamespaceRole.NONE);
      requested = outer;
      if (found.id().equals(boundary.directory())) {
        return found;
      }
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
    }
    throw stale("the root of the tree was moved or deleted");
  }

  static boolean isLink(Optional<Dentry> entry) {
    return entry.isPresent() && entry.get().type() == FileType.SYMBOLIC_LINK;
  }

  /// Returns an entry's inode, which must exist.
  public Inode inode(Dentry entry) {
    return state
        .get(entry.childKey())
        .orElseThrow(() -> new IllegalStateException("no inode for " + entry));
  }

  /// Like {@link #inode}, for a directory that is only traversed.
  Inode inodeForTraversal(Dentry entry) {
    return state
        .getForTraversal(entry.childKey())
        .orElseThrow(() -> new IllegalStateException("no inode for " + entry));
  }

  /// Returns whether a path leads from the root to the inode. Inodes in a deleted tree are linked
  /// but not reachable.
  public boolean isReachable(Inode inode) {
    Inode current = inode;
    try {
      for (int depth = 0; depth < maxDepth() && current.links() > 0; depth++) {
        if (current.id().equals(InodeId.ROOT)) {
          return true;
        }
        current = parent(current);
      }
    } catch (RejectedException e) {
      return false; // an ancestor has been deleted
    }
    return false;
  }

  /// Like {@link #isReachable}, but assumes that a file with several links is reachable.
  public boolean hasReachableLink(Inode file) {
    return file.links() > 1 || isReachable(file);
  }

  /// Returns whether `candidate` is `other` or one of its ancestors.
  public boolean isSameOrAncestor(Inode candidate, Inode other) throws RejectedException {
    Inode current = other;
    for (int depth = 0; depth < maxDepth(); depth++) {
      if (current.id().equals(candidate.id())) {
        return true;
      }
      if (current.id().equals(InodeId.ROOT)) {
        return false;
      }
      current = parent(current);
    }
    throw invalid("Directories are nested too deeply");
  }

  /// Checks search permission and looks up a name.
  public Optional<Dentry> entry(Inode directory, Name name) throws RejectedException {
    steps++;
    FileTypeChecks.requireDirectory(directory);
    if (shared == null) {
      requireSearch(directory);
    }
    Optional<Dentry> entry = state.get(Dentry.key(directory.namespace(), directory.id(), name));
    if (shared != null
        && shared.roleInside(directory) == NamespaceRole.NONE
        && (entry.isEmpty() || !leadsToShare(shared, entry.get()))) {
      throw denial(directory, NamespaceRole.READER);
    }
    if (entry.isPresent() && entry.get().child().view() == InodeId.FILE_VERSION_VIEW) {
      require(inode(entry.get()), 0); // the name bypasses the file's own path
    }
    return entry;
  }

  private boolean leadsToShare(SharedPaths paths, Dentry entry) {
    return entry.child().view() == InodeId.FILE_VERSION_VIEW
        || paths.isOnRoute(entry.namespace(), entry.child(), ahead);
  }

  private void require(Inode inode, int bits) throws RejectedException {
    if (!isAllowed(inode, bits)) {
      throw Denials.of(state, caller, inode, bits);
    }
  }

  boolean isAllowed(Inode inode, int bits) {
    return inode.id().isLive()
        ? Permissions.grants(state, caller, inode, bits)
        : history().isAllowed(inode, bits);
  }

  private HistoryPermissions history() {
    if (history == null) {
      history = new HistoryPermissions(state, caller);
    }
    return history;
  }

  void requireSearch(Inode directory) throws RejectedException {
    FileTypeChecks.requireDirectory(directory);
    if (shared == null) {
      require(directory, Permissions.EXECUTE);
    } else if (shared.roleInside(directory) == NamespaceRole.NONE && !isRouteOnly(directory)) {
      throw denial(directory, NamespaceRole.READER);
    }
  }

  private Inode start(FileTarget target, Optional<Inode> base) throws RejectedException {
    Inode start =
        base.filter(Inode::isAccessibleById)
            .orElseThrow(() -> RejectedException.stale(target.base()));
    boolean open = target.openProof() != FileTarget.OpenProof.NONE && !start.isDirectory();
    if (!open && (caller.isConfined() || !start.id().equals(InodeId.ROOT))) {
      requireReachable(start);
    }
    return start;
  }

  /// Knowing an inode ID grants no access: the caller must own the file, or be able to reach the
  /// directory from the root.
  private void requireReachable(Inode start) throws RejectedException {
    if (!start.isDirectory()) {
      if (!Permissions.isOwnerOrSuperuser(caller, start)) {
        throw new RejectedException(
            ErrorCode.PERMISSION_DENIED, "only the owner may access a file by its inode ID");
      }
      if (caller.isMirror() && start.id().isLive() && !hasReachableLink(start)) {
        throw RejectedException.stale(start.id()); // it could otherwise overwrite the trash
      }
      return;
    }
    if (shared != null) {
      if (!hasRole(start, NamespaceRole.READER)
          && !shared.isOnRoute(start.namespace(), start.id(), ahead)) {
        throw denial(start, NamespaceRole.READER);
      }
      return;
    }
    Inode current = start;
    for (int depth = 0; !current.id().equals(InodeId.ROOT); depth++) {
      if (depth == maxDepth()) {
        throw invalid("Directories are nested too deeply");
      }
      current = parent(current);
      require(current, Permissions.EXECUTE);
    }
  }

  /// Returns the parent directory. The root is its own parent.
  Inode parent(Inode directory) throws RejectedException {
    steps++;
    return state
        .getForTraversal(Inode.key(directory.namespace(), new InodeId(directory.parent())))
        .filter(inode -> inode.links() > 0)
        .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
  }
}
