package io.skerry.transfer.restore;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.HardLinkTable;
import io.skerry.transfer.restore.RestoreListener.Action;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Restores and removes entries other than directories. Each change is conditional on a status that
/// has been compared with the safety snapshot. Thread-safe.
final class FileRestore {
  private static final int OWNER_READ_WRITE = 0600;

  private final RestoreContext context;
  private final FileSystem files;
  private final HardLinkTable links;

  /// The live inodes that stand for a file of the snapshot and have, or will have, several links.
  private final Set<Long> assigned = ConcurrentHashMap.newKeySet();

  private record Result(Action action, long inode) {}

  FileRestore(RestoreContext context, HardLinkTable links) {
    this.context = context;
    this.files = context.files();
    this.links = links;
  }

  /// Returns whether a file is known to need no request.
  static boolean isUntouched(FileStatus source, FileStatus live) {
    return source.links() == 1
        && live.links() == 1
        && source.versionId().equals(live.versionId())
        && source.ctime().equals(live.ctime());
  }

  /// @param source empty to remove the entry
  /// @param listed the live entry when its directory was listed
  Action restore(Location target, Optional<FileStatus> source, Optional<FileStatus> listed)
      throws IOException {
    boolean linked =
        source.filter(it -> it.links() > 1).isPresent()
            || listed.filter(it -> it.links() > 1 || assigned.contains(it.inode())).isPresent();
    if (!linked) {
      return source.isPresent()
          ? restoreFile(target, source.get(), listed).action()
          : remove(listed.orElseThrow());
    }
    // Changing one link changes the status of all, so these entries are restored one at a time.
    synchronized (this) {
      Optional<FileStatus> live = listed.isEmpty() ? listed : context.find(pinned(target));
      if (source.isPresent()) {
        return restoreLink(target, source.get(), live);
      }
      return live.isPresent() ? remove(live.get()) : Action.DELETE;
    }
  }

  private Action remove(FileStatus live) throws SkerryException {
    context.requireRecreatable(live);
    if (!context.isDryRun()) {
      files.delete(ifSaved(live));
    }
    return Action.DELETE;
  }

  private Action restoreLink(Location target, FileStatus source, Optional<FileStatus> live)
      throws IOException {
    FileId id = new FileId("", source.inode());
    if (links.hasCopy(id)) {
      Creation.HardLink first = links.firstCopy(id);
      return link(target, PinnedPath.of(first.path(), first.inode()), first.inode(), live).action();
    }
    long original = RestoreContext.inodeNumber(source);
    String byInode = InodePath.of(target.path(), original);
    boolean moved = live.filter(it -> it.inode() == original).isEmpty();
    Result result =
        moved && hasOnlyLostLinks(source, byInode)
            ? link(target, byInode, original, live)
            : restoreFile(target, source, live);
    links.recordCopy(id, target.path(), result.inode());
    assigned.add(result.inode());
    return result.action();
  }

