package io.skerry.transfer.local;

import io.skerry.client.Umask;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.FileNames;
import io.skerry.disk.PortableFiles;
import io.skerry.disk.Stat;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.repository.RepositoryGuard;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.PendingFile;
import io.skerry.transfer.store.Store;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The file system of this machine. Requires a UTF-8 locale. Thread-safe.
///
/// An entry gets its name atomically once it is complete. Like `cp`, the store does not wait for it
/// to reach the disk.
public final class LocalStore implements Store, Closeable {
  private static final int MAX_LISTINGS = 64;

  private final DiskBackend disk;
  private final FileSystem files;
  private final ProtectedPaths protectedPaths;
  private final RepositoryGuard repositories;
  private final AbandonedFiles abandoned;
  private final boolean keepBesideTarget;
  private final Set<PartialFile> unfinished = ConcurrentHashMap.newKeySet();

  /// The names in recent directories of a disk that ignores case.
  private final Map<Path, Set<String>> listings = new ConcurrentHashMap<>();

  /// Held for reading while a temporary name exists that is not in `unfinished`.
  private final ReadWriteLock closing = new ReentrantReadWriteLock();

  private boolean closed;

  /// Creates a store.
  ///
  /// @param cache directory that keeps suspended files for a day; created on demand. All paths of
  ///   the store belong to its `FileSystem`.
  /// @param keepBesideTarget whether a suspended file that cannot be moved to the cache stays in
  ///   the target's directory under a hidden name, instead of being deleted
  /// @param user locates the user's configuration and state, which the store does not write to, and
  ///   can select the portable backend with `SKERRY_PORTABLE=1`
  public LocalStore(Path cache, boolean keepBesideTarget, ProcessEnvironment user)
      throws IOException {
    this.protectedPaths = ProtectedPaths.of(user);
    this.repositories = new RepositoryGuard(user);
    this.disk = DiskBackend.select(cache, user);
    this.files = cache.getFileSystem();
    this.abandoned = new AbandonedFiles(disk, cache);
    this.keepBesideTarget = keepBesideTarget;
  }

  /// Starts to link the native calls that a store will need. A failure recurs on first use.
  public static void preload(ProcessEnvironment user) {
    DiskBackend.select(user.directory(), user).preload();
  }

  /// Returns the effective user ID of this process, as an unsigned value.
  public int currentUid() throws IOException {
    return disk.userId(files.getPath(""));
  }

  /// Returns whether the store knows the accounts of this machine, so that it can copy owners.
  public boolean hasOwners() {
    return disk == DiskBackend.LINUX;
  }

