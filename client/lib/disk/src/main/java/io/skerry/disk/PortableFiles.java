package io.skerry.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skerry.disk.DiskException.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.DosFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// The file operations of [DiskBackend#PORTABLE] whose meaning differs between systems. They work
/// on any `java.nio.file` provider. Thread-safe.
public final class PortableFiles {
  /// The prefix of the extended attributes that Java can access.
  private static final String USER_XATTR = "user.";

  /// The pauses before further attempts at a file that is in use, in milliseconds.
  private static final List<Integer> RETRY_MILLIS = List.of(10, 40, 150);

  /// The types of disks on which all files have the same mode. FUSE drivers for exFAT and NTFS have
  /// the last one.
  private static final Set<String> WITHOUT_MODES = Set.of("vfat", "msdos", "exfat", "fuseblk");

  private static final Instant EARLIEST_ON_FAT = Instant.parse("1980-01-02T00:00:00Z");

  private static volatile OptionalInt userId = OptionalInt.empty();

  private PortableFiles() {}

  /// Returns whether the file system of a path reports inodes, owners and modes.
  public static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /// Returns whether a path is on a file system with the conventions of Windows.
  static boolean isWindows(Path path) {
    return path.getFileSystem().getSeparator().equals("\\");
  }

  /// Returns the path of an entry in a directory, or empty if the system would take the name for
  /// something else, such as a device, a stream or a longer path.
  public static Optional<Path> child(Path directory, String name) {
    try {
      return isWindows(directory) && !FileNames.isValidOnWindows(name)
          ? Optional.empty()
          : Optional.of(directory.resolve(name));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /// Returns the paths of all entries in a directory.
  public static List<Path> list(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(entries::add);
    } catch (DirectoryIteratorException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return entries;
  }

  private static int owner(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:uid");
  }

  /// Returns the effective user ID of this process, or [Stat#NO_ID].
  ///
  /// @param path any path of the file system
  static int userId(Path path) throws IOException {
    if (!isUnix(path)) {
      return Stat.NO_ID;
    }
    if (!path.getFileSystem().equals(FileSystems.getDefault())) {
      return owner(path.getFileSystem().getPath(""));
    }
    if (userId.isEmpty()) {
      Path probe = Files.createTempFile("skerry-", null);
      try {
        userId = OptionalInt.of(owner(probe));
      } finally {
        Files.delete(probe);
      }
    }
    return userId.getAsInt();
  }

  /// Returns whether the disk of a directory stores modes, judging by its type.
  public static boolean hasModes(Path directory) {
    try {
      return isUnix(directory) && !WITHOUT_MODES.contains(Files.getFileStore(directory).type());
    } catch (IOException e) {
      return true; // no mount table, as in a chroot
    }
  }

  /// Returns the attributes that give a new entry a mode, less the umask, where there are modes.
  public static FileAttribute<?>[] creationMode(Path path, int mode) {
    return isUnix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions(mode))}
        : new FileAttribute<?>[0];
  }

  private static Set<PosixFilePermission> permissions(int mode) {
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    int bit = 0400;
    for (PosixFilePermission permission : PosixFilePermission.values()) {
      if ((mode & bit) != 0) {
        permissions.add(permission);
      }
      bit >>= 1;
    }
    return permissions;
  }

  /// Sets the mode of a file or directory, where there are modes. Does not follow a link.
  static void setMode(Path path, int mode) throws IOException {
    if ((mode & 07000) != 0 && isUnix(path)) {
      Files.setAttribute(path, "unix:mode", mode & 07777, NOFOLLOW_LINKS);
    } else if (isUnix(path)) {
      Files.setAttribute(path, "posix:permissions", permissions(mode), NOFOLLOW_LINKS);
    }
  }

  /// Sets the times that are present. Does not follow a link.
  static void setTimes(Path path, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    try {
      setExactTimes(path, mtime, atime);
    } catch (FileSystemException e) {
      if (!isWindows(path) || mtime.filter(EARLIEST_ON_FAT::isAfter).isEmpty()) {
        throw e;
      }
      setExactTimes(path, Optional.of(EARLIEST_ON_FAT), Optional.empty());
    }
  }

  private static void setExactTimes(Path path, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    BasicFileAttributeView view =
        Files.getFileAttributeView(path, BasicFileAttributeView.class, NOFOLLOW_LINKS);
    whileInUse(
        path,
        () -> {
          view.setTimes(
              mtime.map(PortableFiles::fileTime).orElse(null),
              atime.map(PortableFiles::fileTime).orElse(null),
              null);
          return path;
        });
  }

  /// On Unix, Java replaces a time before 1970 with zero if it has a fraction.
  private static FileTime fileTime(Instant time) {
    return FileTime.from(
        time.isBefore(Instant.EPOCH) ? time.truncatedTo(ChronoUnit.SECONDS) : time);
  }

