package io.skerry.client;

import io.skerry.client.admin.DirectoryQuotas;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// The files of a cluster. Paths are absolute, "/namespace/a/b"; "/" holds the namespaces and
/// cannot be changed here. Symbolic links inside a path are followed by the service; one in the
/// last name is followed by the calls about content and permission bits, and where the caller says
/// so. Every change is made exactly once, or the call fails with OUTCOME_UNKNOWN.
public interface FileSystem {
  /// The same files as somebody of this machine may use them. The service refuses each call unless
  /// an administrator has allowed the client's user to act for that one.
  FileSystem actingFor(PosixUser user);

  /// The attributes of a file, directory or link; a link is not followed.
  default FileStatus stat(String path) throws SkerryException {
    return stat(path, LinkPolicy.KEEP);
  }

  FileStatus stat(String path, LinkPolicy links) throws SkerryException;

  /// The same if the caller may do something with it; a link is not followed.
  ///
  /// @param rights read 4, write 2, execute 1
  FileStatus access(String path, int rights) throws SkerryException;

  /// Extended attributes and access control lists.
  FileAttributes attributes();

  /// Follows the changes below a directory, or of one file, from now on. The caller closes it.
  ChangeFeed watch(String path) throws SkerryException;

  /// The same from an earlier place on: {@link ChangeFeed#place}, {@link ChangeEvent#place}.
  ///
  /// @throws SkerryException PLACE_LOST if what follows it is no longer kept
  ChangeFeed watch(String path, String place) throws SkerryException;

  /// Advisory locks by path and owner.
  FileLocks locks();

