package io.skerry.transfer.restore;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.EntrySharing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Location;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The checks and attribute changes that files and directories share. Thread-safe.
///
/// @param safety empty in a dry run
record RestoreContext(
    FileSystem files,
    UserAccount caller,
    SnapshotStatus snapshot,
    Optional<SnapshotStatus> safety,
    SnapshotRestore.Access access) {
  boolean isDryRun() {
    return safety.isEmpty();
  }

  private boolean restoresSharing() {
    return access == SnapshotRestore.Access.SHARING;
  }

  private boolean isAdministrator() {
    return caller.role().filter(it -> it == Role.ADMIN || it == Role.MIRROR).isPresent();
  }

  boolean controls(FileStatus entry) {
    return isAdministrator() || entry.uid() == caller.uid();
  }

  /// Returns whether the caller owns an entry but lacks some of the owner's permission `bits`.
  boolean ownerLacks(FileStatus entry, int bits) {
    return !isAdministrator() && controls(entry) && (entry.mode() & bits) != bits;
  }

  /// Returns whether a live inode was created after the snapshot.
  boolean isNew(FileStatus live) {
    return live.inode() > snapshot.lastInode();
  }

  static long inodeNumber(FileStatus entry) {
    return new InodeId(entry.inode()).number();
  }

  static SkerryException conflict(String path) {
    return SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
  }

  static SkerryException notPermitted(String path, String reason) {
    return SkerryException.of(ErrorCode.NOT_PERMITTED, path, reason);
  }

  Optional<FileStatus> find(String path) throws SkerryException {
    try {
      return Optional.of(files.stat(path));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NOT_A_DIRECTORY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Returns the entry of the safety snapshot at the path of a live entry.
  ///
  /// @throws SkerryException VERSION_CONFLICT unless it is the same inode
  FileStatus saved(FileStatus live) throws SkerryException {
    String relative = live.path().substring(1 + snapshot.namespace().length());
    return find(safety.orElseThrow().path() + relative)
        .filter(it -> inodeNumber(it) == live.inode())
        .orElseThrow(() -> conflict(live.path()));
  }

  /// Fails with VERSION_CONFLICT unless the safety snapshot has this state of a live entry. The
  /// restore itself changes link counts and the times of directories, so those do not count.
  void requireSaved(FileStatus live) throws SkerryException {
    FileStatus saved = saved(live);
    boolean same =
        saved.version() == live.version()
            && (live.isDirectory()
                ? hasAttributesExceptTimes(live, saved)
                : hasAttributes(live, saved));
    if (!same) {
      throw conflict(live.path());
    }
  }

  /// Refuses to remove an entry that the snapshot has elsewhere if the caller cannot create it
  /// there, so that undoing a rename does not turn into a deletion.
  void requireRecreatable(FileStatus live) throws SkerryException {
    boolean lastLink = live.isDirectory() || live.links() == 1;
    if (lastLink && !isNew(live) && !controls(live)) {
      throw notPermitted(
          live.path(),
          "belongs to "
              + live.owner()
              + " and was moved here; only an administrator can restore it");
    }
  }

  /// Checks that the caller can read an entry of the snapshot and give a copy the same owner.
  void requireCreatable(Location target, FileStatus source) throws SkerryException {
    if (!controls(source)) {
      throw notPermitted(
          target.path(),
          "belonged to " + source.owner() + "; only that user or an administrator can restore it");
    }
    if (source.isRegular() && !isAdministrator()) {
      files.access(PinnedPath.of(source), 4);
    }
  }

  private static boolean hasOwnership(FileStatus live, FileStatus source) {
    return live.mode() == source.mode() && live.uid() == source.uid() && live.gid() == source.gid();
  }

  boolean hasAttributes(FileStatus live, FileStatus source) throws SkerryException {
    return live.mtime().equals(source.mtime())
        && live.atime().equals(source.atime())
        && hasAttributesExceptTimes(live, source);
  }

  boolean hasAttributesExceptTimes(FileStatus live, FileStatus source) throws SkerryException {
    if (!hasOwnership(live, source)
        || (restoresSharing() && !live.sharing().equals(source.sharing()))
        || live.hasAcl() != source.hasAcl()
        || live.hasXattrs() != source.hasXattrs()) {
      return false;
    }
    return (live.inode() == inodeNumber(source) && live.ctime().equals(source.ctime()))
        || equalExceptTimes(attributes(live), attributes(source));
  }

  static boolean equalExceptTimes(EntryAttributes a, EntryAttributes b) {
    return a.withTimes(b.atime(), b.mtime()).withXattrs(Map.of()).equals(b.withXattrs(Map.of()))
        && a.xattrs().size() == b.xattrs().size()
        && a.xattrs().entrySet().stream()
            .allMatch(it -> Arrays.equals(it.getValue(), b.xattrs().get(it.getKey())));
  }

  EntryAttributes attributes(FileStatus entry) throws SkerryException {
    return attributes(PinnedPath.of(entry), entry);
  }

  EntryAttributes attributes(String path, FileStatus entry) throws SkerryException {
    EntryAttributes attributes = ClusterStore.attributes(files, path, entry);
    if (entry.isPrivate() && (entry.mode() & 077) == 0) {
      attributes = PrivacyGuard.restricted(attributes);
    }
    return restoresSharing()
        ? attributes.withSharing(entry.sharing().or(() -> Optional.of(EntrySharing.NONE)))
        : attributes;
  }

  /// Adds the permissions that the owner needs to read an entry's history and to change it.
  FileStatus grantOwner(FileStatus live, int bits) throws SkerryException {
    return ownerLacks(live, bits)
        ? sameVersion(live, files.setMode(ifUnchanged(live), live.mode() | bits))
        : live;
  }

  /// Gives an entry exactly these attributes unless it has changed, and returns its new status.
  FileStatus setAttributes(FileStatus live, EntryAttributes wanted) throws SkerryException {
    if (!controls(live)) {
      throw notPermitted(
          live.path(),
          "only "
              + live.owner()
              + " or an administrator can restore its timestamps and attributes");
    }
    FileStatus current = live;
    if (live.hasXattrs()) {
      for (String name : files.attributes().list(PinnedPath.of(live))) {
        if (!wanted.xattrs().containsKey(name)) {
          files.attributes().remove(ifUnchanged(current), name);
          current = sameVersion(live, files.stat(live.path()));
        }
      }
    }
    Optional<SkerryException> failure =
        files.attributes().setAll(List.of(Map.entry(ifUnchanged(current), wanted))).get(0);
    if (failure.isPresent()) {
      throw failure.get();
    }
    return sameVersion(live, files.stat(live.path()));
  }

  /// Fails if the server has cleared the setgid bit, as it does for a caller outside the group.
  static void requireSetgid(FileStatus restored, FileStatus source) throws SkerryException {
    if ((source.mode() & ~restored.mode() & 02000) != 0) {
      throw notPermitted(
          restored.path(), "only a member of " + source.group() + " can restore the setgid bit");
    }
  }

  FileStatus create(NewEntry entry) throws SkerryException {
    CreateOutcome outcome = files.createAll(List.of(entry)).get(0);
    if (outcome instanceof CreateOutcome.Failed failed) {
      throw failed.failure();
    }
    return ((CreateOutcome.Created) outcome).status();
  }

  /// A namespace root has no conditional path.
  private String ifUnchanged(FileStatus live) throws SkerryException {
    return live.inode() == InodeId.ROOT.value() ? live.path() : files.ifUnchanged(live);
  }

  private static FileStatus sameVersion(FileStatus expected, FileStatus actual)
      throws SkerryException {
    if (!actual.versionId().equals(expected.versionId())) {
      throw conflict(expected.path());
    }
    return actual;
  }
}
