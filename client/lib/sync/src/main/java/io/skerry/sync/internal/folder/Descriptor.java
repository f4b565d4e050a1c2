package io.skerry.sync.internal.folder;

import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.disk.FileNames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// An open file or directory: all that a folder needs from a [DiskBackend]. Methods that take a
/// name act on an entry of this directory and never follow a symbolic link. Failures of the disk
/// are [DiskException]s. Thread-safe, except for [#children] and [#close].
///
/// The default methods are those that a backend can do without.
interface Descriptor extends AutoCloseable, FileNames.Directory {
  /// The largest useful size of one read or write.
  int BUFFER_BYTES = 128 << 10;

  /// A directory entry. Unless it is `valid`, `name` is an escaped form.
  record Child(String name, boolean valid, boolean maybeDirectory) {}

  /// Opens a directory by path, following links.
  static Descriptor openRoot(Path root, DiskBackend backend) throws IOException {
    return openRoot(root, backend, "");
  }

  /// @param label the [#path] of the result
  static Descriptor openRoot(Path root, DiskBackend backend, String label) throws IOException {
    return backend == DiskBackend.LINUX
        ? LinuxDescriptor.openRoot(root, label)
        : PortableDescriptor.openRoot(root, label);
  }

  /// Returns the path below the root, for messages.
  String path();

  default String pathOf(String name) {
    return name.isEmpty() || name.equals(".") ? path() : TreePath.child(path(), name);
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

  Descriptor openOrCreateDirectory(String name) throws IOException;

  default Stat status() throws IOException {
    return status("");
  }

  /// Returns [Stat#ABSENT] if there is no such entry.
  Stat status(String name) throws IOException;

  @Override
  default boolean finds(String name) throws IOException {
    return status(name).exists();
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

  @Override
  default List<String> names() throws IOException {
    try (Descriptor own = openDirectory(".")) {
      return own.children().stream().filter(Child::valid).map(Child::name).toList();
    }
  }

  byte[] readLink(String name) throws IOException;

  void makeLink(String name, String target) throws IOException;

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

  /// Returns the content digest of this file.
  default Digest digest() throws IOException {
    Chunker chunker = new Chunker();
    long size = size();
    for (long at = 0; at < size; at += BUFFER_BYTES) {
      if (at > 0 && Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      chunker.write(read(at, (int) Math.min(BUFFER_BYTES, size - at)));
    }
    return chunker.finish().fingerprint();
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

  /// Sets the mode, unless the file system has no modes or the file belongs to another user.
  void setMode(int mode) throws IOException;

  /// Sets the mtime in nanoseconds, under the conditions of [#setMode].
  void setMtime(long mtime) throws IOException;

  /// Sets the owners, or returns false. An ID of -1 leaves one unchanged.
  boolean setOwners(int uid, int gid);

  /// Restricts this directory to its owner, and stops it from passing on a group or an ACL.
  void makePrivate() throws IOException;

  /// Returns the names of the extended attributes that the backend can read.
  List<String> xattrNames();

  /// Returns the value of an extended attribute, if it exists and is readable.
  Optional<byte[]> xattr(String name);

  /// Sets an extended attribute, or returns false.
  boolean setXattr(String name, byte[] value);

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