  /// Returns whether the original inode can be linked again, which preserves its other names.
  private boolean hasOnlyLostLinks(FileStatus source, String byInode) throws SkerryException {
    try {
      FileStatus now = files.stat(byInode);
      boolean intact =
          now.links() > 0 && now.links() < source.links() && now.version() == source.version();
      return intact
          && now.mtime().equals(source.mtime())
          && now.atime().equals(source.atime())
          && RestoreContext.equalExceptTimes(
              context.attributes(byInode, now), context.attributes(source));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.PERMISSION_DENIED) {
        return false;
      }
      throw e;
    }
  }

  private Result link(Location target, String existing, long inode, Optional<FileStatus> live)
      throws SkerryException {
    if (live.isPresent() && live.get().inode() == inode) {
      return new Result(Action.UNCHANGED, inode);
    }
    if (!context.isDryRun()) {
      NewEntry link = NewEntry.hardLink(destination(target, live), existing);
      context.create(live.isPresent() ? link.replacing() : link);
    }
    return new Result(live.isPresent() ? Action.REPLACE : Action.CREATE, inode);
  }

  private Result restoreFile(Location target, FileStatus source, Optional<FileStatus> live)
      throws SkerryException {
    if (live.isPresent() && isReusable(live.get(), source)) {
      return update(live.get(), source);
    }
    context.requireCreatable(target, source);
    Action action = live.isPresent() ? Action.REPLACE : Action.CREATE;
    if (context.isDryRun()) {
      return new Result(action, source.inode());
    }
    FileStatus created = create(destination(target, live), source, live.isPresent());
    RestoreContext.requireSetgid(created, source);
    return new Result(action, created.inode());
  }

  /// Returns whether a live inode is the source's own, or a new one that no other file needs.
  private boolean isReusable(FileStatus live, FileStatus source) throws SkerryException {
    if (live.inode() == RestoreContext.inodeNumber(source)) {
      return true;
    }
    boolean sameKind =
        live.type() == source.type()
            && live.linkTarget().equals(source.linkTarget())
            && live.device() == source.device();
    boolean unshared = live.links() <= source.links() && !assigned.contains(live.inode());
    return sameKind
        && unshared
        && context.isNew(live)
        && live.uid() == source.uid()
        && (live.links() == 1 || hasData(live, source));
  }

  private FileStatus create(String path, FileStatus source, boolean replace)
      throws SkerryException {
    EntryAttributes attributes = context.attributes(source);
    if (source.isRegular()) {
      try (StagedFile file = files.stage(path, "", /* resume= */ false)) {
        file.append(PinnedPath.of(source), source.version(), 0, source.size());
        return file.publish(attributes, replace);
      }
    }
    NewEntry entry =
        source.isSymbolicLink()
            ? NewEntry.symbolicLink(path, source.linkTarget().orElseThrow(), attributes)
            : NewEntry.special(path, source.type(), source.device(), attributes);
    return context.create(replace ? entry.replacing() : entry);
  }

  /// Restores a file in place, which preserves its inode and its version history.
  private Result update(FileStatus live, FileStatus source) throws SkerryException {
    boolean sameData = hasData(live, source);
    if (sameData && context.hasAttributes(live, source)) {
      return new Result(Action.UNCHANGED, live.inode());
    }
    FileStatus current = live;
    if (!context.isDryRun()) {
      context.requireSaved(live);
      if (!sameData && context.ownerLacks(source, 0400)) {
        throw SkerryException.of(ErrorCode.PERMISSION_DENIED, source.path());
      }
      current = context.grantOwner(live, OWNER_READ_WRITE);
      EntryAttributes attributes = context.attributes(source);
      if (!sameData) {
        current = replaceData(current, source, attributes);
      }
      if (!context.hasAttributes(current, source)) {
        RestoreContext.requireSetgid(context.setAttributes(current, attributes), source);
      }
    }
    return new Result(sameData ? Action.UPDATE : Action.REPLACE, current.inode());
  }

  /// Equal sizes and times prove nothing, because a program can set the times.
  private boolean hasData(FileStatus live, FileStatus source) throws SkerryException {
    if (!source.isRegular() || live.versionId().equals(source.versionId())) {
      return true;
    }
    return live.size() == source.size()
        && !context.ownerLacks(live, 0400)
        && files.snapshots().sharesData(source, live);
  }

  private FileStatus replaceData(FileStatus live, FileStatus source, EntryAttributes attributes)
      throws SkerryException {
    FileStatus current = live;
    // The old data must not appear under wider permissions or another owner.
    if (!context.hasAttributesExceptTimes(live, source)) {
      current =
          context.setAttributes(
              live,
              attributes
                  .withMode((source.mode() & 0777) | OWNER_READ_WRITE)
                  .withTimes(Optional.empty(), Optional.empty()));
    }
    try (StagedFile file = files.stage(files.ifUnchanged(current), "", /* resume= */ false)) {
      file.append(PinnedPath.of(source), source.version(), 0, source.size());
      return file.replace(
          current, context.controls(current) ? attributes.mtime() : Optional.empty());
    }
  }

  private String destination(Location target, Optional<FileStatus> live) throws SkerryException {
    if (live.isEmpty()) {
      return pinned(target);
    }
    context.requireRecreatable(live.get());
    return ifSaved(live.get());
  }

  /// Returns a path through which an entry can be removed without losing anything.
  private String ifSaved(FileStatus live) throws SkerryException {
    if (assigned.contains(live.inode())) {
      context.saved(live); // only the name goes; the data remains under another
    } else {
      context.requireSaved(live);
    }
    return files.ifUnchanged(live);
  }

  static String pinned(Location target) throws SkerryException {
    return PinnedPath.inDirectory(target.path(), target.parentInode());
  }
}