  /// Renames an entry atomically, replacing a file at the target.
  static void rename(Path from, Path to) throws IOException {
    whileInUse(
        from,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  /// Renames an entry, or returns false if `to` exists. Outside Windows, that is atomic only for a
  /// private file on a disk with hard links.
  ///
  /// @param isPrivate whether no other process replaces `from`
  static boolean renameIfAbsent(Path from, Path to, boolean isPrivate) throws IOException {
    try {
      if (isPrivate && !isWindows(from) && tryLink(from, to)) {
        Files.delete(from);
      } else if (PortableStatus.find(to, /* follow= */ false, "").exists()) {
        return false; // Java would ignore a move to another name of the same file.
      } else if (isWindows(from)) {
        whileInUse(from, () -> Files.move(from, to));
      } else {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
      }
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  private static boolean tryLink(Path from, Path to) throws FileAlreadyExistsException {
    try {
      // On macOS, a hard link to a symbolic link would name its target.
      if (!Files.isRegularFile(from, NOFOLLOW_LINKS)) {
        return false;
      }
      Files.createLink(to, from);
      return true;
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /// Removes a file, a link or an empty directory, even if Windows marks it as read-only.
  static void delete(Path path) throws IOException {
    try {
      whileInUse(path, () -> Files.deleteIfExists(path));
    } catch (AccessDeniedException e) {
      DosFileAttributeView view =
          Files.getFileAttributeView(path, DosFileAttributeView.class, NOFOLLOW_LINKS);
      if (!isWindows(path) || view == null || !view.readAttributes().isReadOnly()) {
        throw e;
      }
      view.setReadOnly(false);
      Files.deleteIfExists(path);
    }
  }

  /// Repeats an operation for a fifth of a second while Windows may be refusing it because a file
  /// is open elsewhere. Virus scanners and indexers hold new files briefly.
  static <T> T whileInUse(Path path, DiskCall<T> attempt) throws IOException {
    for (int millis : isWindows(path) ? RETRY_MILLIS : List.<Integer>of()) {
      try {
        return attempt.call();
      } catch (FileSystemException e) {
        // A sharing violation has no exception class of its own.
        if (e.getClass() != FileSystemException.class && !(e instanceof AccessDeniedException)) {
          throw e;
        }
        pause(millis);
      }
    }
    return attempt.call();
  }

  private static void pause(int millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /// Creates a symbolic link from which [#readLink] returns exactly `text`.
  ///
  /// @return false if the system cannot store it. Windows counts as unable: links need a privilege
  ///   there, and one to a network path would send the user's credentials to that host.
  static boolean createLink(Path link, String text) throws IOException {
    try {
      // Java drops a trailing slash, but keeps the equivalent "/.".
      boolean slash = text.length() > 1 && text.endsWith("/");
      Path target = link.getFileSystem().getPath(slash ? text + "." : text);
      if (isWindows(link) || !textOf(target).equals(text)) {
        return false;
      }
      Files.createSymbolicLink(link, target);
      return true;
    } catch (InvalidPathException | UnsupportedOperationException e) {
      return false;
    }
  }

  /// Returns the text of a symbolic link; empty if it is not valid in the system's encoding.
  static Optional<String> readLink(Path link) throws IOException {
    Path target = Files.readSymbolicLink(link);
    return isDecodable(target) ? Optional.of(textOf(target)) : Optional.empty();
  }

  private static String textOf(Path target) {
    String text = target.toString().replace(target.getFileSystem().getSeparator(), "/");
    return text.length() > 2 && text.endsWith("/.") ? text.substring(0, text.length() - 1) : text;
  }

  /// Returns whether the text of a path names the same file.
  public static boolean isDecodable(Path path) {
    String text = path.toString();
    try {
      return FileNames.isEncodable(text)
          && (text.indexOf(0xfffd) < 0 || path.getFileSystem().getPath(text).equals(path));
    } catch (InvalidPathException e) {
      return false;
    }
  }

  private static Optional<UserDefinedFileAttributeView> xattrs(Path path) {
    // On Windows, the view shows alternate data streams, such as the marks of downloads.
    return isWindows(path)
        ? Optional.empty()
        : Optional.ofNullable(
            Files.getFileAttributeView(path, UserDefinedFileAttributeView.class, NOFOLLOW_LINKS));
  }

  /// Returns the names of the user extended attributes of a regular file or a directory.
  static List<String> listXattrs(Path path) {
    try {
      Optional<UserDefinedFileAttributeView> view = xattrs(path);
      return view.isEmpty()
          ? List.of()
          : view.get().list().stream().map(name -> USER_XATTR + name).toList();
    } catch (IOException e) {
      return List.of(); // The disk has none.
    }
  }

  /// Returns the value of a user extended attribute, if it exists.
  static Optional<byte[]> getXattr(Path path, String name) throws IOException {
    if (!name.startsWith(USER_XATTR) || !listXattrs(path).contains(name)) {
      return Optional.empty();
    }
    ByteBuffer value = ByteBuffer.allocate(Descriptor.MAX_XATTR_BYTES);
    xattrs(path).orElseThrow().read(name.substring(USER_XATTR.length()), value);
    return Optional.of(Arrays.copyOf(value.array(), value.position()));
  }

  /// Sets a user extended attribute of a regular file or a directory.
  static void setXattr(Path path, String name, byte[] value) throws IOException {
    xattrs(path)
        .filter(_ -> name.startsWith(USER_XATTR))
        .orElseThrow(
            () -> new DiskException(path.toString(), Kind.UNSUPPORTED, "not supported here"))
        .write(name.substring(USER_XATTR.length()), ByteBuffer.wrap(value));
  }

  /// Removes a user extended attribute if it exists.
  static void removeXattr(Path path, String name) throws IOException {
    if (name.startsWith(USER_XATTR) && listXattrs(path).contains(name)) {
      xattrs(path).orElseThrow().delete(name.substring(USER_XATTR.length()));
    }
  }

  /// Returns the spelling in which a disk has stored an entry, if the system reveals it.
  static Optional<String> storedName(Path path) {
    try {
      return Files.isSymbolicLink(path)
          ? Optional.empty()
          : Optional.ofNullable(path.toRealPath().getFileName()).map(Path::toString);
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
