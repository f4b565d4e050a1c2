package io.skerry.transfer.local;

import io.skerry.client.Umask;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.disk.FileNames;
import io.skerry.transfer.disk.FileStat;
import io.skerry.transfer.disk.PathDirectory;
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
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The file system of this machine. Requires a UTF-8 locale. Thread-safe.
///
/// An entry gets its name atomically once it is complete. Like `cp`, the store does not wait for it
/// to reach the disk.
public final class LocalStore implements Store, Closeable {
  private static final int MAX_LISTINGS = 64;
  private static final String SYNC_MARKER = TrustStore.FOLDER_ID.split("/", 2)[0];

  private final LocalDisk disk;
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
    this.disk =
        DiskBackend.select(cache, user) == DiskBackend.LINUX
            ? new LinuxDisk()
            : new PortableDisk(cache.getFileSystem());
    this.abandoned = new AbandonedFiles(disk, cache);
    this.keepBesideTarget = keepBesideTarget;
  }

  /// Starts to load the native library that a store will need. A failure recurs on first use.
  public static void preload(ProcessEnvironment user) {
    if (DiskBackend.select(user.directory(), user) == DiskBackend.LINUX) {
      var unused = CompletableFuture.supplyAsync(() -> new LinuxDisk().userId());
    }
  }

  /// Returns the effective user ID of this process, as an unsigned value.
  public int currentUid() throws IOException {
    return disk.userId();
  }

  /// Returns whether the store knows the accounts of this machine, so that it can copy owners.
  public boolean hasOwners() {
    return disk.backend() == DiskBackend.LINUX;
  }

  /// Returns a path in the form that the store expects, with slashes between its names.
  public static String textOf(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  LocalDisk disk() {
    return disk;
  }

  @Override
  public Optional<Entry> find(Location location) throws IOException {
    Path path = disk.path(location.path());
    Optional<LocalEntry> found = LocalEntry.find(disk, path, DirectoryHandle.parentOf(location));
    if (found.isPresent() && location.parentInode() != 0) { // The user has not typed this name.
      requireExact(path);
    }
    return found.map(entry -> entry);
  }

  /// Keeps two sources whose names a disk treats as equal from being merged or overwritten.
  private void requireExact(Path existing) throws IOException {
    Path parent = existing.getParent();
    String name = String.valueOf(existing.getFileName());
    if (parent == null
        || listings.getOrDefault(parent, Set.of()).contains(name)
        || !FileNames.isAmbiguous(new PathDirectory(parent), name)) {
      return;
    }
    Set<String> names = Set.copyOf(new PathDirectory(parent).names());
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
    return LocalEntry.find(disk, disk.path(path), /* follow= */ true).map(entry -> entry);
  }

  @Override
  public boolean admits(Location target, boolean directory) throws IOException {
    Path path = disk.path(target.path());
    if (protectedPaths.refuses(path, directory)) {
      throw new FileSystemException(
          target.path(), null, "reserved for Skerry's own files; download to another directory");
    }
    return !isSyncMarker(target.path()) && PartialName.parse(path).isEmpty();
  }

  @Override
  public void expect(Location target) {
    try {
      repositories.expect(disk.path(target.path()));
    } catch (IOException | InvalidPathException e) {
      // The copy reports a name that cannot be stored.
    }
  }

  @Override
  public void screen(Location target, Download entry) throws IOException {
    if (!repositories.admits(disk.path(target.path()), entry)) {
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
    return FileNames.fold(path.substring(path.lastIndexOf('/') + 1)).equals(SYNC_MARKER);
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
    Path target = disk.path(creation.target().path());
    Optional<FileId> parent = DirectoryHandle.parentOf(creation.target());
    try (DirectoryHandle directory = DirectoryHandle.ofParent(disk, target, parent)) {
      if (creation.body() instanceof Creation.Directory) {
        disk.makeDirectory(directory.resolve(target));
      } else {
        PartialName name = abandoned.claim(directory, target, PartialName.of(target, ""), false);
        Path temporary = directory.path().resolve(name.text());
        try {
          createNode(temporary, creation, losses);
          rename(temporary, directory, target, creation.replace());
        } finally {
          Files.deleteIfExists(temporary);
        }
      }
      FileStat status = LocalEntry.of(disk, directory.resolve(target)).status();
      return new LocalEntry(disk, target, status, parent);
    }
  }

  private void createNode(Path path, Creation creation, Losses losses) throws IOException {
    LocalAttributes attributes = new LocalAttributes(disk, path, creation.target().path(), losses);
    if (creation.body() instanceof Creation.SymbolicLink link) {
      disk.makeSymbolicLink(path, link.text());
      attributes.apply(FileType.SYMBOLIC_LINK, creation.attributes());
    } else if (creation.body() instanceof Creation.Special special) {
      disk.makeSpecial(path, special);
      attributes.apply(special.type(), creation.attributes());
    } else if (creation.body() instanceof Creation.HardLink link) {
      disk.makeHardLink(path, disk.path(link.path()));
      FileStat created = LocalEntry.of(disk, path).status();
      if (created.isUnix() && created.inode() != link.inode()) {
        throw new FileSystemException(path.toString(), null, link.path() + " was replaced");
      }
    }
  }

  void rename(Path from, DirectoryHandle directory, Path to, boolean replace) throws IOException {
    try {
      disk.rename(from, directory.resolve(to), /* replace= */ false);
    } catch (FileAlreadyExistsException e) {
      requireExact(to);
      if (!replace) {
        throw e;
      }
      disk.rename(from, directory.resolve(to), /* replace= */ true);
    }
  }

  @Override
  public void updateAll(List<Update> updates, Losses losses) {
    for (Update update : updates) {
      String path = update.entry().path();
      try {
        LocalEntry entry = (LocalEntry) update.entry();
        var unused =
            entry.access(at -> {
              if (LocalEntry.of(disk, at).type() != entry.type()) {
                throw new NoSuchFileException(path);
              }
              return new LocalAttributes(disk, at, path, losses)
                  .apply(entry.type(), update.attributes());
            });
      } catch (IOException e) {
        losses.report(path + ": cannot preserve attributes: no longer accessible");
      }
    }
  }

  @Override
  public PendingFile begin(Location location, String tag, boolean resume) throws IOException {
    Path target = disk.path(location.path());
    closing.readLock().lock();
    try {
      requireOpen();
      DirectoryHandle directory =
          DirectoryHandle.ofParent(disk, target, DirectoryHandle.parentOf(location));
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
    return disk.users();
  }

  @Override
  public Accounts groups() {
    return disk.groups();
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
    if (cause instanceof NoSuchFileException) {
      result = new NoSuchFileException(path);
    } else if (cause instanceof AccessDeniedException) {
      result = new AccessDeniedException(path);
    } else if (cause instanceof FileAlreadyExistsException) {
      result = new FileAlreadyExistsException(path);
    } else {
      result = new FileSystemException(path, null, reasonOf(cause));
    }
    result.initCause(cause);
    return result;
  }

  static String reasonOf(IOException cause) {
    String reason =
        cause instanceof FileSystemException known ? known.getReason() : cause.getMessage();
    return Objects.requireNonNullElse(
        reason, cause instanceof AccessDeniedException ? "Permission denied" : cause.toString());
  }
}
