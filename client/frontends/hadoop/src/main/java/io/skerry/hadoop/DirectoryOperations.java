package io.skerry.hadoop;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.security.AccessControlException;

/// Lists, creates and deletes directory entries with Hadoop semantics. All paths are cluster paths.
final class DirectoryOperations {
  private static final int SET_GROUP_ID = 02000;

  private final FileSystem files;
  private final ClusterPaths paths;

  DirectoryOperations(FileSystem files, ClusterPaths paths) {
    this.files = files;
    this.paths = paths;
  }

  /// Lists a directory lazily. For a file, returns the file itself.
  Iterator<FileStatus> list(String path) throws IOException {
    try {
      CopyTracker.listing(files, path);
      return files.list(path).iterator();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_A_DIRECTORY) {
        throw HadoopExceptions.of(e);
      }
      return List.of(status(path)).iterator();
    }
  }

  /// Like {@link #list}, but fetches all entries.
  List<FileStatus> listAll(String path) throws IOException {
    try {
      CopyTracker.listing(files, path);
      DirectoryListing listing = files.list(path);
      return listing.toList();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_A_DIRECTORY) {
        throw HadoopExceptions.of(e);
      }
      return List.of(status(path));
    }
  }

  FileStatus status(String path) throws IOException {
    CopyTracker.lookingUp(path);
    return HadoopExceptions.call(() -> files.stat(path, LinkPolicy.FOLLOW));
  }

  /// Checks permissions, following symbolic links. Only the server knows the shares and roles.
  void access(String path, int permissions) throws IOException {
    String real =
        HadoopExceptions.call(
            () -> files.stat(path).isSymbolicLink() ? files.realPath(path) : path);
    if (!real.equals("/")) {
      HadoopExceptions.call(() -> files.access(real, permissions));
    } else if ((permissions & 2) != 0) {
      throw new AccessControlException("/: only an administrator can create namespaces");
    }
  }

  /// Creates a directory and any missing parents. Fails if a path component is a file.
  void makeDirectories(String path, int mode, int umask) throws IOException {
    try {
      files.createDirectories(path, mode, umask);
      CopyTracker.createdDirectory(files, path);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND
          && e.path().equals('/' + ClusterPaths.namespace(path))) {
        throw namespaceMissing(path, e);
      }
      throw HadoopExceptions.ofCreate(e);
    }
  }

  private static IOException namespaceMissing(String path, SkerryException e) {
    String namespace = ClusterPaths.namespace(path);
    return HadoopExceptions.of(
        SkerryException.of(
            ErrorCode.NOT_FOUND,
            path,
            "namespace \""
                + namespace
                + "\" does not exist; an administrator can create it with: skerry namespace create",
            e));
  }

  /// @return false if the path does not exist or is the file system root, which is never deleted
  boolean delete(String path, boolean recursive) throws IOException {
    if (paths.isRoot(path)) {
      return rejectRootDelete(path, recursive);
    }
    try {
      remove(path, recursive);
      return true;
    } catch (SkerryException e) {
      if (HadoopExceptions.isNotFound(e)) {
        return false;
      }
      throw HadoopExceptions.of(e);
    }
  }

  private void remove(String path, boolean recursive) throws SkerryException {
    try {
      files.delete(path);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.IS_A_DIRECTORY) {
        throw e;
      }
      if (recursive) {
        files.deleteTree(path);
      } else {
        files.removeDirectory(path);
      }
    }
  }

  private boolean rejectRootDelete(String path, boolean recursive) throws IOException {
    if (!recursive && HadoopExceptions.call(() -> files.list(path)).iterator().hasNext()) {
      throw new PathIsNotEmptyDirectoryException(path);
    }
    return false;
  }

  /// Sets the mode, preserving a directory's setgid bit. Hadoop cannot express that bit but expects
  /// new entries to inherit the directory's group.
  void setPermission(String path, int mode) throws IOException {
    FileStatus current = HadoopExceptions.call(() -> files.stat(path, LinkPolicy.FOLLOW));
    int setgidBit = current.isDirectory() ? current.mode() & SET_GROUP_ID : 0;
    // Skip a no-op chmod, which would clear setgid if the owner is not in the group.
    if (setgidBit == 0 || current.mode() != (mode | setgidBit)) {
      HadoopExceptions.call(() -> files.setMode(path, mode | setgidBit));
    }
  }
}