  default boolean exists(String path) throws SkerryException {
    try {
      FileStatus found = stat(path);
      return found.path().startsWith("/");
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NOT_A_DIRECTORY) {
        return false;
      }
      throw e;
    }
  }

  /// The entries of a directory in byte order of their names. The first page is fetched at once, so
  /// that a directory that cannot be listed fails here.
  DirectoryListing list(String path) throws SkerryException;

  /// The same for who goes on into each directory as it comes: those are listed ahead, several at a
  /// time and within a bound of memory. Nothing has to be closed.
  ///
  /// @param levels that are fetched unasked; 1: this directory's entries alone
  /// @param located whether entries say where their contents are
  Iterator<TreeEntry> walk(String path, int levels, boolean located) throws SkerryException;

  /// The entries of a directory that the caller may read but perhaps not search: their names,
  /// numbers and kinds. All other attributes are empty.
  DirectoryListing listNames(String path) throws SkerryException;

  /// Makes one directory in an existing one.
  FileStatus makeDirectory(String path, int mode) throws SkerryException;

  /// Makes one directory as a process with this umask does: the bits go, unless the parent has a
  /// default ACL.
  FileStatus makeDirectory(String path, int mode, int umask) throws SkerryException;

  /// Makes a directory and all that lead to it; directories that are there are left as they are.
  default void makeDirectories(String path, int mode) throws SkerryException {
    makeDirectories(path, mode, 0);
  }

  /// Makes a directory and all that lead to it as a process with this umask does.
  void makeDirectories(String path, int mode, int umask) throws SkerryException;

  /// Opens a file for writing from its beginning. A new file is visible at once, and empty until
  /// the writer commits, unless the options let it appear with that; the content of an existing one
  /// that is overwritten stays until then and is replaced all at once.
  FileWriter create(String path, CreateOptions options) throws SkerryException;

  /// Makes many new files side by side, in directories that are there, and returns when each is
  /// durable or has failed: their outcomes in the same order. Interrupted, it begins no more.
  List<CreateOutcome> createAll(List<SmallFile> files);

  /// Opens a file for reading and writing at any position.
  ///
  /// @param options any but those that let a file appear at its commit
  FileEditor edit(String path, CreateOptions options) throws SkerryException;

  /// Opens the file as it is now.
  FileReader open(String path) throws SkerryException;

  /// Opens the file as it is now; it stays usable from this moment on even if its last name goes,
  /// which others do in the first seconds after {@link #open} before the service knows of it.
  default FileReader openHeld(String path) throws SkerryException {
    return openHeld(path, 0, 0);
  }

  /// The same for who reads these bytes first: a commit that follows at once does not take them
  /// away, if they lie in at most 1,024 pieces that are not tiny.
  FileReader openHeld(String path, long position, int length) throws SkerryException;

  /// Gives a file or directory another name, within its namespace.
  ///
  /// @param replace whether an existing target, if it is of the same kind, gives way
  void rename(String source, String target, boolean replace) throws SkerryException;

  /// Lets two names change what they stand for, in one step.
  void exchange(String one, String other) throws SkerryException;

  /// Removes a name that is not a directory's.
  void delete(String path) throws SkerryException;

  /// Removes an empty directory.
  void removeDirectory(String path) throws SkerryException;

  /// Removes a file or a directory with everything below it, in one step. Removes nothing if a
  /// directory of somebody else's is below that the caller could not empty (PERMISSION_DENIED).
  void deleteTree(String path) throws SkerryException;

  /// The same without a way back, whatever the namespace keeps in its trash.
  void deleteTreeForGood(String path) throws SkerryException;

  /// What was removed and can be brought back.
  Trash trash();

  /// Gives a file one more name in its namespace. A symbolic link is linked itself.
  FileStatus createLink(String link, String existing) throws SkerryException;

  /// Makes a fifo, socket or device for a mounted file system to open.
  ///
  /// @param device of a device, major << 32 | minor
  default FileStatus createSpecial(String path, FileType type, int mode, long device)
      throws SkerryException {
    return createSpecial(path, type, mode, 0, device);
  }

  /// Makes it as a process with this umask does: the bits go, unless the directory has a default
  /// ACL.
  FileStatus createSpecial(String path, FileType type, int mode, int umask, long device)
      throws SkerryException;

  /// @param target a path from the link's directory, or one of the cluster, "/namespace/a/b";
  ///   nothing needs to be there
  FileStatus createSymbolicLink(String link, String target) throws SkerryException;

  /// @param mode permission bits, 07777
  FileStatus setMode(String path, int mode) throws SkerryException;

  /// Changes owner, group or both; names or numbers.
  FileStatus setOwner(String path, Optional<String> owner, Optional<String> group, LinkPolicy links)
      throws SkerryException;

  default FileStatus setOwner(String path, Optional<String> owner, Optional<String> group)
      throws SkerryException {
    return setOwner(path, owner, group, LinkPolicy.KEEP);
  }

  /// Sets access time, modification time or both. Reading never changes an access time.
  FileStatus setTimes(
      String path, Optional<Instant> atime, Optional<Instant> mtime, LinkPolicy links)
      throws SkerryException;

  default FileStatus setTimes(String path, Optional<Instant> atime, Optional<Instant> mtime)
      throws SkerryException {
    return setTimes(path, atime, mtime, LinkPolicy.KEEP);
  }

  /// Sets both times to the cluster's present time.
  FileStatus touch(String path) throws SkerryException;

  /// Cuts a file or extends it by zeros.
  FileStatus truncate(String path, long size) throws SkerryException;

  /// Extends a file by zeros if it is shorter.
  FileStatus extend(String path, long size) throws SkerryException;

  /// Makes a stretch of a file read as zeros and gives its space back; the size stays.
  FileStatus punchHole(String path, long offset, long length) throws SkerryException;

  /// Makes a file with the content of another in the same namespace without moving a byte: they
  /// share it until either is changed.
  FileStatus cloneFile(String source, String target, int mode) throws SkerryException;

  /// Makes a directory with everything that another in the same namespace has, all at once, without
  /// moving a byte: files share their content until either is changed. It belongs to the caller.
  ///
  /// @param keepTimes whether modification times are those of the originals
  /// @throws SkerryException FILE_TOO_LARGE if that would be more than 2,000 files, directories and
  ///   extents: clone what is in it one by one
  TreeClone cloneTree(String source, String target, boolean keepTimes) throws SkerryException;

  /// Puts a stretch of a file's content in the place of what another file of the namespace has
  /// there, or the same file elsewhere, without moving a byte: they share it until either is
  /// changed.
  ///
  /// @param offset of the stretch in the source, where all of it must be
  FileStatus cloneRange(String source, long offset, long length, String target, long targetOffset)
      throws SkerryException;

  /// Moves the content of files to the end of another, in order, without moving a byte; the files
  /// are removed. All or nothing.
  FileStatus concatenate(String path, List<String> sources) throws SkerryException;

  /// What a file or a directory with all below it holds, summed up by the service. No link in the
  /// tree is followed. While others change it, the sum is of several moments.
  TreeUsage usage(String path, LinkPolicy links) throws SkerryException;

  /// Room in a namespace, given by name, or below a path in it, where directories have quotas.
  SpaceStatus space(String namespace) throws SkerryException;

  /// What directories may hold.
  DirectoryQuotas quotas();

  /// Returns an interface for front ends, from the package `io.skerry.client.spi`.
  ///
  /// @throws IllegalArgumentException if the type is not supported
  <T> T extension(Class<T> type);
}
