package io.skerry.fuse.writeback;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The entries that one user has created under a write delegation. Thread-safe.
///
/// Only changes whose result is certain are made here. A method returns empty or false for anything
/// else; the caller then calls [WriteBackCache#prepare] and sends the request to the cluster. The
/// holder owns every cached inode or is a superuser, none has an ACL, and all directories are
/// searchable, which leaves few permission rules to repeat.
public final class DelegatedTree {
  private static final int READ = 4;
  private static final int WRITE = 2;
  private static final int SEARCH = 1;
  private static final long MAX_ENTRIES =
      Math.min(250_000, Runtime.getRuntime().maxMemory() / 4_096);

  /// A node whose lookup count has been incremented, so it must be sent to the kernel.
  public record Entry(Node node, NodeAttributes attributes) {}

  final WriteBackCache.User user;
  final WriteDelegation delegation;
  final ChangeQueue queue;
  private final WriteDelegation.Holder holder;
  private final NodeTable nodes;
  private final Map<Long, CachedInode> inodes = new HashMap<>();
  private final Map<Dentry, CachedInode> dentries = new HashMap<>();

  /// Names in cached directories that requests to the cluster may have created.
  private final Set<Dentry> unknown = new HashSet<>();

  /// Inode IDs of the directories in which delegated trees start.
  private final Set<Long> rootParents = new HashSet<>();

  private long invalidations;
  private boolean returning;
  private Instant latestTime = Instant.EPOCH;

  DelegatedTree(
      WriteBackCache.User user, WriteDelegation delegation, NodeTable nodes, Duration timeout) {
    this.user = user;
    this.delegation = delegation;
    this.holder = delegation.holder();
    this.nodes = nodes;
    this.queue = new ChangeQueue(this, timeout);
  }

  /// Returns whether requests may be served from this cache. Once false, it stays false.
  synchronized boolean isActive() {
    if (!returning && (!delegation.isValid() || inodes.size() + unknown.size() >= MAX_ENTRIES)) {
      startReturn();
    }
    return !returning;
  }

  /// Stops serving requests. The delegation is returned as soon as the queue is empty.
  synchronized void startReturn() {
    returning = true;
    queue.expedite();
    notifyAll();
  }

  /// Returns the time of a new change, which is committed with it. It exceeds every change time in
  /// this tree, even if this machine's clock is behind the cluster's.
  synchronized Instant now() {
    latestTime = Collections.max(List.of(Instant.now(), latestTime.plusNanos(1)));
    return latestTime;
  }

  private void load(CachedInode inode, FileStatus status) {
    inode.load(status);
    latestTime = Collections.max(List.of(latestTime, status.ctime()));
  }

  private @Nullable CachedInode cached(Node node) {
    CachedInode inode = inodes.get(node.inode());
    return inode != null && !inode.synchronous && isActive() ? inode : null;
  }

  private boolean permits(int mode, int permissions) {
    return holder.superuser() || (mode >> 6 & permissions) == permissions;
  }

  private boolean isMember(int gid) {
    return holder.superuser() || holder.groups().contains(gid);
  }

  /// Excludes bits that the server may clear, and directories that would hide their entries.
  private boolean isCacheable(FileType type, int mode, int gid) {
    if (type == FileType.DIRECTORY) {
      return permits(mode, SEARCH) && ((mode & CachedInode.SETGID) == 0 || isMember(gid));
    }
    return (mode & (CachedInode.SETUID | CachedInode.SETGID)) == 0;
  }

  private boolean isAbsent(Node parent, String name) {
    Dentry dentry = Dentry.of(parent, name);
    return cached(parent) != null
        && !dentries.containsKey(dentry)
        && !unknown.contains(dentry)
        && Name.validate(name).isEmpty();
  }

  /// Starts caching a directory that was just created under the delegation.
  synchronized void addRoot(Node parent, String name, RequestedMode mode, FileStatus status) {
    if (!status.hasAcl() && isCacheable(status.type(), status.mode(), status.gid())) {
      CachedInode root =
          new CachedInode(status.inode(), status.type(), Dentry.of(parent, name), status.ctime());
      load(root, status);
      root.requested = mode;
      if (mode.isOwnerOnlyByUmask() && (status.mode() & 0400) != 0 && !status.isPrivate()) {
        root.inShare = Optional.of((status.mode() & 070) != 0);
      }
      inodes.put(root.id, root);
      dentries.put(root.dentry, root);
      rootParents.add(parent.inode());
      queue.resetIdleTime();
    }
  }

