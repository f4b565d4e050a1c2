package io.skerry.sync.internal.cluster;

import io.skerry.client.AclEntry;
import io.skerry.client.ChangeFeed;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.PosixUser;
import io.skerry.client.VersionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The paths, entries and errors of one directory tree, bound to the inode of its root.
///
/// @param root normalized absolute path
/// @param user the client's user
/// @param isExact see [ClusterEndpoint#exact]
record ClusterTree(
    FileSystem files,
    String root,
    ChangeFeed.Root identity,
    PosixUser user,
    boolean isExact,
    int maxDepth,
    AccountTranslation accounts,
    Observations seen) {
  static final int PERMISSIONS = 0777;

  /// The change feed omits further names of a file.
  private static final int MAX_LINKS = 1_000;

  private static final int OBSERVE_ATTEMPTS = 3;
  private static final int READ = 4;

  String absolute(String path) {
    return path.isEmpty() ? root : root + '/' + path;
  }

  /// Returns the cluster path for a relative path.
  String resolve(String path) throws IOException {
    Optional<String> problem = problem(path);
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    return confine(absolute(path));
  }

  /// Like [#resolve], for a new name. If exact, the parent must be the directory that was observed:
  /// a user could otherwise put a directory in its place to receive another's files.
  String resolveNew(String path) throws IOException {
    Optional<Long> parent = seen.directory(TreePath.parent(path));
    return parent.isPresent() ? PinnedPath.inDirectory(resolve(path), parent.get()) : resolve(path);
  }

  /// Makes an absolute path bypass caches and follow no link below the root.
  String confine(String absolute) throws SkerryException {
    return PinnedPath.beneath(absolute, root, identity.inode());
  }

  /// Returns why a path cannot be synchronized.
  Optional<String> problem(String path) {
    String[] names = absolute(path).substring(1).split("/", -1);
    if (names.length > 1 && names[1].equals(".snapshots")) {
      return Optional.of("the name .snapshots is reserved in the root of a namespace");
    }
    if (names.length - 1 > maxDepth) {
      return Optional.of("nested more than " + maxDepth + " directories deep");
    }
    for (String name : names) {
      Optional<ErrorCode> error = Name.validate(name);
      if (error.isPresent()) {
        return Optional.of("the cluster cannot store this name: " + error.get().text());
      }
    }
    return Optional.empty();
  }

  /// Returns the current status of an entry, which must match `expected`.
  FileStatus require(String path, Entry expected) throws IOException {
    FileStatus status = files.stat(resolve(path));
    if (!expected.isPresent() || !describe(status).matches(expected)) {
      throw new StaleEntryException(path);
    }
    return status;
  }

  /// See [io.skerry.sync.internal.endpoint.Endpoint#readEarlier].
  Optional<byte[]> readEarlier(String path, Entry version) throws IOException {
    try {
      for (VersionStatus earlier : files.versions().list(absolute(path))) {
        if (entry(earlier.status()).sameVersion(version)) {
          try (FileReader reader = files.versions().open(absolute(path), earlier.id());
              InputStream in = reader.stream(0, version.size())) {
            return Optional.of(in.readAllBytes());
          }
        }
      }
    } catch (SkerryException e) {
      if (ClusterErrors.ofEntry(e) instanceof OfflineException offline) {
        throw offline;
      }
    }
    return Optional.empty();
  }

  /// Returns a conditional path. A directory's ctime is left out, because its entries change it.
  String ifUnchanged(FileStatus status) throws SkerryException {
    return confine(status.isDirectory() ? PinnedPath.of(status) : files.ifUnchanged(status));
  }

  /// Returns whether a change of this name must leave the inode's other names alone. The other side
  /// of a mirror has separate files there, which different users may be able to replace.
  boolean isSharedInode(FileStatus status) {
    return isExact && !status.isDirectory() && status.links() > 1;
  }

  /// Returns whether new content goes into an existing inode. If exact, a file of another owner
  /// gets a new one, to which no open handle or lock of the previous owner applies. Otherwise the
  /// attributes ask for a new one by having an owner.
  boolean writesInPlace(FileStatus old, Attributes attributes) throws SkerryException {
    return old.isRegular()
        && !isSharedInode(old)
        && (isExact
            ? accounts.owner(old).equals(attributes.metadata().owner())
            : !attributes.hasOwner());
  }

  /// Returns whether [#observe] sends requests.
  boolean needsRequests(FileStatus status) {
    return isExact() ? status.hasAcl() || status.hasXattrs() : mayBeHidden(status);
  }

  private boolean mayBeHidden(FileStatus status) {
    return status.uid() != user.uid()
        && (status.isRegular() || status.isDirectory())
        && (status.isPrivate() || status.hasAcl());
  }

  /// Returns whether the owner withholds an entry from the user. Only the server knows all the
  /// shares and groups that could admit the user.
  private boolean isHidden(String path, FileStatus status) throws IOException {
    String key = accessKey(status) + ":" + status.mode();
    if (isExact || !mayBeHidden(status) || seen.isReadable(key)) {
      return false;
    }
    try {
      files.access(resolve(path), READ);
      if (status.isRegular() && status.hasAcl()) {
        seen.addReadable(key);
      }
      return false;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return true;
    }
  }

  /// See [io.skerry.sync.internal.endpoint.Endpoint#isShared].
  boolean isShared(String path) throws IOException {
    try {
      return files.shares().isShared(absolute(path))
          || links().stream().anyMatch(it -> (absolute(path) + '/').startsWith(it.path() + '/'));
    } catch (SkerryException e) {
      if (ClusterErrors.isMissing(e) && !path.isEmpty()) {
        return isShared(TreePath.parent(path));
      }
      throw ClusterErrors.ofEntry(e);
    }
  }

  Set<String> linkedFiles() throws IOException {
    return links().stream()
        .filter(it -> !it.directory() && it.path().startsWith(root + '/'))
        .map(it -> it.path().substring(root.length() + 1))
        .collect(Collectors.toSet());
  }

  private List<LinkStatus> links() throws IOException {
    try {
      return files.shares().links(root);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.PERMISSION_DENIED || e.errorCode() == ErrorCode.ROLE_REFUSED) {
        return List.of(); // The credential may not list links.
      }
      throw ClusterErrors.ofEntry(e);
    }
  }

  /// Returns and remembers the entry for a status, or a later one if that is outdated.
  Entry observe(String path, FileStatus first) throws IOException {
    for (int attempt = 0; attempt < OBSERVE_ATTEMPTS; attempt++) {
      try {
        FileStatus status = attempt == 0 ? first : files.stat(resolve(path));
        if (isHidden(path, status)) {
          return Entry.HIDDEN;
        }
        Entry entry = describe(status);
        if (entry.isDirectory()) {
          rememberDirectory(path, entry.id());
        } else if (isExact() && entry.isPresent() && status.links() == 1) {
          seen.addFile(path, status, entry);
        }
        return isExact ? entry : entry.withAccess(accessKey(status), status.uid() != user.uid());
      } catch (SkerryException e) {
        if (ClusterErrors.isMissing(e)) {
          return Entry.ABSENT;
        }
        if (e.errorCode() != ErrorCode.STALE) {
          throw ClusterErrors.ofEntry(e);
        }
      }
    }
    return Entry.unknown("its permissions keep changing");
  }

  private static String accessKey(FileStatus status) {
    return status.hasAcl() ? status.uid() + ":" + status.gid() + ":" + status.aclId() : "";
  }

  void rememberDirectory(String path, long inode) {
    if (isExact) {
      seen.addDirectory(path, inode);
    }
  }

  /// Returns the entry with all attributes that the endpoint carries.
  Entry describe(FileStatus status) throws SkerryException {
    Entry entry = entry(status);
    if (!isExact() || !entry.isPresent()) {
      return entry;
    }
    String path = needsRequests(status) ? confine(PinnedPath.of(status)) : status.path();
    return entry.withAttributes(
        new Attributes(
            status.isSymbolicLink() ? 0 : status.mode(),
            entry.attributes().mtime(),
            PosixMetadata.read(files, status, path).toCommon(accounts, status).encode()));
  }

  /// Returns the permission bits, with the flags of [Attributes].
  static int mode(FileStatus status) {
    return (status.mode() & PERMISSIONS)
        | (status.hasAcl() ? Attributes.ACL : 0)
        | umaskFlag(status);
  }

  private static int umaskFlag(FileStatus status) {
    return status.fromUmask() ? Attributes.FROM_UMASK : 0;
  }

  /// Returns the bits to store for a mode, without its flags.
  static int stored(int mode) {
    return mode & ((mode & Attributes.FROM_UMASK) != 0 ? 07700 : 07777);
  }

  /// Returns whether two modes have the same effect.
  static boolean isSameMode(int first, int second) {
    return stored(first) == stored(second) && ((first ^ second) & Attributes.FROM_UMASK) == 0;
  }

  /// Returns the attributes that give an entry without an ACL a mode that a umask has caused.
  static EntryAttributes fromUmask(int mode) {
    return EntryAttributes.ofMode(stored(mode)).withFromUmask(true);
  }

  /// Returns whether a change of mode that only the owner may make must not be skipped. In a share,
  /// only privacy affects the members.
  ///
  /// @param bits the permissions whose removal matters
  boolean needsOwner(String path, int before, int wanted, int bits) throws IOException {
    return (Modes.isPrivate(wanted) && !Modes.isPrivate(before))
        || ((before & ~wanted & bits) != 0 && !isShared(path));
  }

  /// See [io.skerry.sync.internal.endpoint.Endpoint#permissions]. The group is given as its ID, and
  /// the owner is empty if it is the user.
  Attributes permissions(String path) throws IOException {
    return permissions(files.attributes().acl(resolve(path)));
  }

  Attributes permissions(String path, Entry expected) throws IOException {
    FileAcls acls = files.attributes().acl(resolve(path));
    String key = expected.accessKey();
    if (acls.status().inode() != expected.id()
        || !(key.isEmpty() || key.equals(accessKey(acls.status())))) {
      throw new StaleEntryException(path);
    }
    return permissions(acls);
  }

  private Attributes permissions(FileAcls acls) {
    FileStatus status = acls.status();
    PosixMetadata metadata =
        new PosixMetadata(
            status.uid() == user.uid() ? "" : status.owner(),
            Integer.toUnsignedString(status.gid()),
            PosixMetadata.beyondMode(acls.access()),
            acls.defaults(),
            Map.of());
    return new Attributes(status.mode() | umaskFlag(status), 0, metadata.encode());
  }

  /// Returns the entry with only its permission bits and modification time.
  static Entry entry(FileStatus status) {
    int mode = mode(status);
    if (status.isDirectory()) {
      return Entry.directory(status.inode(), new Attributes(mode, 0, ""));
    }
    if (status.isSymbolicLink()) {
      return Entry.link(status.inode(), status.linkTarget().orElseThrow(), Attributes.NONE);
    }
    if (!status.isRegular()) {
      return Entry.ignored("FIFOs, sockets and devices are not synchronized");
    }
    if (status.links() > MAX_LINKS) {
      return Entry.unknown("has more than " + MAX_LINKS + " hard links");
    }
    return Entry.file(
        status.inode(), status.version(), status.size(), new Attributes(mode, mtime(status), ""));
  }

  static long mtime(FileStatus status) {
    return TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, status.mtime()));
  }

  static Optional<Instant> mtime(Attributes attributes) {
    return Optional.of(Instant.EPOCH.plusNanos(attributes.mtime()));
  }

  /// Returns what to request for a regular file.
  EntryAttributes forFile(Attributes attributes) {
    return forEntry(attributes).withTimes(Optional.empty(), mtime(attributes));
  }

  /// Returns what to request for any type of entry, without times.
  EntryAttributes forEntry(Attributes attributes) {
    if (isExact()) {
      return accounts.fromCommon(attributes.metadata().toEntryAttributes(attributes.mode()));
    }
    int mode = stored(attributes.mode());
    boolean fromUmask = (attributes.mode() & Attributes.FROM_UMASK) != 0;
    if (!attributes.hasOwner() || attributes.metadata().group().isEmpty()) {
      return EntryAttributes.ofMode(mode & PERMISSIONS).inheriting().withFromUmask(fromUmask);
    }
    // A copy that loses its group's permissions does not become private by that.
    boolean groupless =
        attributes.metadata().acl().stream()
            .anyMatch(it -> it.tag() == AclEntry.Tag.OWNING_GROUP && it.permissions() == 0);
    return forCopy(mode, attributes.metadata())
        .withFromUmask(fromUmask || (mode & (groupless ? 007 : Modes.SHARED)) != 0);
  }

  /// Returns the [#permissions] of an entry for a copy that the user will own. If the user is not
  /// in its group, the owning group and others get only the permissions that everyone had.
  private EntryAttributes forCopy(int mode, PosixMetadata original) {

    List<AclEntry> acl = new ArrayList<>(original.completeAcl(mode));
    String owner = original.owner();
    if (!acl.isEmpty() && !owner.isEmpty()) { // The owner of the original keeps access.
      acl.removeIf(it -> it.tag() == AclEntry.Tag.USER && it.name().equals(owner));
      acl.add(new AclEntry(AclEntry.Tag.USER, owner, mode >> 6 & 7));
    }
    int gid = Integer.parseUnsignedInt(original.group());
    if (gid == user.gid() || user.groups().contains(gid)) {
      return EntryAttributes.ofMode(mode)
          .withOwners(Optional.empty(), Optional.of(original.group()))
          .withAcls(acl, original.defaultAcl());
    }
    int plain = FileAcls.modeWithoutAcl(mode, acl);
    int everyone = plain & (plain >> 3) & 7;
    int groupOrMask = acl.isEmpty() ? everyone << 3 : mode & 070;
    acl.replaceAll(
        it -> it.tag() == AclEntry.Tag.OWNING_GROUP ? new AclEntry(it.tag(), "", everyone) : it);
    return EntryAttributes.ofMode((mode & 01700) | groupOrMask | everyone)
        .withAcls(acl, original.defaultAcl());
  }

  NewEntry newLink(String target, Operation.Link link) {
    return NewEntry.symbolicLink(
        target, link.target(), isExact() ? forEntry(link.attributes()) : EntryAttributes.ofMode(0));
  }

  Entry createdLink(FileStatus status, Operation.Link link) {
    return Entry.link(
        status.inode(), link.target(), isExact() ? link.attributes() : Attributes.NONE);
  }

  /// Returns the entry of a new file. The size and time in `status` may stem from a later write.
  Entry created(FileStatus status, long size, Attributes requested) {
    int mode = mode(status);
    if ((requested.mode() & Attributes.FROM_UMASK) == 0) {
      mode &= requested.mode() | Attributes.ACL;
    }
    return Entry.file(
        status.inode(),
        status.version(),
        size,
        isExact() ? requested : new Attributes(mode, requested.mtime(), ""));
  }

  /// Returns the outcome of a write. The layout is empty if it can no longer be read.
  Outcome.Applied withLayout(String path, Entry written, Consumer<IOException> onFailure) {
    try (ClusterSource source = ClusterSource.open(this, path, written)) {
      return new Outcome.Applied(written, source.layout().orElseThrow());
    } catch (IOException e) {
      onFailure.accept(e);
      return new Outcome.Applied(written, Layout.EMPTY);
    }
  }

  /// Translates the failure of a call that involves storage nodes. Their unavailability affects
  /// only this file, provided that the metadata service responds.
  IOException transferFailure(String path, SkerryException cause) {
    return cause.errorCode() == ErrorCode.UNAVAILABLE && isOnline()
        ? ClusterErrors.withoutPath(cause)
        : ClusterErrors.ofConditional(path, cause);
  }

  private boolean isOnline() {
    try {
      return !Thread.currentThread().isInterrupted() && files.exists(confine(root));
    } catch (SkerryException e) {
      return false;
    }
  }
}