  /// Returns a path in the form that the store expects, with slashes between its names.
  public static String textOf(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  DiskBackend disk() {
    return disk;
  }

  Path path(String text) throws IOException {
    return parse(files, text);
  }

  /// Parses a path, whose last name may come from another system.
  ///
  /// @throws IOException if this system would take that name for something else
  static Path parse(FileSystem files, String text) throws IOException {
    int slash = text.lastIndexOf('/');
    try {
      if (slash < 0
          || PortableFiles.child(files.getPath(""), text.substring(slash + 1)).isPresent()) {
        return files.getPath(text);
      }
    } catch (InvalidPathException e) {
      // Reported below.
    }
    throw new FileSystemException(text, null, FileNames.UNSTORABLE);
  }

  @Override
  public Optional<Entry> find(Location location) throws IOException {
    Path path = path(location.path());
    Optional<LocalEntry> found = LocalEntry.find(disk, path, Directories.parentOf(location));
    if (found.isPresent() && location.parentInode() != 0) { // The user has not typed this name.
      requireExact(path);
    }
    return found.map(entry -> entry);
  }

  /// Keeps two sources whose names a disk treats as equal from being merged or overwritten.
  private void requireExact(Path existing) throws IOException {
    Path parent = existing.getParent();
    String name = String.valueOf(existing.getFileName());
    if (parent == null || listings.getOrDefault(parent, Set.of()).contains(name)) {
      return;
    }
    Set<String> names;
    try (Descriptor directory = disk.locate(parent)) {
      if (!FileNames.isAmbiguous(directory, name)) {
        return;
      }
      names = Set.copyOf(directory.names());
    }
    if (listings.size() >= MAX_LISTINGS) {
      listings.clear();
    }
    listings.put(parent, names);
    if (!names.contains(name)) {
      throw new FileSystemException(textOf(existing), null, FileNames.COLLISION);
    }
  }

  @Override
  public Optional<Entry> resolve(String path) throws IOException {
    return LocalEntry.find(disk, path(path), /* follow= */ true).map(entry -> entry);
  }

  @Override
  public boolean admits(Location target, boolean directory) throws IOException {
    Path path = path(target.path());
    if (protectedPaths.refuses(path, directory)) {
      throw new FileSystemException(
          target.path(), null, "reserved for Skerry's own files; download to another directory");
    }
    return !isSyncMarker(target.path()) && PartialName.parse(path).isEmpty();
  }

  @Override
  public void expect(Location target) {
    try {
      repositories.expect(path(target.path()));
    } catch (IOException e) {
      // The copy reports a name that cannot be stored.
    }
  }

  @Override
  public void screen(Location target, Download entry) throws IOException {
    if (!repositories.admits(path(target.path()), entry)) {
      throw new FileSystemException(
          target.path(),
          null,
          RepositoryGuard.REASON + "; check it, and then use --trust-repositories");
    }
  }

  /// In a folder that release 0.1.0 has synchronized, the marker also holds deleted files.
  @Override
  public boolean withholds(Entry source) {
    return source.isDirectory() && isSyncMarker(source.path());
  }

  private static boolean isSyncMarker(String path) {
    return FileNames.fold(path.substring(path.lastIndexOf('/') + 1)).equals(FileNames.SYNC_MARKER);
  }

  @Override
  public int batchSize() {
    return 1;
  }

  @Override
  public List<Entry.Lookup> createAll(List<Creation> creations, Losses losses) {
    List<Entry.Lookup> results = new ArrayList<>();
    for (Creation creation : creations) {
      closing.readLock().lock();
      try {
        Entry created = create(creation, losses);
        results.add(() -> created);
      } catch (IOException e) {
        results.add(() -> {
          throw withPath(creation.target().path(), e);
        });
      } finally {
        closing.readLock().unlock();
      }
    }
    return results;
  }

  private Entry create(Creation creation, Losses losses) throws IOException {
    requireOpen();
    if (creation.body() instanceof Creation.Regular regular) {
      try (PendingFile file = begin(creation.target(), "", false)) {
        file.write(regular.data().array(), regular.data().limit());
        return file.publish(creation.attributes(), creation.replace(), losses);
      }
    }
    Path target = path(creation.target().path());
    Optional<FileId> parent = Directories.parentOf(creation.target());
    try (Descriptor directory = Directories.openParent(disk, target, parent)) {
      if (creation.body() instanceof Creation.Directory) {
        directory.makeDirectory(Directories.nameOf(target), 0700);
      } else {
        String temporary =
            abandoned.claim(directory, target, PartialName.of(target, ""), false).text();
        try {
          createNode(directory, temporary, creation, losses);
          rename(directory, temporary, target, creation.replace());
        } finally {
          directory.remove(temporary);
        }
      }
      Stat status = directory.status(Directories.nameOf(target));
      if (!status.exists()) {
        throw new NoSuchFileException(textOf(target));
      }
      return new LocalEntry(disk, target, status, parent);
    }
  }

  private void createNode(Descriptor directory, String name, Creation creation, Losses losses)
      throws IOException {
    var attributes = new LocalAttributes(disk, directory, name, creation.target().path(), losses);
    if (creation.body() instanceof Creation.SymbolicLink link) {
      directory.makeLink(name, link.text());
      attributes.apply(FileType.SYMBOLIC_LINK, creation.attributes());
    } else if (creation.body() instanceof Creation.Special special) {
      int type = LocalEntry.TYPE_BITS.getOrDefault(special.type(), 0);
      directory.makeSpecial(name, type | 0600, special.device());
      attributes.apply(special.type(), creation.attributes());
    } else if (creation.body() instanceof Creation.HardLink link) {
      directory.makeHardLink(name, path(link.path()));
      Stat created = directory.status(name);
      if (created.isUnix() && created.inode() != link.inode()) {
        throw new FileSystemException(name, null, link.path() + " was replaced");
      }
    }
  }

  /// Gives a finished entry in the directory of `target` its name.
  void rename(Descriptor directory, String temporary, Path target, boolean replace)
      throws IOException {
    String name = Directories.nameOf(target);
    if (directory.renameIfAbsent(temporary, directory, name, /* isPrivate= */ true)) {
      return;
    }
    requireExact(target);
    if (!replace) {
      throw new FileAlreadyExistsException(textOf(target));
    }
    if (directory.status(name).isDirectory()) { // Java would replace an empty one.
      throw new FileSystemException(textOf(target), null, "Is a directory");
    }
    directory.rename(temporary, directory, name);
  }

  @Override
  public void updateAll(List<Update> updates, Losses losses) {
    for (Update update : updates) {
      String path = update.entry().path();
      try {
        LocalEntry entry = (LocalEntry) update.entry();
        var _ =
            entry.access((directory, name) -> {
              if (LocalEntry.of(disk, directory.location().resolve(name)).type() != entry.type()) {
                throw new NoSuchFileException(path);
              }
              return new LocalAttributes(disk, directory, name, path, losses)
                  .apply(entry.type(), update.attributes());
            });
      } catch (IOException e) {
        losses.report(path + ": cannot preserve attributes: no longer accessible");
      }
    }
  }

  @Override
  public PendingFile begin(Location location, String tag, boolean resume) throws IOException {
    Path target = path(location.path());
    closing.readLock().lock();
    try {
      requireOpen();
      Descriptor directory = Directories.openParent(disk, target, Directories.parentOf(location));
      try {
        PartialName name = abandoned.claim(directory, target, PartialName.of(target, tag), resume);
        PartialFile file = new PartialFile(this, location, directory, name, !tag.isEmpty());
        unfinished.add(file);
        return file;
      } catch (IOException | RuntimeException e) {
        directory.close();
        throw e;
      }
    } catch (IOException e) {
      throw withPath(location.path(), e);
    } finally {
      closing.readLock().unlock();
    }
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the transfer was interrupted");
    }
  }