  /// Looks up a name. A directory's timestamps and link count may be stale.
  ///
  /// @throws FuseException ENOENT if the name is known not to exist
  public synchronized Optional<Entry> lookUp(Node parent, String name) throws FuseException {
    CachedInode inode = dentries.get(Dentry.of(parent, name));
    if (inode != null && !inode.synchronous && isActive()) {
      return Optional.of(
          new Entry(nodes.recordLookup(parent, name, inode.id, inode.type), inode.attributes()));
    }
    if (isAbsent(parent, name)) {
      throw new FuseException(Errno.ENOENT);
    }
    return Optional.empty();
  }

  /// Returns the mode of a cached inode. Such an inode has no ACL or extended attributes.
  public synchronized OptionalInt mode(Node node) {
    CachedInode inode = cached(node);
    return inode == null ? OptionalInt.empty() : OptionalInt.of(inode.mode);
  }

  /// Returns the current attributes, reloading those of a directory that was invalidated.
  public Optional<NodeAttributes> attributes(Node node) throws SkerryException, FuseException {
    CachedInode inode;
    long invalidation;
    long lastChange;
    synchronized (this) {
      inode = cached(node);
      if (inode == null || inode.invalidation == 0) {
        return Optional.ofNullable(inode).map(CachedInode::attributes);
      }
      invalidation = inode.invalidation;
      lastChange = inode.lastChange;
      queue.await(lastChange);
    }
    FileStatus status = user.files().stat(nodes.path(node));
    synchronized (this) {
      if (inode.invalidation == invalidation && inode.lastChange == lastChange) {
        load(inode, status);
      }
      return Optional.ofNullable(cached(node)).map(CachedInode::attributes);
    }
  }

  /// Creates a directory.
  public Optional<Entry> makeDirectory(Node parent, String name, RequestedMode mode)
      throws SkerryException {
    return create(
        parent,
        name,
        FileType.DIRECTORY,
        mode,
        change -> new Entry(change.node, change.inode.attributes()));
  }

  /// Creates a symbolic link.
  public Optional<Entry> makeSymbolicLink(Node parent, String name, String target)
      throws SkerryException {
    return create(
        parent,
        name,
        FileType.SYMBOLIC_LINK,
        new RequestedMode(0777, 0),
        change -> {
          change.linkTarget = target;
          change.inode.size = target.getBytes(StandardCharsets.UTF_8).length;
          return new Entry(change.node, change.inode.attributes());
        });
  }

  /// Creates and opens a regular file.
  public Optional<QueuedHandle> createFile(
      Node parent, String name, RequestedMode mode, QueuedHandle.Handover handover)
      throws SkerryException {
    return create(
        parent,
        name,
        FileType.REGULAR,
        mode,
        change -> {
          change.file = new NewFile();
          return new QueuedHandle(this, change, handover, /* writes= */ true);
        });
  }

  /// Opens a queued file for reading, as `rsync` does to set its mode.
  public synchronized Optional<QueuedHandle> openReadOnly(
      Node node, QueuedHandle.Handover handover) {
    CachedInode inode = cached(node);
    QueuedChange creation = inode == null || !permits(inode.mode, READ) ? null : inode.unsent;
    if (creation == null || creation.file == null || !queue.canOpenFile()) {
      return Optional.empty();
    }
    queue.onOpened(creation);
    return Optional.of(new QueuedHandle(this, creation, handover, /* writes= */ false));
  }

  /// Returns whether a directory can be opened without listing it, which would wait for the queue.
  public synchronized boolean openDirectory(Node node) {
    CachedInode directory = cached(node);
    return directory != null && permits(directory.mode, READ) && !queue.isEmpty();
  }

  /// Postpones the return of an idle delegation while the holder is traversing its entries.
  public synchronized void onOpened(Node node) {
    if (inodes.containsKey(node.inode()) && queue.isEmpty()) {
      queue.resetIdleTime();
    }
  }

