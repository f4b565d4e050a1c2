package io.skerry.client;

import static io.skerry.proto.annotation.Route.EACH_ENTRY;
import static io.skerry.proto.annotation.Route.EACH_PATH;
import static io.skerry.proto.annotation.Route.EXTENSION;
import static io.skerry.proto.annotation.Route.NAMESPACE;
import static io.skerry.proto.annotation.Route.PART;

import io.skerry.client.admin.DirectoryQuotas;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The files and directories of a cluster. Thread-safe. Calls block and retry transient failures
/// until the configured call timeout.
///
/// Paths are absolute: `/namespace/a/b`. The root `/` lists the namespaces and is read-only.
/// Symbolic links in intermediate components are always followed. A link in the last component is
/// followed by operations on data and mode bits, and otherwise only with [LinkPolicy#FOLLOW].
///
/// In addition to its documented errors, any operation on a path may throw a [SkerryException] with
/// NOT_FOUND, NOT_A_DIRECTORY, SYMBOLIC_LINK_LOOP, NAME_TOO_LONG or INVALID_ARGUMENT if the path
/// cannot be resolved; PERMISSION_DENIED if the caller lacks permission; or UNAVAILABLE if no
/// server responds in time.
///
/// A mutation is durable on return and is applied exactly once despite retries. If its result
/// cannot be determined, it fails with OUTCOME_UNKNOWN. Mutations that use space may fail with
/// QUOTA_EXCEEDED or NO_SPACE, and those that span two namespaces fail with CROSS_NAMESPACE. A
/// returned [FileStatus] reflects the mutation.
public interface FileSystem {
  /// Returns a view whose operations run with the permissions of a local user. The server rejects
  /// them unless an administrator has allowed the client's user to impersonate that user.
  @Routed(PART)
  FileSystem impersonate(PosixUser user);

  /// Returns the attributes of a path without following a final symbolic link, like `lstat(2)`.
  default FileStatus stat(String path) throws SkerryException {
    return stat(path, LinkPolicy.NO_FOLLOW);
  }

  /// Returns the attributes of a path, following a final symbolic link if `links` says so.
  @Routed(NAMESPACE)
  FileStatus stat(String path, LinkPolicy links) throws SkerryException;

  /// Returns the path of an existing file without symbolic links, like `realpath -e`. Sends one
  /// request per component and is not atomic.
  default String realPath(String path) throws SkerryException {
    return LinkExpansion.expand(this, path);
  }

  /// Returns a conditional path to an entry. An operation on it atomically checks that the path
  /// still refers to the same inode and data version, and otherwise fails with VERSION_CONFLICT and
  /// changes nothing. For example, `files.delete(files.ifDataUnchanged(status))`.
  ///
  /// The path can be deleted, be either side of a rename, get new attributes, or be replaced with
  /// [NewEntry#replacing] or [#stage]. [#create] and [#edit] reject it. The condition does not
  /// cover the entries of a directory. The path cannot be extended and is valid only in this
  /// process. This method sends no request. After a conditional [#delete] or replacement of a
  /// file's last name, writers that have it open fail when they next commit data.
  ///
  /// @param status read without following a final symbolic link
  /// @throws SkerryException INVALID_ARGUMENT unless the entry is below a namespace root
  @Routed(NAMESPACE)
  String ifDataUnchanged(FileStatus status) throws SkerryException;

  /// Like [#ifDataUnchanged], but also requires the same [FileStatus#ctime], which changes with the
  /// mode, owner, timestamps, ACLs and extended attributes even if the clock has not advanced.
  @Routed(NAMESPACE)
  String ifUnchanged(FileStatus status) throws SkerryException;

  /// Checks the caller's permissions and returns the attributes. Does not follow a final symbolic
  /// link.
  ///
  /// @param permissions bit mask: read 4, write 2, execute 1
  /// @throws SkerryException PERMISSION_DENIED if any requested permission is missing
  @Routed(NAMESPACE)
  FileStatus access(String path, int permissions) throws SkerryException;

  /// Returns the API for extended attributes and ACLs.
  @Routed(PART)
  FileAttributes attributes();

  /// Opens a feed of future changes to a directory tree or a file. The caller must close it.
  @Routed(NAMESPACE)
  ChangeFeed watch(String path) throws SkerryException;

