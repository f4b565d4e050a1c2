package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// A file that is written sequentially and receives its name only when it is complete. Until then
/// it is private to its creator and absent from listings and change feeds, but counts in quotas.
/// Obtained from [FileSystem#stage]. Thread-safe.
///
/// Data is checkpointed automatically about every 32 MiB. After a failure to add data, the file can
/// only be closed or discarded, except that plain writes survive an outage as in [FileWriter].
/// Calls fail with VERSION_CONFLICT if another writer has resumed the file, and with STALE if the
/// server has deleted it.
public interface StagedFile extends Closeable {
  /// Returns the byte offset of the next write. It starts at 0 or, for a resumed file, at the
  /// length of the last checkpoint.
  long position();

  /// Appends `length` bytes, starting at array index `offset`.
  void write(byte[] bytes, int offset, int length) throws SkerryException;

  /// Appends a hole of `bytes` bytes, which reads as zeros and takes no space.
  void skip(long bytes) throws SkerryException;

  /// Appends a range of another file, including its holes, without copying data. Ranges are sent in
  /// batches, so the source must stay unchanged until the next checkpoint, and a later call may
  /// report the error. Readers of the result can decrypt all of each chunk that the range touches.
  ///
  /// @param source a path; use [FileSystem#ifDataUnchanged] to also detect a replaced inode
  /// @param version the [FileStatus#version] that the source must have
  /// @param offset byte offset in the source
  /// @param length length in bytes; the range must lie within the source
  /// @throws SkerryException VERSION_CONFLICT if the source has changed; CROSS_NAMESPACE, which
  ///   leaves this file usable, if the source is in another namespace
  void append(String source, long version, long offset, long length) throws SkerryException;

  /// Makes everything up to [#position] durable and, if the file has a tag, resumable.
  void checkpoint() throws SkerryException;

  /// Atomically creates the name with the content and attributes, and closes the file. If the name
  /// or the attributes are rejected, the file stays staged and the call may be repeated.
  ///
  /// @param replace whether to replace a non-directory, as a rename does; a link is not followed
  /// @return the status, whose version is that of the published data
  /// @throws SkerryException ALREADY_EXISTS; IS_A_DIRECTORY; PERMISSION_DENIED; NOT_FOUND or STALE
  ///   if the path no longer leads to the same directory; VERSION_CONFLICT if the path is
  ///   conditional and its entry has changed
  FileStatus publish(EntryAttributes attributes, boolean replace) throws SkerryException;

  /// Declares that the data derives from an entry with these restrictions. `replace` then adds them
  /// to the existing file in the same atomic step, and fails with NOT_PERMITTED if that would
  /// change another user's file. For [#publish], use [Restrictions#applyTo].
  void restrictOnReplace(Restrictions restrictions);

  /// Declares that the data is that of another file, and not an edit of the existing one. `replace`
  /// then ends that file's share links in the same atomic step, as [#publish] always does.
  void endLinksOnReplace();

  /// Like [#replace(FileStatus, Optional)], with the current time as the modification time.
  default FileStatus replace(FileStatus expected) throws SkerryException {
    return replace(expected, Optional.empty());
  }

  /// Atomically makes the staged data the content of the existing file, and closes this file. The
  /// inode, owner, mode, ACL, extended attributes and hard links remain, except that setuid and
  /// setgid are cleared as by any write. Requires write permission on the file, not its directory.
  /// If the call is rejected, the file stays staged and the call may be repeated.
  ///
  /// Writers that have the file open fail when they next commit data, so that two contents never
  /// mix. If the old and new data have more than 20,000 extents together, the file gets a new inode
  /// ID and keeps everything else.
  ///
  /// @param expected the inode and data version that the staged path must still refer to; a final
  ///   symbolic link is not followed
  /// @param mtime the modification time; empty for the current time
  /// @return the status, whose version is the one that this call created
  /// @throws SkerryException VERSION_CONFLICT if the file was written, replaced, moved or deleted;
  ///   PERMISSION_DENIED; NOT_PERMITTED if `mtime` is set and the caller is neither the owner nor
  ///   an administrator; FILE_TOO_LARGE if the inode ID would change while the file is locked or
  ///   has more than 1,000 links
  default FileStatus replace(FileStatus expected, Optional<Instant> mtime) throws SkerryException {
    return replace(expected, mtime, OptionalInt.empty());
  }

  /// Like [#replace(FileStatus, Optional)], and sets the permission bits in the same atomic step.
  ///
  /// @param mode if present, the caller needs no write permission, but the call fails with
  ///   NOT_PERMITTED unless the caller is the owner or an administrator
  FileStatus replace(FileStatus expected, Optional<Instant> mtime, OptionalInt mode)
      throws SkerryException;

  /// Like [#replace(FileStatus, Optional)], and sets exact attributes in the same atomic step.
  /// Fails with NOT_PERMITTED unless the caller is the owner or an administrator.
  FileStatus replace(FileStatus expected, EntryAttributes attributes) throws SkerryException;

  /// Returns a path with which the creator can read the data up to the last checkpoint.
  String inodePath();

  /// Closes and deletes the file, unless it has been published or resumed by another writer.
  void discard() throws SkerryException;

  /// Closes the file. An unpublished file is retained up to its last checkpoint if it has a tag,
  /// and discarded otherwise. Idempotent.
  @Override
  void close() throws SkerryException;
}