  private <T> Optional<T> create(
      Node parent,
      String name,
      FileType type,
      RequestedMode mode,
      Function<QueuedChange, T> initializer)
      throws SkerryException {
    OptionalLong id = mode(parent).isPresent() ? reserveInode() : OptionalLong.empty();
    if (id.isEmpty()) {
      return Optional.empty();
    }
    synchronized (this) {
      queue.awaitCapacity();
      CachedInode directory = writableDirectory(parent);
      if (directory == null
          || !isAbsent(parent, name)
          || !queue.canOpenFile()
          || (mode.isOwnerOnlyByUmask() && directory.inShare.isEmpty())) {
        return Optional.empty();
      }
      CachedInode inode = new CachedInode(id.getAsLong(), type, Dentry.of(parent, name), now());
      int setgid = directory.mode & CachedInode.SETGID;
      inode.mode = shownMode(mode, directory) | (inode.isDirectory() ? setgid : 0);
      inode.requested = mode;
      inode.inShare = directory.inShare;
      inode.uid = holder.uid();
      inode.gid = setgid == 0 ? holder.gid() : directory.gid;
      if (!isCacheable(type, inode.mode, inode.gid)) {
        return Optional.empty();
      }
      Node node = nodes.recordLookup(parent, name, inode.id, type);
      nodes.pin(node);
      QueuedChange creation = new QueuedChange(inode, node, /* creates= */ true);
      T result = initializer.apply(creation);
      // A directory's later mode and times must not apply before its entries are created.
      inode.unsent = inode.isDirectory() ? null : creation;
      inodes.put(inode.id, inode);
      link(directory, creation);
      return Optional.of(result);
    }
  }

  /// Repeats the server's rule that a shared entry never looks owner-only. A program that copies
  /// the mode to the draft of a save would otherwise make the file private.
  private static int shownMode(RequestedMode mode, CachedInode directory) {
    int bits = mode.effective();
    return mode.isOwnerOnlyByUmask() && directory.inShare.orElseThrow()
        ? bits | (bits >> 3 & 050)
        : bits;
  }

  private OptionalLong reserveInode() {
    try {
      return OptionalLong.of(delegation.reserveInode());
    } catch (SkerryException e) {
      startReturn(); // the synchronous request reports the error if it persists
      return OptionalLong.empty();
    }
  }

  private @Nullable CachedInode writableDirectory(Node node) {
    CachedInode directory = cached(node);
    return directory != null && permits(directory.mode, WRITE) ? directory : null;
  }

  private void link(CachedInode directory, QueuedChange creation) {
    dentries.put(creation.inode.dentry, creation.inode);
    queue.add(creation);
    directory.links += creation.inode.isDirectory() ? 1 : 0;
    directory.lastChange = creation.sequence;
    directory.markModified(creation.inode.ctime);
    creation.directoryTime = directory.ctime;
  }

  /// Changes the mode, owner or times.
  ///
  /// @throws FuseException EPERM if the holder may not assign the owner or group
  public synchronized Optional<NodeAttributes> update(Node node, AttributeUpdate update)
      throws SkerryException, FuseException {
    CachedInode inode = cached(node);
    if (inode != null && inode.unsent == null) {
      queue.awaitCapacity();
      inode = cached(node);
    }
    if (inode == null) {
      return Optional.empty();
    }
    int gid = update.gid().orElse(inode.gid);
    if ((update.uid().orElse(inode.uid) != inode.uid && !holder.superuser())
        || (gid != inode.gid && !isMember(gid))) {
      throw new FuseException(Errno.EPERM);
    }
    if (!isCacheable(inode.type, update.mode().orElse(inode.mode), gid)
        || (inode.type == FileType.SYMBOLIC_LINK && update.mode().isPresent())) {
      return Optional.empty();
    }
    QueuedChange creation = inode.unsent;
    if (creation != null
        && creation.isOpen()
        && !permits(update.mode().orElse(inode.mode), READ)
        && permits(inode.mode, READ)) {
      return Optional.empty(); // a read-only handle could no longer be handed over
    }
    inode.apply(update, now());
    if (creation == null) {
      queueUpdate(inode, node, update.atime(), update.mtime());
    } else {
      creation.mergeCurrentState();
    }
    return Optional.of(inode.attributes());
  }

