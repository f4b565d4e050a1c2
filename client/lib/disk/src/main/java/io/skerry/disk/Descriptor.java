package io.skerry.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// An open file or directory of a [DiskBackend]. Methods that take a name act on an entry of this
/// directory and never follow a symbolic link. For a status or an attribute, the empty name means
/// this file. Failures of the disk are [DiskException]s. Thread-safe, except for [#children] and
/// [#close].
///
/// The default methods are those that a backend can do without.
public interface Descriptor extends AutoCloseable {
  /// The largest useful size of one read or write.
  int BUFFER_BYTES = 128 << 10;

  /// The largest value of an extended attribute, and the largest list of their names.
  int MAX_XATTR_BYTES = 64 << 10;

  /// A directory entry. Unless it is `valid`, `name` is an escaped form.
  record Child(String name, boolean valid, boolean maybeDirectory) {}

  /// Returns a path for `java.nio.file` that leads to this file until it is closed. On Linux, it
  /// leads through the descriptor, and so has the same protection.
  Path location();

  /// Returns the path below the root, for messages.
  String path();

  default String pathOf(String name) {
    if (name.isEmpty() || name.equals(".")) {
      return path();
    }
    return path().isEmpty() ? name : path() + "/" + name;
  }

  /// Opens a file or a directory for reading.
  Descriptor open(String name) throws IOException;

  Descriptor openDirectory(String name) throws IOException;

  /// Opens a directory at any depth below this one in one call, following no link in any component.
  /// Returns empty on any failure.
  Optional<Descriptor> tryOpenBeneath(String directory) throws IOException;

  /// Creates a private file.
  Descriptor create(String name) throws IOException;

  Descriptor openOrCreate(String name) throws IOException;

  /// Opens a directory, after creating a private one if the name is free.
  default Descriptor openOrCreateDirectory(String name) throws IOException {
    try {
      return openDirectory(name);
    } catch (DiskException e) {
      if (!e.is(DiskException.Kind.NOT_FOUND)) {
        throw e;
      }
    }
    try {
      makeDirectory(name, 0700);
    } catch (DiskException e) {
      if (!e.is(DiskException.Kind.EXISTS)) {
        throw e;
      }
    }
    return openDirectory(name);
  }

  default Stat status() throws IOException {
    return status("");
  }

  /// Returns [Stat#ABSENT] if there is no such entry.
  Stat status(String name) throws IOException;

  /// Returns whether a lookup of a name finds an entry, in any spelling.
  default boolean finds(String name) throws IOException {
    return status(name).exists();
  }

  /// Returns the spelling of the entry that a lookup finds, if it is known without a listing.
  default Optional<String> storedName(String name) {
    return Optional.empty();
  }

  List<Child> children() throws IOException;

  /// Returns a listing of this directory with [composed][FileNames#compose] names.
  default List<Child> withComposedNames(List<Child> listed) throws IOException {
    List<String> names = FileNames.compose(this, listed.stream().map(Child::name).toList());
    List<Child> children = new ArrayList<>();
    for (Child child : listed) {
      children.add(new Child(names.get(children.size()), child.valid(), child.maybeDirectory()));
    }
    return children;
  }

  /// Returns the names that can be decoded.
  default List<String> names() throws IOException {
    try (Descriptor own = openDirectory(".")) {
      return own.children().stream().filter(Child::valid).map(Child::name).toList();
    }
  }

  byte[] readLink(String name) throws IOException;

  void makeLink(String name, String target) throws IOException;

  /// Gives an existing file another name.
  void makeHardLink(String name, Path existing) throws IOException;

  /// Creates a FIFO, socket or device.
  ///
  /// @param mode the type and permission bits
  /// @param device as in [Stat#special]
  default void makeSpecial(String name, int mode, long device) throws IOException {
    throw new DiskException(
        pathOf(name),
        DiskException.Kind.UNSUPPORTED,
        "creating a FIFO, socket or device requires Linux");
  }

  void makeDirectory(String name, int mode) throws IOException;

  void removeDirectory(String name) throws IOException;

  /// Removes a file or link if it exists.
  void remove(String name) throws IOException;

  /// Renames an entry, replacing `to`.
  void rename(String name, Descriptor target, String to) throws IOException;

