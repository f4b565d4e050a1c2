package io.skerry.client;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;

/// The earlier contents of files, which the servers keep if the namespace's policy enables it.
/// Obtained from [FileSystem#versions]. Thread-safe.
///
/// A path may name a deleted file, even in a deleted directory. A final symbolic link is followed.
/// A version is visible only to a caller who could read the file then and can now. Methods that
/// take an ID fail with NOT_FOUND unless [#list] contains it.
public interface FileVersions {
  /// Returns the history of a path, newest first, starting with the current content if the file
  /// exists. The list is never empty.
  ///
  /// @throws SkerryException NOT_FOUND if there is neither a file nor a version; IS_A_DIRECTORY
  @Routed(NAMESPACE)
  List<VersionStatus> list(String path) throws SkerryException;

  /// Returns the files in a directory that have a visible version, including deleted ones, and the
  /// deleted subdirectories that the caller may list, in name order. The result is fetched in
  /// pages, so it need not reflect one point in time.
  ///
  /// @param path an existing or deleted directory
  /// @throws SkerryException NOT_FOUND; NOT_A_DIRECTORY; PERMISSION_DENIED
  @Routed(NAMESPACE)
  List<VersionedName> listDirectory(String path) throws SkerryException;

  /// Opens a version for reading. The caller must close the reader.
  ///
  /// @param id a [VersionStatus#id]
  /// @throws SkerryException VERSION_CONFLICT if the content is current and changes during the call
  @Routed(NAMESPACE)
  FileReader open(String path, String id) throws SkerryException;

  /// Atomically makes a version the current content, under a new ID and without copying data. The
  /// replaced content becomes a version, and the file keeps its owner, permissions and share links.
  /// It also gets the [Restrictions] that the version has.
  ///
  /// A deleted file gets the owner, permissions and extended attributes that it last had or, if the
  /// caller may not assign those, is accessible only to the caller and the members of its shares.
  /// Missing directories are private.
  ///
  /// @param id a [VersionStatus#id]
  /// @return the status of the restored file
  /// @throws SkerryException VERSION_CONFLICT or ALREADY_EXISTS if the path changes during the call
  @Routed(NAMESPACE)
  FileStatus restore(String path, String id) throws SkerryException;

  /// Permanently deletes the earlier versions of a file, or all versions below a deleted directory.
  /// The current content, snapshots, the trash and the history of other existing files remain.
  ///
  /// @return the number of versions and deleted directories removed
  /// @throws SkerryException PERMISSION_DENIED unless the caller owns the files or the namespace;
  ///   NOT_FOUND; IS_A_DIRECTORY if the directory still exists
  @Routed(NAMESPACE)
  long purge(String path) throws SkerryException;

  /// Like [#purge], for every existing or deleted file at or below a path. Skips what the caller
  /// may not list or purge. Not atomic.
  @Routed(NAMESPACE)
  long purgeTree(String path) throws SkerryException;
}
