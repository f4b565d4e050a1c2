package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.client.Umask;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The file system of this machine. Requires 64-bit Linux and a UTF-8 locale. Thread-safe.
///
/// An entry gets its name atomically once it is complete. Like `cp`, the store does not wait for it
/// to reach the disk.
public final class LocalStore implements Store, Closeable {
  private static final int RENAME_NOREPLACE = 1;

  private final ProtectedPaths protectedPaths;
  private final AbandonedFiles abandoned;
  private final boolean keepBesideTarget;
  private final Set<PartialFile> unfinished = ConcurrentHashMap.newKeySet();

  /// Held for reading while a temporary name exists that is not in `unfinished`.
  private final ReadWriteLock closing = new ReentrantReadWriteLock();

  private boolean closed;

  /// Creates a store.
  ///
  /// @param cache directory that keeps suspended files for a day; created on demand
  /// @param keepBesideTarget whether a suspended file that cannot be moved to the cache stays in
  ///   the target's directory under a hidden name, instead of being deleted
  /// @param user locates the user's configuration and state, which the store does not write to
  public LocalStore(Path cache, boolean keepBesideTarget, ProcessEnvironment user)
      throws IOException {
    this.protectedPaths = ProtectedPaths.of(user);
    this.abandoned = new AbandonedFiles(cache);
    this.keepBesideTarget = keepBesideTarget;
  }

  /// Returns the effective user ID of this process, as an unsigned value.
  public static int currentUid() {
    return Libc.geteuid();
  }

  @Override
  public Optional<Entry> find(Location location) throws IOException {
    return LocalEntry.find(location.path(), Libc.AT_SYMLINK_NOFOLLOW).map(entry -> entry);
  }

  @Override
  public Optional<Entry> resolve(String path) throws IOException {
    return LocalEntry.find(path, 0).map(entry -> entry);
  }

  @Override
  public boolean admits(Location target, boolean directory) throws IOException {
    Path path = Path.of(target.path());
    if (protectedPaths.refuses(path, directory)) {
      throw new FileSystemException(
          target.path(), null, "reserved for Skerry's own files; download to another directory");
    }
    return !path.endsWith(TrustStore.FOLDER_ID) && PartialName.parse(path).isEmpty();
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
        results.add(
            () -> {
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
    String path = creation.target().path();
    if (creation.body() instanceof Creation.Regular regular) {
      try (PendingFile file = begin(creation.target(), "", false)) {
        file.write(regular.data().array(), regular.data().limit());
        return file.publish(creation.attributes(), creation.replace(), losses);
      }
    }
    if (creation.body() instanceof Creation.Directory) {
      Libc.check(Libc.mkdir(cString(path), 0700), path);
      return LocalEntry.of(path);
    }
    Path target = Path.of(path);
    Path temporary =
        target.resolveSibling(abandoned.claim(target, PartialName.of(target, ""), false).text());
    try {
      createNode(temporary.toString(), creation, losses);
      rename(temporary, target, creation.replace());
    } finally {
      Files.deleteIfExists(temporary);
    }
    return LocalEntry.of(path);
  }

  private static void createNode(String path, Creation creation, Losses losses) throws IOException {
    LocalAttributes attributes = new LocalAttributes(path, creation.target().path(), losses);
    if (creation.body() instanceof Creation.SymbolicLink link) {
      Libc.check(Libc.symlink(cString(link.text()), cString(path)), path);
      attributes.apply(FileType.SYMBOLIC_LINK, creation.attributes());
    } else if (creation.body() instanceof Creation.Special special) {
      int mode = LocalEntry.TYPE_BITS.getOrDefault(special.type(), 0) | 0600;
      long device = special.device();
      Libc.check(Libc.mknod(cString(path), mode, device >>> 32, device & 0xffffffffL), path);
      attributes.apply(special.type(), creation.attributes());
    } else if (creation.body() instanceof Creation.HardLink link) {
      Libc.check(Libc.link(cString(link.path()), cString(path)), path);
      if (LocalEntry.of(path).id().inode() != link.inode()) {
        throw new FileSystemException(path, null, link.path() + " was replaced");
      }
    }
  }

  static void rename(Path from, Path to, boolean replace) throws IOException {
    int result =
        Libc.renameat2(
            Libc.AT_FDCWD,
            cString(from.toString()),
            Libc.AT_FDCWD,
            cString(to.toString()),
            replace ? 0 : RENAME_NOREPLACE);
    if (result < 0 && !replace && Libc.errno() == Libc.EINVAL) {
      Files.move(from, to); // NFS lacks the flag, so check and rename in two steps
    } else {
      Libc.check(result, to.toString());
    }
  }

  @Override
  public void updateAll(List<Update> updates, Losses losses) {
    for (Update update : updates) {
      String path = update.entry().path();
      try {
        new LocalAttributes(path, path, losses).apply(update.entry().type(), update.attributes());
      } catch (IOException e) {
        losses.report(path + ": cannot preserve attributes: no longer accessible");
      }
    }
  }

  @Override
  public PendingFile begin(Location location, String tag, boolean resume) throws IOException {
    Path target = Path.of(location.path());
    closing.readLock().lock();
    try {
      requireOpen();
      PartialName name = abandoned.claim(target, PartialName.of(target, tag), resume);
      PartialFile file = new PartialFile(this, target, name, !tag.isEmpty());
      unfinished.add(file);
      return file;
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
    return LocalAccounts.USERS;
  }

  @Override
  public Accounts groups() {
    return LocalAccounts.GROUPS;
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
      String reason =
          cause instanceof FileSystemException known ? known.getReason() : cause.getMessage();
      result = new FileSystemException(path, null, reason == null ? cause.toString() : reason);
    }
    result.initCause(cause);
    return result;
  }
}