  /// Keeps a suspended file if possible, and returns whether it was kept.
  boolean retain(Path file) {
    return abandoned.moveToCache(file) || keepBesideTarget;
  }

  void forget(PartialFile file) {
    unfinished.remove(file);
  }

  @Override
  public int umask() {
    return Umask.ofProcess();
  }

  @Override
  public int umaskOfImports() {
    return umask();
  }

  @Override
  public Accounts users() {
    return new LocalAccounts(disk.users());
  }

  @Override
  public Accounts groups() {
    return new LocalAccounts(disk.groups());
  }

  /// Suspends all unfinished files and refuses new ones. May be called during a transfer.
  @Override
  public void close() throws IOException {
    closing.writeLock().lock();
    try {
      closed = true;
    } finally {
      closing.writeLock().unlock();
    }
    for (PartialFile file : unfinished) {
      file.suspend(true);
    }
  }

  /// Returns an equivalent of `cause` that names `path`, instead of a temporary name or none.
  public static FileSystemException withPath(String path, IOException cause) {
    FileSystemException result;
    if (cause instanceof NoSuchFileException || is(cause, Kind.NOT_FOUND)) {
      result = new NoSuchFileException(path);
    } else if (cause instanceof AccessDeniedException
        || (is(cause, Kind.DENIED) && cause.getCause() instanceof AccessDeniedException)) {
      result = new AccessDeniedException(path);
    } else if (cause instanceof FileAlreadyExistsException || is(cause, Kind.EXISTS)) {
      result = new FileAlreadyExistsException(path);
    } else {
      result = new FileSystemException(path, null, reasonOf(cause));
    }
    result.initCause(cause);
    return result;
  }

  private static boolean is(IOException cause, Kind kind) {
    return cause instanceof DiskException known && known.is(kind);
  }

  static String reasonOf(IOException cause) {
    String reason =
        cause instanceof FileSystemException known ? known.getReason() : cause.getMessage();
    return Objects.requireNonNullElse(
        reason, cause instanceof AccessDeniedException ? "Permission denied" : cause.toString());
  }
}