  /// Swaps two entries atomically, or returns false if the file system cannot.
  default boolean exchange(String name, Descriptor target, String to) throws IOException {
    return false;
  }

  /// Renames an entry, or returns false if `to` exists.
  ///
  /// @param isPrivate whether no other process replaces `name`, so that linking and unlinking is a
  ///   safe substitute for `RENAME_NOREPLACE`
  boolean renameIfAbsent(String name, Descriptor target, String to, boolean isPrivate)
      throws IOException;

  /// Reads `length` bytes, or fewer at the end of the file.
  default byte[] read(long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    int count = read(position, bytes, 0, length);
    return count == length ? bytes : Arrays.copyOf(bytes, count);
  }

  /// Like [#read(long, int)], into an array. Returns the number of bytes read.
  int read(long position, byte[] target, int index, int length) throws IOException;

  /// Returns the size of this file in bytes.
  default long size() throws IOException {
    return status().size();
  }

  default byte[] readAll() throws IOException {
    return read(0, Math.toIntExact(size()));
  }

  /// Returns the first offset from `position` on that is not in a hole, or `Long.MAX_VALUE`.
  default long nextData(long position) {
    return position;
  }

  /// Returns the first offset from `position` on that is in a hole. It may be beyond the end.
  default long nextHole(long position) {
    return Long.MAX_VALUE;
  }

  /// Copies a byte range in the kernel to beyond the end of `target`, and starts its write-back.
  /// Holes remain holes, and a final one does not extend `target`.
  ///
  /// @return false if that is unsupported or has failed; a part may have been copied
  default boolean copyTo(Descriptor target, long from, long to, long length) {
    return false;
  }

  void write(long position, byte[] bytes) throws IOException;

  /// Shortens this file, or extends it with zeros.
  void truncate(long size) throws IOException;

  void setMode(String name, int mode) throws IOException;

  /// Sets the mode, unless the file system has no modes or the file belongs to another user.
  void setMode(int mode) throws IOException;

  /// Sets the times that are present.
  void setTimes(String name, Optional<Instant> mtime, Optional<Instant> atime) throws IOException;

  /// Sets the mtime in nanoseconds, under the conditions of [#setMode(int)].
  void setMtime(long mtime) throws IOException;

  /// Sets the owners. An ID of -1 leaves one unchanged.
  void setOwners(String name, int uid, int gid) throws IOException;

  /// Sets the owners of this file, or returns false.
  default boolean setOwners(int uid, int gid) {
    try {
      setOwners("", uid, gid);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// Restricts this directory to its owner, and stops it from passing on a group or an ACL.
  void makePrivate() throws IOException;

  /// Returns the keys of the extended attributes that the backend can read. They need not be UTF-8.
  List<byte[]> xattrKeys(String name) throws IOException;

  /// Returns the value of an extended attribute, if it exists.
  Optional<byte[]> xattr(String name, byte[] key) throws IOException;

  void setXattr(String name, byte[] key, byte[] value) throws IOException;

  /// Removes an extended attribute if it exists.
  void removeXattr(String name, byte[] key) throws IOException;

  /// Returns the effective user ID of this process.
  int userId() throws IOException;

  /// Locks this file against other descriptors of any process until it is closed.
  ///
  /// @return false if another one has the lock
  boolean tryLock() throws IOException;

  /// Returns whether any process is known to have a file open for writing.
  default boolean hasWriter(String name) throws IOException {
    return false;
  }

  /// Returns whether no process is able to write to a file without opening it again. Both this and
  /// [#hasWriter] are false where the system cannot tell.
  default boolean hasNoWriter(String name) throws IOException {
    return false;
  }

  /// Lets writes that have begun end, and makes the next one change the stamp of this file.
  default void settleWrites() {}

  /// Returns whether the content of this file cannot have changed without its stamp.
  default boolean hasConclusiveStamp() throws IOException {
    return false;
  }

  void sync() throws IOException;

  /// Returns an empty set for descriptors of this file system.
  FlushSet newFlushSet();

  /// Makes the space of removed files available. Some file systems do that only when they commit.
  default void reclaimSpace() throws IOException {}

  /// Starts to observe the tree of this root. Returns empty if the system does not report changes
  /// promptly.
  Optional<EventQueue> newEventQueue() throws IOException;

  @Override
  void close();
}