  private void queueUpdate(
      CachedInode inode, Node node, Optional<Instant> atime, Optional<Instant> mtime) {
    QueuedChange change = new QueuedChange(inode, node, /* creates= */ false);
    change.attributes = change.attributes.withTimes(atime, mtime);
    nodes.pin(node);
    queue.add(change);
  }

  /// Removes a closed file or a symbolic link whose creation has not been sent.
  public synchronized boolean unlink(Node parent, String name) {
    QueuedChange creation = unsentCreation(parent, name);
    if (creation == null || creation.isOpen() || !queue.withdraw(creation)) {
      return false;
    }
    dentries.remove(creation.inode.dentry);
    inodes.remove(creation.inode.id);
    nodes.recordRemoval(parent, name);
    nodes.unpin(creation.node);
    touch(parent);
    return true;
  }

  /// Gives an unused name to a file or symbolic link whose creation has not been sent. The creation
  /// moves to the end of the queue, so the name never appears before earlier changes.
  public synchronized boolean rename(Node parent, String name, Node newParent, String newName) {
    QueuedChange creation = unsentCreation(parent, name);
    CachedInode target = writableDirectory(newParent);
    if (creation == null
        || target == null
        || !isAbsent(newParent, newName)
        || !queue.withdraw(creation)) {
      return false;
    }
    dentries.remove(creation.inode.dentry);
    creation.inode.dentry = Dentry.of(newParent, newName);
    creation.inode.ctime = now();
    creation.ctime = creation.inode.ctime;
    link(target, creation);
    nodes.recordRename(parent, name, newParent, newName);
    if (parent != newParent) {
      touch(parent);
    }
    return true;
  }

  private @Nullable QueuedChange unsentCreation(Node parent, String name) {
    CachedInode inode = dentries.get(Dentry.of(parent, name));
    return inode == null || inode.synchronous || writableDirectory(parent) == null
        ? null
        : inode.unsent;
  }

  /// Updates the time of a directory for a removal that the cluster will not see.
  private void touch(Node node) {
    CachedInode directory = Objects.requireNonNull(inodes.get(node.inode()));
    directory.markModified(now());
    queueUpdate(directory, node, Optional.empty(), Optional.of(directory.mtime));
  }

  /// Waits for all changes queued so far.
  synchronized void flush() throws SkerryException {
    queue.await(queue.expedite());
  }

  /// Commits the changes that a request depends on, and stops caching what it may change.
  synchronized void prepare(Footprint footprint, boolean byHolder) throws SkerryException {
    List<CachedInode> subjects =
        Stream.concat(
                footprint.inodes().stream().map(inodes::get),
                footprint.entries().stream().map(dentries::get))
            .filter(Objects::nonNull)
            .toList();
    List<CachedInode> parents = parents(footprint);
    if (!byHolder && !(subjects.isEmpty() && parents.isEmpty())) {
      startReturn();
      flush();
      return;
    }
    switch (footprint.access()) {
      case READ -> {
        await(subjects);
        await(
            unknown.containsAll(footprint.entries()) || !subjects.isEmpty() ? List.of() : parents);
      }
      case LIST -> {
        if (!subjects.isEmpty() || rootParents.containsAll(footprint.inodes())) {
          flush();
        }
      }
      case OPEN -> {
        subjects.forEach(inode -> inode.synchronous = true);
        await(subjects);
      }
      case MODIFY -> {
        subjects.forEach(inode -> inode.synchronous = true);
        flush();
        footprint.entries().forEach(dentries::remove);
        footprint.entries().stream()
            .filter(it -> inodes.containsKey(it.parent()))
            .forEach(unknown::add);
      }
    }
  }

  private void await(List<CachedInode> changed) throws SkerryException {
    for (CachedInode inode : changed) {
      queue.await(inode.lastChange);
    }
  }

  private List<CachedInode> parents(Footprint footprint) {
    return footprint.entries().stream()
        .map(it -> inodes.get(it.parent()))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Records that a modifying request has ended, successfully or not.
  synchronized void onModified(Footprint footprint) {
    parents(footprint).forEach(directory -> directory.invalidation = ++invalidations);
  }

  /// Records that the cluster has removed a name, which can then be created here again.
  public synchronized void onRemoved(Node parent, String name) {
    unknown.remove(Dentry.of(parent, name));
  }
}
