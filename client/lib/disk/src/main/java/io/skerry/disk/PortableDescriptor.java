package io.skerry.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.skerry.disk.DiskException.Kind;
import io.skerry.proto.files.PrivateFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A descriptor of the portable backend: a path without links, and a channel if it is a file.
///
/// Java cannot address an entry relative to an open directory, or read the status of an open file.
/// [#status] therefore describes what is now at the path, so a file that has been replaced counts
/// as changed.
final class PortableDescriptor implements Descriptor {
  /// With less free space, any failed write is attributed to a full disk.
  private static final long MIN_FREE_BYTES = 1 << 20;

  private static final String NO_SUCH_FILE = "No such file or directory";

  /// The files that this process has locked. On Unix, closing any channel of such a file would
  /// release the lock.
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private final Path location;
  private final String path;
  private final boolean isDirectory;
  private @Nullable FileChannel channel;
  private boolean locked;

  private PortableDescriptor(Path location, String path, boolean isDirectory) {
    this.location = location;
    this.path = path;
    this.isDirectory = isDirectory;
  }

  static PortableDescriptor openRoot(Path root, String label) throws IOException {
    PortableDescriptor given = new PortableDescriptor(root, root.toString(), true);
    Path real = given.call("", root::toRealPath);
    if (!Files.isDirectory(real)) {
      throw new DiskException(root.toString(), Kind.WRONG_TYPE, "Not a directory");
    }
    return new PortableDescriptor(real, label, true);
  }

  static PortableDescriptor locate(Path directory) {
    return new PortableDescriptor(directory, directory.toString(), true);
  }

  @Override
  public Path location() {
    return location;
  }

  /// Returns a descriptor of the same path that need not be closed.
  PortableDescriptor withoutChannel() {
    return new PortableDescriptor(location, path, isDirectory);
  }

  @Override
  public String path() {
    return path;
  }