  /// Resumes a change feed. The caller must close it.
  ///
  /// @param cursor a value of [ChangeFeed#cursor] or [ChangeEvent#cursor]
  /// @throws SkerryException CURSOR_EXPIRED if the events after the cursor are no longer retained
  @Routed(NAMESPACE)
  ChangeFeed watch(String path, String cursor) throws SkerryException;

  /// Returns the API for advisory locks with explicit owners.
  @Routed(PART)
  FileLocks locks();

  /// Returns whether a path exists. A dangling symbolic link counts as existing.
  default boolean exists(String path) throws SkerryException {
    try {
      FileStatus status = stat(path);
      return status.path().startsWith("/");
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NOT_A_DIRECTORY) {
        return false;
      }
      throw e;
    }
  }

  /// Lists a directory in byte order of the names. The first page is fetched eagerly, so this call
  /// fails if the directory cannot be listed.
  @Routed(NAMESPACE)
  DirectoryListing list(String path) throws SkerryException;

  /// Like [#list(String)], but resumes a listing and lets the caller choose how much is fetched.
  ///
  /// @param after the name after which to start, which need not exist; empty for the beginning
  /// @param pageSize the maximum number of entries per request; must be positive
  @Routed(NAMESPACE)
  DirectoryListing list(String path, String after, int pageSize) throws SkerryException;

  /// Lists a directory for a depth-first traversal, prefetching subdirectories concurrently with
  /// bounded memory. The iterator need not be closed.
  ///
  /// @param levels depth to prefetch; 1 fetches only this directory
  /// @param withLocations whether to populate [TreeEntry#locations]
  @Routed(NAMESPACE)
  Iterator<TreeEntry> walk(String path, int levels, boolean withLocations) throws SkerryException;

  /// Lists only names, inode IDs and file types; all other attributes are empty. Unlike [#list],
  /// this requires read permission but not search permission.
  @Routed(NAMESPACE)
  DirectoryListing listNames(String path) throws SkerryException;

  /// Searches the names below a directory on the server, depth first. One call examines a bounded
  /// number of entries. It finds what the caller could find by listing, and follows no symbolic
  /// links inside the tree. The result is not a snapshot if the tree changes between calls.
  ///
  /// @param text words that must all occur in a name, regardless of case; at most 255 characters
  /// @param cursor a [SearchPage#next], or empty to start
  @Routed(NAMESPACE)
  SearchPage search(String directory, String text, String cursor) throws SkerryException;

  /// Creates a directory in an existing parent.
  ///
  /// @param mode permission bits, within 07777
  /// @throws SkerryException ALREADY_EXISTS if the path exists
  default FileStatus createDirectory(String path, int mode) throws SkerryException {
    return createDirectory(path, mode, 0);
  }

  /// Like [#createDirectory(String, int)], with a umask.
  ///
  /// @param umask bits to clear from `mode`, unless the parent has a default ACL
  @Routed(NAMESPACE)
  FileStatus createDirectory(String path, int mode, int umask) throws SkerryException;

  /// Creates a directory and any missing ancestors. Existing directories are unchanged. Not atomic.
  ///
  /// @param mode permission bits of each new directory
  /// @throws SkerryException NOT_A_DIRECTORY if a component exists and is not a directory
  default void createDirectories(String path, int mode) throws SkerryException {
    createDirectories(path, mode, 0);
  }

  /// Like [#createDirectories(String, int)], with a umask.
  ///
  /// @param umask bits to clear from `mode`, unless the parent has a default ACL
  @Routed(NAMESPACE)
  void createDirectories(String path, int mode, int umask) throws SkerryException;

  /// Opens a file for sequential writing. A new file is visible immediately and empty until the
  /// first commit, except with [CreateOptions#creatingOnCommit]. An overwritten file keeps its data
  /// until the first commit replaces it atomically.
  ///
  /// @return a writer that the caller must close or abort
  /// @throws SkerryException ALREADY_EXISTS if the file exists and the options do not allow that;
  ///   IS_A_DIRECTORY; VERSION_CONFLICT as described in [CreateOptions#replacing]
  @Routed(NAMESPACE)
  FileWriter create(String path, CreateOptions options) throws SkerryException;

  /// Creates entries in order, hundreds per request, and waits until each is durable or has failed.
  /// Each entry appears atomically with its data and attributes, and fails alone. Its parent must
  /// exist or precede it in the list. After an interrupt, the entries not yet sent fail.
  ///
  /// @return one outcome per entry, in input order
  @Routed(EACH_ENTRY)
  List<CreateOutcome> createAll(List<NewEntry> entries);

  /// Opens a file for random reads and writes. Fails like [#create].
  ///
  /// @param options any options except [CreateOptions#creatingOnCommit]
  /// @return an editor that the caller must close or abort
  @Routed(NAMESPACE)
  FileEditor edit(String path, CreateOptions options) throws SkerryException;

  /// Opens the current version of a file for reading.
  ///
  /// @return a reader that the caller must close
  /// @throws SkerryException IS_A_DIRECTORY if the path is a directory
  @Routed(NAMESPACE)
  FileReader open(String path) throws SkerryException;

  /// Like [#open] for each path, with up to 256 files per request and without the metadata cache.
  /// Each file fails alone. A reader keeps the data of an inline file in memory, so the caller
  /// should pass a few hundred paths at a time.
  ///
  /// @return one outcome per path, in input order; the caller must close them all
  @Routed(EACH_PATH)
  List<OpenOutcome> openAll(List<String> paths);

  /// Like [#open], but acquires the open-file lease immediately, so the file stays readable even if
  /// it is unlinked right away. [#open] registers the lease only after a few seconds.
  default FileReader openWithLease(String path) throws SkerryException {
    return openWithLease(path, 0, 0);
  }

  /// Like [#openWithLease(String)], and protects the first range to be read from an immediately
  /// following commit, provided it spans at most 1,024 extents that are not very small.
  ///
  /// @param position byte offset of the first read
  /// @param length length of the first read in bytes
  @Routed(NAMESPACE)
  FileReader openWithLease(String path, long position, int length) throws SkerryException;

  /// Atomically renames a file or directory within its namespace.
  ///
  /// @param replace whether to replace an existing target of the same kind
  /// @throws SkerryException ALREADY_EXISTS if the target exists and `replace` is false;
  ///   IS_A_DIRECTORY or NOT_A_DIRECTORY if the kinds differ; DIRECTORY_NOT_EMPTY if the target has
  ///   entries
  @Routed(NAMESPACE)
  void rename(String source, String target, boolean replace) throws SkerryException;

  /// Like [#rename], and atomically leaves the character device 0:0 at `source`, like
  /// `RENAME_WHITEOUT`.
  @Routed(NAMESPACE)
  void renameWithWhiteout(String source, String target, boolean replace) throws SkerryException;

  /// Atomically swaps two existing entries, like `RENAME_EXCHANGE`.
  @Routed(NAMESPACE)
  void exchange(String first, String second) throws SkerryException;

  /// Unlinks a file, symbolic link or special file.
  ///
  /// @throws SkerryException IS_A_DIRECTORY if the path is a directory
  @Routed(NAMESPACE)
  void delete(String path) throws SkerryException;

  /// Removes an empty directory.
  ///
  /// @throws SkerryException DIRECTORY_NOT_EMPTY if it has entries
  @Routed(NAMESPACE)
  void removeDirectory(String path) throws SkerryException;

  /// Atomically removes a file or directory tree. It goes to the trash if the namespace has one.
  ///
  /// @throws SkerryException PERMISSION_DENIED if the tree contains another user's directory that
  ///   the caller may not empty; nothing is removed
  @Routed(NAMESPACE)
  void deleteTree(String path) throws SkerryException;

  /// Like [#deleteTree], but bypasses the trash and also deletes the file versions.
  @Routed(NAMESPACE)
  void deleteTreePermanently(String path) throws SkerryException;

  /// Returns the API for managing snapshots.
  @Routed(PART)
  Snapshots snapshots();

  /// Returns the API for listing and restoring deleted files.
  @Routed(PART)
  Trash trash();

  /// Returns the API for listing, reading and restoring earlier contents of files.
  @Routed(PART)
  FileVersions versions();

  /// Returns the API for finding out who changed what.
  @Routed(PART)
  FileActivity activity();

  /// Returns access to shared directories.
  @Routed(PART)
  Shares shares();

  /// Creates a hard link.
  ///
  /// @param link the path to create
  /// @param existing a file in the same namespace; a symbolic link is not followed
  /// @throws SkerryException ALREADY_EXISTS if `link` exists; TOO_MANY_LINKS at the link count
  ///   limit
  @Routed(NAMESPACE)
  FileStatus createLink(String link, String existing) throws SkerryException;

  /// Creates a FIFO, socket or device file, like `mknod(2)`. Such files can be opened only through
  /// a mount.
  ///
  /// @param mode permission bits, within 07777
  /// @param device for a device file, `major << 32 | minor`
  /// @throws SkerryException ALREADY_EXISTS if the path exists
  default FileStatus createSpecial(String path, FileType type, int mode, long device)
      throws SkerryException {
    return createSpecial(path, type, mode, 0, device);
  }

  /// Like [#createSpecial(String, FileType, int, long)], with a umask.
  ///
  /// @param umask bits to clear from `mode`, unless the parent has a default ACL
  @Routed(NAMESPACE)
  FileStatus createSpecial(String path, FileType type, int mode, int umask, long device)
      throws SkerryException;

  /// Creates a symbolic link.
  ///
  /// @param link the path to create
  /// @param target a path relative to the link's directory, or an absolute `/namespace/a/b`; it
  ///   need not exist
  /// @throws SkerryException ALREADY_EXISTS if `link` exists
  @Routed(NAMESPACE)
  FileStatus createSymbolicLink(String link, String target) throws SkerryException;

  /// Sets the permission bits, like `chmod(2)`.
  ///
  /// @param mode permission bits, within 07777
  /// @throws SkerryException NOT_PERMITTED unless the caller is the owner or an administrator
  @Routed(NAMESPACE)
  FileStatus setMode(String path, int mode) throws SkerryException;

  /// Sets the owner, the group or both, like `chown(2)`.
  ///
  /// @param owner user name or numeric uid; empty leaves it unchanged
  /// @param group group name or numeric gid; empty leaves it unchanged
  /// @throws SkerryException NOT_PERMITTED if the caller may not make this change
  @Routed(NAMESPACE)
  FileStatus setOwner(String path, Optional<String> owner, Optional<String> group, LinkPolicy links)
      throws SkerryException;

  /// Sets the owner, the group or both without following a final symbolic link.
  default FileStatus setOwner(String path, Optional<String> owner, Optional<String> group)
      throws SkerryException {
    return setOwner(path, owner, group, LinkPolicy.NO_FOLLOW);
  }

  /// Sets the access time, the modification time or both. Empty values are left unchanged. Reads
  /// never update the access time. Committing data that this client wrote before the call does not
  /// change the modification time again.
  ///
  /// @throws SkerryException NOT_PERMITTED unless the caller is the owner or an administrator
  @Routed(NAMESPACE)
  FileStatus setTimes(
      String path, Optional<Instant> atime, Optional<Instant> mtime, LinkPolicy links)
      throws SkerryException;

  /// Sets timestamps without following a final symbolic link.
  default FileStatus setTimes(String path, Optional<Instant> atime, Optional<Instant> mtime)
      throws SkerryException {
    return setTimes(path, atime, mtime, LinkPolicy.NO_FOLLOW);
  }

  /// Sets the access and modification times of an existing file to the server's current time.
  @Routed(NAMESPACE)
  FileStatus touch(String path) throws SkerryException;

  /// Shrinks or zero-extends a file to `size` bytes. A heavily fragmented file is shrunk in several
  /// steps.
  ///
  /// @throws SkerryException IS_A_DIRECTORY if the path is a directory
  @Routed(NAMESPACE)
  FileStatus truncate(String path, long size) throws SkerryException;

  /// Zero-extends a file to `size` bytes if it is shorter.
  @Routed(NAMESPACE)
  FileStatus extend(String path, long size) throws SkerryException;

  /// Deallocates a range so that it reads as zeros. The file size is unchanged. A heavily
  /// fragmented range is deallocated in several steps.
  ///
  /// @param offset byte offset in the file
  /// @param length length in bytes
  @Routed(NAMESPACE)
  FileStatus punchHole(String path, long offset, long length) throws SkerryException;

  /// Creates a copy-on-write clone of a file in the same namespace. No data is transferred.
  ///
  /// @param mode permission bits of the clone
  /// @throws SkerryException ALREADY_EXISTS if the target exists
  @Routed(NAMESPACE)
  FileStatus cloneFile(String source, String target, int mode) throws SkerryException;

  /// Atomically creates a copy-on-write clone of a directory tree in the same namespace. The caller
  /// owns the clone.
  ///
  /// @param exact whether to preserve timestamps, and to fail with NOT_SUPPORTED if the clone would
  ///   differ in hard links, ACLs, extended attributes or mode bits
  /// @throws SkerryException ALREADY_EXISTS if the target exists; FILE_TOO_LARGE if the tree has
  ///   more than 2,000 files, directories and extents, in which case clone its entries separately
  @Routed(NAMESPACE)
  TreeClone cloneTree(String source, String target, boolean exact) throws SkerryException;

  /// Overwrites a range of `target` with a copy-on-write clone of a range of `source`. The two must
  /// be in the same namespace and may be the same file.
  ///
  /// @param offset byte offset in the source; the whole range must lie within the file
  /// @param length length in bytes
  /// @param targetOffset byte offset in the target
  @Routed(NAMESPACE)
  FileStatus cloneRange(String source, long offset, long length, String target, long targetOffset)
      throws SkerryException;

  /// Atomically appends the data of `sources` to `path`, in order, and removes the sources. No data
  /// is transferred.
  @Routed(NAMESPACE)
  FileStatus concatenate(String path, List<String> sources) throws SkerryException;

  /// Returns the totals of a file or directory tree, computed by the server. Symbolic links inside
  /// the tree are not followed. The result is not a snapshot if the tree changes concurrently.
  default TreeUsage usage(String path, LinkPolicy links) throws SkerryException {
    return usage(path, links, inode -> true);
  }

  /// Like [#usage(String, LinkPolicy)], but lets the caller count hard-linked files once.
  ///
  /// @param countLink called on this thread with the inode ID for each name of a file that has
  ///   several; returns whether to count that name. For example, `new HashSet<Long>()::add`.
  @Routed(NAMESPACE)
  TreeUsage usage(String path, LinkPolicy links, LongPredicate countLink) throws SkerryException;

  /// Returns how much of the data of a file or tree is local and how much is in external stores.
  /// Shared data counts once for each name. Symbolic links inside the tree are not followed, and
  /// directories that the caller may not list are skipped.
  @Routed(NAMESPACE)
  DataLocation dataLocation(String path) throws SkerryException;

  /// Copies the data of a file or tree from external stores back to storage nodes, and waits until
  /// it is local. Requires only read permission. If the caller stops waiting, the cluster still
  /// copies what was requested. Files that are moved meanwhile may be missed.
  ///
  /// @param progress called on this thread, at most twice a second
  /// @return the final state, in which no bytes remain
  /// @throws SkerryException UNAVAILABLE if a store is unavailable or no data arrives for five
  ///   minutes
  @Routed(NAMESPACE)
  TreeRecall recall(String path, Consumer<TreeRecall> progress) throws SkerryException;

  /// Returns capacity, usage and quotas, like `statfs(2)`.
  ///
  /// @param namespace a namespace name, or an absolute path to take directory quotas into account
  @Routed(NAMESPACE)
  SpaceStatus space(String namespace) throws SkerryException;

  /// Returns the API for directory quotas.
  @Routed(PART)
  DirectoryQuotas quotas();

  /// Returns an interface for front ends, from the package `io.skerry.client.spi`.
  ///
  /// @throws IllegalArgumentException if the type is not supported
  @Routed(EXTENSION)
  <T> T extension(Class<T> type);

  /// Starts a file that appears at `path` only when it is published, or that replaces the data of
  /// the file there. The caller needs permission for one of the two. The caller's other staged
  /// files for that path are deleted once their writers have ended, or earlier if quota is short.
  ///
  /// @param tag identifies the content, in at most 1,024 UTF-8 bytes. A tagged file outlives the
  ///   client for 24 hours after its last write, unless its quota is needed. If the tag is empty,
  ///   the file ends with the session.
  /// @param resume whether to continue the caller's staged file with the same path and non-empty
  ///   tag, if there is one. Its earlier writer can then no longer change it.
  /// @throws SkerryException PERMISSION_DENIED; NOT_FOUND if the parent does not exist;
  ///   IS_A_DIRECTORY; QUOTA_EXCEEDED
  @Routed(NAMESPACE)
  StagedFile stage(String path, String tag, boolean resume) throws SkerryException;
}
