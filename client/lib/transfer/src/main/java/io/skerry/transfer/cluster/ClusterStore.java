package io.skerry.transfer.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.LinkStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.PrivateDirectories;
import io.skerry.client.Restrictions;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.TreeClone;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Audience;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.PendingFile;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The namespaces of a cluster. Thread-safe. Every completed change is durable.
public final class ClusterStore implements Store {
  private static final int BATCH_SIZE = 256;
  private static final Instant EARLIEST = Instant.EPOCH.plusNanos(Long.MIN_VALUE);
  private static final Instant LATEST = Instant.EPOCH.plusNanos(Long.MAX_VALUE);
  private static final int MAX_XATTR_BYTES = 128 * 1024;
  private static final int XATTR_OVERHEAD_BYTES = 64;

  /// Setgid passes on the group that the directory itself may have inherited.
  private static final EntryAttributes UNFINISHED_DIRECTORY = EntryAttributes.ofMode(02700);

  /// Reasons to copy a tree entry by entry, which also identifies any entry that fails.
  private static final Set<ErrorCode> CLONE_FALLBACK =
      EnumSet.of(
          ErrorCode.FILE_TOO_LARGE,
          ErrorCode.NOT_SUPPORTED,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_PERMITTED);

  /// Refusals to list links, which a credential with a limited scope gets.
  private static final Set<ErrorCode> HIDDEN_LINKS =
      EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED, ErrorCode.NOT_PERMITTED);

  private static final int MAX_OVERWRITE_ATTEMPTS = 100;

  private final Skerry client;
  private final CopiedRepositories repositories;
  private final FileSystem files;
  private Optional<UserAccount> caller = Optional.empty();
  private final Accounts users;
  private final Accounts groups;

  /// Creates a store on a client, which the caller remains responsible for closing.
  public ClusterStore(Skerry client) {
    this(client, client.files());
  }

  /// Like [#ClusterStore(Skerry)], with a view of the client's files, such as an impersonating one.
  public ClusterStore(Skerry client, FileSystem files) {
    this.client = client;
    this.files = files;
    this.repositories = new CopiedRepositories(files, () -> caller().uid());
    users =
        new ClusterAccounts(() ->
            client.cluster().users().stream()
                .collect(Collectors.toMap(UserAccount::name, UserAccount::uid)));
    groups =
        new ClusterAccounts(() ->
            client.cluster().groups().stream()
                .collect(Collectors.toMap(UserGroup::name, UserGroup::gid)));
  }

  /// Reads all attributes of an entry. Sends requests only for ACLs and extended attributes.
  ///
  /// @param path a path to the entry that `status` describes
  public static EntryAttributes attributes(FileSystem files, String path, FileStatus status)
      throws SkerryException {
    FileAcls acls =
        status.hasAcl() ? files.attributes().acl(path) : new FileAcls(status, List.of(), List.of());
    var attributes =
        new EntryAttributes(
            acls.status().mode(),
            Optional.of(status.atime()),
            Optional.of(status.mtime()),
            Optional.of(Integer.toUnsignedString(status.uid())),
            Optional.of(Integer.toUnsignedString(status.gid())),
            status.hasXattrs() ? files.attributes().getAll(path) : Map.of(),
            acls.access(),
            acls.defaults(),
            /* inherit= */ false,
            /* mirrored= */ false);
    return attributes.withFromUmask(attributes.isOwnerOnly() && !acls.status().isPrivate());
  }

  static String pinned(Location location) throws SkerryException {
    return location.parentInode() == 0
        ? location.path()
        : PinnedPath.inDirectory(location.path(), location.parentInode());
  }

  private static String pinned(Entry entry) throws SkerryException {
    return PinnedPath.of(((ClusterEntry) entry).status());
  }

  @Override
  public Optional<Entry> find(Location location) throws IOException {
    return stat(location, LinkPolicy.NO_FOLLOW);
  }

  @Override
  public Optional<Entry> resolve(String path) throws IOException {
    return stat(Location.of(path), LinkPolicy.FOLLOW);
  }

  private Optional<Entry> stat(Location location, LinkPolicy links) throws IOException {
    try {
      return Optional.of(
          new ClusterEntry(files, files.stat(pinned(location), links), location.parentInode()));
    } catch (SkerryException e) {
      // A missing namespace cannot be created like a missing file.
      if (e.errorCode() == ErrorCode.NOT_FOUND && !location.parentPath().equals("/")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public int batchSize() {
    return BATCH_SIZE;
  }

  @Override
  public List<Content.Opening> openAll(List<Entry> entries) {
    List<String> paths = new ArrayList<>();
    try {
      for (Entry entry : entries) {
        paths.add(pinned(entry));
      }
    } catch (SkerryException e) {
      return Store.super.openAll(entries); // which reports it for that file
    }
    Iterator<OpenOutcome> outcomes = files.openAll(paths).iterator();
    return entries.stream().map(it -> ((ClusterEntry) it).opening(outcomes.next())).toList();
  }

  @Override
  public List<Entry.Lookup> createAll(List<Creation> creations, Losses losses) {
    List<NewEntry> entries = new ArrayList<>();
    List<CreateOutcome> outcomes = new ArrayList<>();
    List<Entry.Lookup> results = new ArrayList<>();
    for (Creation creation : creations) {
      try {
        NewEntry entry = newEntry(creation, losses);
        int index = entries.size();
        entries.add(creation.replace() ? entry.replacing() : entry);
        results.add(() -> entryOf(outcomes.get(index)));
      } catch (SkerryException e) {
        results.add(() -> {
          throw e;
        });
      }
    }
    outcomes.addAll(files.createAll(entries));
    return results;
  }

  private Entry entryOf(CreateOutcome outcome) throws SkerryException {
    if (outcome instanceof CreateOutcome.Failed failed) {
      throw failed.failure();
    }
    return new ClusterEntry(files, ((CreateOutcome.Created) outcome).status(), 0);
  }

  private static NewEntry newEntry(Creation creation, Losses losses) throws SkerryException {
    String path = pinned(creation.target());
    Creation.Body body = creation.body();
    EntryAttributes attributes = storable(creation.target().path(), creation.attributes(), losses);
    if (body instanceof Creation.Regular file) {
      return NewEntry.file(path, file.data(), attributes);
    }
    if (body instanceof Creation.SymbolicLink link) {
      return NewEntry.symbolicLink(path, link.text(), attributes);
    }
    if (body instanceof Creation.Special special) {
      return NewEntry.special(path, special.type(), special.device(), attributes);
    }
    if (body instanceof Creation.HardLink link) {
      return NewEntry.hardLink(path, PinnedPath.of(link.path(), link.inode()));
    }
    return NewEntry.directory(
        path,
        attributes.defaultAcl().isEmpty()
            ? Restrictions.of(attributes).applyTo(UNFINISHED_DIRECTORY)
            : attributes);
  }

  /// Reports and removes what exceeds the cluster's limits, so that the data is still copied.
  private static EntryAttributes storable(String path, EntryAttributes attributes, Losses losses) {
    Map<String, byte[]> xattrs = new TreeMap<>();
    int free = MAX_XATTR_BYTES;
    for (Map.Entry<String, byte[]> xattr : attributes.xattrs().entrySet()) {
      int size =
          xattr.getKey().getBytes(UTF_8).length + xattr.getValue().length + XATTR_OVERHEAD_BYTES;
      if (size <= free) {
        xattrs.put(xattr.getKey(), xattr.getValue());
        free -= size;
      } else {
        losses.report(
            path
                + ": cannot preserve extended attribute "
                + xattr.getKey()
                + ": the limit is 128 KiB per file");
      }
    }
    return attributes
        .withXattrs(xattrs)
        .withTimes(
            attributes.atime().map(time -> storable(path, "access", time, losses)),
            attributes.mtime().map(time -> storable(path, "modification", time, losses)));
  }

  private static Instant storable(String path, String kind, Instant time, Losses losses) {
    if (!time.isBefore(EARLIEST) && !time.isAfter(LATEST)) {
      return time;
    }
    Instant nearest = time.isAfter(LATEST) ? LATEST : EARLIEST;
    losses.report(path + ": cannot preserve " + kind + " time " + time + ": stored as " + nearest);
    return nearest;
  }

  @Override
  public void updateAll(List<Update> updates, Losses losses) {
    Consumer<SkerryException> report =
        e -> losses.report(e.getMessage() + "; attributes not preserved");
    List<Map.Entry<String, EntryAttributes>> changes = new ArrayList<>();
    for (Update update : updates) {
      try {
        changes.add(
            Map.entry(
                pinned(update.entry()),
                storable(update.entry().path(), update.attributes(), losses)));
      } catch (SkerryException e) {
        report.accept(e);
      }
    }
    files.attributes().setAll(changes).forEach(failure -> failure.ifPresent(report));
  }

  @Override
  public Upload begin(Location target, String tag, boolean resume) throws IOException {
    return new Upload(target, files.stage(pinned(target), tag, resume), !tag.isEmpty());
  }

  @Override
  public Optional<TreeClone> cloneTree(Entry source, Location target) throws IOException {
    try {
      return Optional.of(files.cloneTree(pinned(source), pinned(target), /* exact= */ true));
    } catch (SkerryException e) {
      if (CLONE_FALLBACK.contains(e.errorCode())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<EntryAttributes> inheritance(String directory) throws IOException {
    if (directory.equals("/")) {
      return Optional.empty();
    }
    FileAcls acls = files.attributes().acl(directory);
    return Optional.of(
            EntryAttributes.ofMode(acls.status().mode()).withAcls(List.of(), acls.defaults()))
        .filter(it -> !it.defaultAcl().isEmpty());
  }

  @Override
  public boolean supportsShares() {
    return true;
  }

  @Override
  public Audience audience(String directory) throws SkerryException {
    String real = files.realPath(directory);
    Set<String> linked = new HashSet<>();
    try {
      for (LinkStatus link : files.shares().links(real)) {
        if (!link.directory() && link.path().startsWith(real + '/')) {
          linked.add(directory + link.path().substring(real.length()));
        }
      }
    } catch (SkerryException e) {
      if (!HIDDEN_LINKS.contains(e.errorCode())) {
        throw e;
      }
    }
    return new Audience(files.shares().isShared(real), linked);
  }

  @Override
  public boolean isWithheldFromShare(String directory) throws SkerryException {
    return PrivateDirectories.withhold(files, directory);
  }

  @Override
  public boolean isShared(Entry existing) throws IOException {
    FileStatus status = ((ClusterEntry) existing).status();
    return status.hasAcl()
        || status.hasShares()
        || (status.uid() != caller().uid()
            && new FileAcls(status, List.of(), List.of()).allows(caller(), /* permissions= */ 2));
  }

  @Override
  public boolean controls(Entry existing) throws IOException {
    return existing.uid() == caller().uid() || caller().role().equals(Optional.of(Role.ADMIN));
  }

  @Override
  public boolean owns(Entry entry) throws IOException {
    return entry.uid() == caller().uid();
  }

  @Override
  public void screenCopy(Entry source, Location target) throws IOException {
    if (!repositories.admits(((ClusterEntry) source).status(), target.path())) {
      throw new FileSystemException(
          source.path(),
          null,
          "not copied, because another user wrote it and it could make Git or Mercurial run"
              + " commands as you; check it, and then use skerry cp --trust-repositories");
    }
  }

  @Override
  public boolean admitsClone(Entry source, Location target) throws IOException {
    return repositories.admitsTree(((ClusterEntry) source).status(), target.path());
  }

  @Override
  public boolean isOwnWork(Entry entry) throws IOException {
    return new Authorship(files, caller().uid()).isOwn(((ClusterEntry) entry).status());
  }

  private synchronized UserAccount caller() throws SkerryException {
    if (caller.isEmpty()) {
      caller = Optional.of(client.cluster().whoAmI());
    }
    return caller.get();
  }

  @Override
  public Accounts users() {
    return users;
  }

  @Override
  public Accounts groups() {
    return groups;
  }

  /// A file that is staged on the server.
  public final class Upload implements PendingFile {
    private final Location target;
    private final StagedFile file;
    private final boolean resumable;
    private boolean keep;

    Upload(Location target, StagedFile file, boolean resumable) {
      this.target = target;
      this.file = file;
      this.resumable = resumable;
    }

    @Override
    public long position() {
      return file.position();
    }

    @Override
    public void write(byte[] buffer, int length) throws IOException {
      file.write(buffer, 0, length);
    }

    @Override
    public void skip(long length) throws IOException {
      file.skip(length);
    }

    @Override
    public void appendClone(Entry source) throws IOException {
      file.append(pinned(source), ((ClusterEntry) source).status().version(), 0, source.size());
    }

    @Override
    public Entry publish(EntryAttributes attributes, boolean replace, Losses losses)
        throws IOException {
      FileStatus status = file.publish(storable(target.path(), attributes, losses), replace);
      keep = true;
      return new ClusterEntry(files, status, target.parentInode());
    }

    @Override
    public Entry overwrite(EntryAttributes attributes, boolean keepLinks, Losses losses)
        throws IOException {
      EntryAttributes wanted = storable(target.path(), attributes, losses);
      for (int attempt = 1; ; attempt++) {
        Optional<Entry> existing = find(target).filter(Entry::isRegular);
        if (existing.isEmpty()) {
          return publish(wanted, /* replace= */ true, losses);
        }
        try {
          return overwrite((ClusterEntry) existing.get(), wanted, keepLinks, losses);
        } catch (SkerryException e) {
          if (e.errorCode() != ErrorCode.VERSION_CONFLICT || attempt == MAX_OVERWRITE_ATTEMPTS) {
            throw e;
          }
        }
      }
    }

    private Entry overwrite(
        ClusterEntry existing, EntryAttributes wanted, boolean keepLinks, Losses losses)
        throws IOException {
      FileStatus old = existing.status();
      int mode = withExecutable(old.mode() & 0777, (wanted.mode() & 0100) != 0);
      Restrictions restrictions = Restrictions.of(wanted);
      if (old.links() > 1 && !keepLinks) { // the other names keep their data
        files.access(pinned(existing), /* permissions= */ 2);
        FileAcls acls = files.attributes().acl(pinned(existing));
        boolean sameOwners = old.uid() == caller().uid() && old.group().equals(caller().group());
        return publish(
            restrictions
                .and(files.attributes().restrictions(old))
                .applyTo(
                    wanted
                        .withMode(mode)
                        .withAcls(
                            sameOwners ? acls.access() : acls.accessForNewOwner(), List.of())),
            /* replace= */ true,
            losses);
      }
      declare(restrictions, keepLinks);
      FileStatus status =
          controls(existing)
              ? file.replace(
                  old,
                  wanted.mtime(),
                  mode == (old.mode() & 0777) && (mode & 0200) != 0
                      ? OptionalInt.empty()
                      : OptionalInt.of(mode))
              : file.replace(old);
      keep = true;
      for (Map.Entry<String, byte[]> xattr : wanted.xattrs().entrySet()) {
        files
            .attributes()
            .set(
                PinnedPath.of(status),
                xattr.getKey(),
                xattr.getValue(),
                FileAttributes.SetMode.ANY);
      }
      return new ClusterEntry(files, status, target.parentInode());
    }

    private static int withExecutable(int mode, boolean executable) {
      if (executable == ((mode & 0100) != 0)) {
        return mode;
      }
      return executable ? mode | 0100 | (mode & 044) >> 2 : mode & ~0111;
    }

    /// Replaces the data of the existing file, as [StagedFile#replace(FileStatus)] does.
    ///
    /// @param restrictions those of the data's source
    /// @param keepLinks whether the file's share links go on to publish the new data
    public FileStatus replace(FileStatus expected, Restrictions restrictions, boolean keepLinks)
        throws SkerryException {
      declare(restrictions, keepLinks);
      return file.replace(expected);
    }

    private void declare(Restrictions restrictions, boolean keepLinks) {
      file.restrictOnReplace(restrictions);
      if (!keepLinks) {
        file.endLinksOnReplace();
      }
    }

    @Override
    public void suspend(boolean flush) throws IOException {
      keep = true;
      if (flush && resumable) {
        file.checkpoint();
      }
    }

    @Override
    public void close() throws IOException {
      if (keep) {
        file.close();
      } else {
        file.discard();
      }
    }
  }
}