  /// Runs an operation on an entry. An interrupt would close the channel, so a pending one is
  /// deferred, and the thread can still clean up.
  private <T> T call(String name, DiskCall<T> operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      return operation.call();
    } catch (DiskException | InterruptedIOException e) {
      throw e;
    } catch (ClosedChannelException e) {
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (IOException e) {
      throw (IOException) translate(name, e).initCause(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void run(String name, DiskCall.Action action) throws IOException {
    var _ = call(name, DiskCall.of(action));
  }

  private DiskException translate(String name, IOException cause) {
    String at = pathOf(name);
    if (cause instanceof NoSuchFileException) {
      return new DiskException(at, Kind.NOT_FOUND, NO_SUCH_FILE);
    } else if (cause instanceof NotDirectoryException) {
      return new DiskException(at, Kind.WRONG_TYPE, "Not a directory");
    } else if (cause instanceof FileAlreadyExistsException) {
      return new DiskException(at, Kind.EXISTS, "File exists");
    } else if (cause instanceof DirectoryNotEmptyException) {
      return new DiskException(at, Kind.NOT_EMPTY, "Directory not empty");
    } else if (cause instanceof AccessDeniedException) {
      return new DiskException(at, Kind.DENIED, "Permission denied");
    } else if (cause instanceof AtomicMoveNotSupportedException) {
      return new DiskException(at, Kind.OTHER_DISK, "Invalid cross-device link");
    }
    String reason = cause instanceof FileSystemException e ? e.getReason() : cause.getMessage();
    return new DiskException(
        at, diagnose(name), Objects.requireNonNullElse(reason, cause.toString()).strip());
  }

  /// Infers the cause of an error that Java reports only as a localized text.
  private Kind diagnose(String name) {
    try {
      if (isDirectory && !Files.isDirectory(location, NOFOLLOW_LINKS)) {
        return Kind.WRONG_TYPE;
      } else if (Files.getFileStore(location).getUsableSpace() < MIN_FREE_BYTES) {
        return Kind.DISK_FULL;
      }
    } catch (IOException e) {
      return Kind.OTHER;
    }
    // FAT has the rules of Windows on every system.
    return name.equals(".") || FileNames.isValidOnWindows(name) ? Kind.OTHER : Kind.UNSUPPORTED;
  }

  /// Returns empty for a path that this system cannot have.
  private Optional<Path> tryResolve(String relative) {
    Optional<Path> result = Optional.of(location);
    if (!relative.isEmpty() && !relative.equals(".")) {
      for (String name : relative.split("/", -1)) {
        result = result.flatMap(directory -> PortableFiles.child(directory, name));
      }
    }
    return result;
  }

  private Path resolve(String name) throws DiskException {
    return tryResolve(name)
        .orElseThrow(() -> new DiskException(pathOf(name), Kind.NOT_FOUND, FileNames.UNSTORABLE));
  }

  private Stat require(String name) throws IOException {
    Stat status = status(name);
    if (!status.exists()) {
      throw new DiskException(pathOf(name), Kind.NOT_FOUND, NO_SUCH_FILE);
    }
    return status;
  }

  @Override
  public Descriptor open(String name) throws IOException {
    Stat status = require(name);
    if (!status.isDirectory() && !status.isFile()) { // Opening a FIFO would block.
      throw new DiskException(pathOf(name), Kind.WRONG_TYPE, "Not a regular file");
    }
    return status.isFile()
        ? openFile(name, READ)
        : new PortableDescriptor(resolve(name), pathOf(name), true);
  }

  private Descriptor openFile(String name, OpenOption... options) throws IOException {
    PortableDescriptor file = new PortableDescriptor(resolve(name), pathOf(name), false);
    if (!LOCKED.contains(file.location)) {
      file.channel = call(name, () -> file.openChannel(options));
    }
    return file;
  }

  private FileChannel openChannel(OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.add(NOFOLLOW_LINKS);
    return PortableFiles.whileInUse(
        location,
        () -> FileChannel.open(location, all, PortableFiles.creationMode(location, 0600)));
  }

  private FileChannel channel() throws DiskException {
    if (channel == null) {
      throw new DiskException(path, Kind.WRONG_TYPE, "Not a regular file");
    }
    return channel;
  }

  @Override
  public Descriptor openDirectory(String name) throws IOException {
    if (!require(name).isDirectory()) {
      throw new DiskException(pathOf(name), Kind.WRONG_TYPE, "Not a directory");
    }
    return new PortableDescriptor(resolve(name), pathOf(name), true);
  }

  @Override
  public Optional<Descriptor> tryOpenBeneath(String directory) {
    try {
      Path child = resolve(directory);
      // Paths on Windows are equal in any case, but their texts are not.
      return child.toRealPath().toString().equals(child.toString())
          ? Optional.of(new PortableDescriptor(child, pathOf(directory), true))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public Descriptor create(String name) throws IOException {
    return openFile(name, READ, WRITE, CREATE_NEW);
  }

  @Override
  public Descriptor openOrCreate(String name) throws IOException {
    return openFile(name, READ, WRITE, CREATE);
  }

  @Override
  public Stat status(String name) throws IOException {
    Optional<Path> file = tryResolve(name);
    return file.isEmpty()
        ? Stat.ABSENT
        : call(name, () -> PortableStatus.find(file.get(), /* follow= */ false, pathOf(name)));
  }

  boolean hasChangedWithin(Duration period) throws IOException {
    Stat status = status();
    return Stream.of(status.ctime(), status.mtime(), status.btime())
        .anyMatch(Instant.now().minus(period)::isBefore);
  }

  @Override
  public List<String> names() throws IOException {
    return children().stream().filter(Child::valid).map(Child::name).toList();
  }

  @Override
  public Optional<String> storedName(String name) {
    return tryResolve(name).flatMap(PortableFiles::storedName);
  }

  @Override
  public List<Child> children() throws IOException {
    List<Child> children = new ArrayList<>();
    for (Path entry : call("", () -> PortableFiles.list(location))) {
      Path name = Objects.requireNonNull(entry.getFileName());
      boolean valid = PortableFiles.isDecodable(name) && tryResolve(name.toString()).isPresent();
      children.add(
          new Child(valid ? name.toString() : escape(entry), valid, /* maybeDirectory= */ true));
    }
    return withComposedNames(children);
  }

  private static String escape(Path entry) {
    if (PortableFiles.isWindows(entry)) {
      return new String(String.valueOf(entry.getFileName()).getBytes(UTF_8), UTF_8);
    }
    // Only the URI exposes the bytes of a name.
    String escaped = entry.toUri().getRawPath().replaceFirst("/$", "").replace("+", "%2B");
    return FileNames.escape(
        URLDecoder.decode(escaped.substring(escaped.lastIndexOf('/') + 1), ISO_8859_1)
            .getBytes(ISO_8859_1));
  }

  @Override
  public byte[] readLink(String name) throws IOException {
    return call(name, () -> PortableFiles.readLink(resolve(name)))
        .map(text -> text.getBytes(UTF_8))
        .orElse(new byte[] {(byte) 0xff}); // not UTF-8
  }

  @Override
  public void makeLink(String name, String target) throws IOException {
    if (!call(name, () -> PortableFiles.createLink(resolve(name), target))) {
      throw new DiskException(
          pathOf(name), Kind.UNSUPPORTED, "this system cannot store the symbolic link");
    }
  }

  @Override
  public void makeHardLink(String name, Path existing) throws IOException {
    if (!Files.isRegularFile(existing, NOFOLLOW_LINKS)) {
      throw new DiskException(
          pathOf(name), Kind.UNSUPPORTED, "only regular files can have hard links here");
    }
    run(name, () -> Files.createLink(resolve(name), existing));
  }

  @Override
  public void makeDirectory(String name, int mode) throws IOException {
    run(
        name,
        () -> Files.createDirectory(resolve(name), PortableFiles.creationMode(location, mode)));
  }

  @Override
  public void removeDirectory(String name) throws IOException {
    openDirectory(name).close(); // Java would also remove a file.
    run(name, () -> PortableFiles.delete(resolve(name)));
  }

  @Override
  public void remove(String name) throws IOException {
    if (status(name).isDirectory()) {
      throw new DiskException(pathOf(name), Kind.OTHER, "Is a directory");
    }
    run(name, () -> PortableFiles.delete(resolve(name)));
  }

  @Override
  public void rename(String name, Descriptor target, String to) throws IOException {
    PortableDescriptor other = (PortableDescriptor) target;
    other.run(to, () -> PortableFiles.rename(resolve(name), other.resolve(to)));
  }

  @Override
  public boolean renameIfAbsent(String name, Descriptor target, String to, boolean isPrivate)
      throws IOException {
    PortableDescriptor other = (PortableDescriptor) target;
    return other.call(
        to, () -> PortableFiles.renameIfAbsent(resolve(name), other.resolve(to), isPrivate));
  }

  @Override
  public int read(long position, byte[] target, int index, int length) throws IOException {
    return call(
        "",
        () -> {
          int done = 0;
          while (done < length) {
            // Java copies through a direct buffer of the same size, which each thread keeps.
            int wanted = Math.min(length - done, BUFFER_BYTES);
            int count =
                channel().read(ByteBuffer.wrap(target, index + done, wanted), position + done);
            if (count < 0) {
              break;
            }
            done += count;
          }
          return done;
        });
  }

  @Override
  public long size() throws IOException {
    return call("", () -> channel().size());
  }

  @Override
  public void write(long position, byte[] bytes) throws IOException {
    run(
        "",
        () -> {
          for (int done = 0; done < bytes.length; ) {
            int count = Math.min(bytes.length - done, BUFFER_BYTES);
            done += channel().write(ByteBuffer.wrap(bytes, done, count), position + done);
          }
        });
  }

  @Override
  public void truncate(long size) throws IOException {
    if (size > size()) {
      write(size - 1, new byte[1]);
    } else {
      run("", () -> channel().truncate(size));
    }
  }

  @Override
  public void setMode(String name, int mode) throws IOException {
    run(name, () -> PortableFiles.setMode(resolve(name), mode));
  }

  @Override
  public void setMode(int mode) throws IOException {
    setIfSupported(() -> setMode("", mode));
  }

  @Override
  public void setTimes(String name, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    run(name, () -> PortableFiles.setTimes(resolve(name), mtime, atime));
  }

  @Override
  public void setMtime(long mtime) throws IOException {
    setIfSupported(
        () -> setTimes("", Optional.of(Instant.ofEpochSecond(0, mtime)), Optional.empty()));
  }

  private void setIfSupported(DiskCall.Action change) throws IOException {
    try {
      run("", change);
    } catch (DiskException e) {
      // On Unix, EPERM and ENOTSUP have no exception classes. Callers observe the result.
      if (!e.is(Kind.OTHER) || !PortableFiles.isUnix(location)) {
        throw e;
      }
    }
  }

  @Override
  public void setOwners(String name, int uid, int gid) throws IOException {
    Stat now = status(name);
    try {
      if (uid != -1 && uid != now.uid()) {
        run(name, () -> Files.setAttribute(resolve(name), "unix:uid", uid, NOFOLLOW_LINKS));
      }
      if (gid != -1 && gid != now.gid()) {
        run(name, () -> Files.setAttribute(resolve(name), "unix:gid", gid, NOFOLLOW_LINKS));
      }
    } catch (IllegalArgumentException | UnsupportedOperationException e) {
      throw new DiskException(pathOf(name), Kind.UNSUPPORTED, "requires Linux");
    }
  }

  @Override
  public void makePrivate() throws IOException {
    setIfSupported(() -> PrivateFiles.restrict(location));
  }

  @Override
  public List<byte[]> xattrKeys(String name) throws IOException {
    Stat status = status(name);
    return status.isFile() || status.isDirectory() // Java opens the file.
        ? PortableFiles.listXattrs(resolve(name)).stream().map(key -> key.getBytes(UTF_8)).toList()
        : List.of();
  }

  @Override
  public Optional<byte[]> xattr(String name, byte[] key) throws IOException {
    return call(name, () -> PortableFiles.getXattr(resolve(name), new String(key, UTF_8)));
  }

  @Override
  public void setXattr(String name, byte[] key, byte[] value) throws IOException {
    run(name, () -> PortableFiles.setXattr(resolve(name), new String(key, UTF_8), value));
  }

  @Override
  public void removeXattr(String name, byte[] key) throws IOException {
    run(name, () -> PortableFiles.removeXattr(resolve(name), new String(key, UTF_8)));
  }

  @Override
  public int userId() throws IOException {
    return PortableFiles.userId(location);
  }

  @Override
  public boolean tryLock() throws IOException {
    try {
      locked =
          channel != null && call("", () -> channel().tryLock() != null) && LOCKED.add(location);
      return locked;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  @Override
  public void sync() throws IOException {
    boolean windows = PortableFiles.isWindows(location);
    if (isDirectory && windows) {
      return; // Windows cannot flush a directory. NTFS journals its changes in order.
    }
    try {
      run("", () -> force(windows ? WRITE : READ));
    } catch (DiskException e) {
      // Some disks refuse to flush a directory, and Windows a file that is read-only or in use.
      boolean own = !isDirectory && isSyncsOwn();
      boolean refused = isDirectory || windows || e.is(Kind.DENIED);
      if (own || !(refused || e.isMissing())) {
        throw e;
      }
    }
  }

  /// Returns whether this is in the marker directory or, having an absolute path, in the state.
  private boolean isSyncsOwn() {
    return (path + "/").startsWith(FileNames.SYNC_MARKER + "/")
        || location.getFileSystem().getPath(path).isAbsolute();
  }

  private void force(OpenOption access) throws IOException {
    if (channel != null) {
      channel.force(true);
    } else if (isDirectory ? Files.isDirectory(location) : status().isFile()) {
      try (FileChannel opened = FileChannel.open(location, access, NOFOLLOW_LINKS)) {
        opened.force(true);
      }
    }
  }

  @Override
  public FlushSet newFlushSet() {
    return new PortableFlushSet();
  }

  @Override
  public Optional<EventQueue> newEventQueue() throws IOException {
    return WatchServiceQueue.open(location);
  }

  @Override
  public synchronized void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      // Data that matters has been flushed.
    } finally {
      if (locked) {
        locked = false;
        LOCKED.remove(location);
      }
    }
  }
}
