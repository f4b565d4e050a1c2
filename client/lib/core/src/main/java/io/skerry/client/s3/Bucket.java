package io.skerry.client.s3;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;
import java.util.Optional;

/// A directory tree seen as S3 objects. A key is the path of a regular file below the directory. A
/// key that ends in `/` names a directory marker. Symbolic links and special files are neither
/// listed nor followed. Obtained from [Source]. Thread-safe.
///
/// The server checks the caller's permissions. Every call may fail with STALE if the bucket's
/// directory does not exist, PERMISSION_DENIED, READ_ONLY, QUOTA_EXCEEDED, NO_SPACE or UNAVAILABLE.
/// A call that creates a key fails with INVALID_ARGUMENT or NAME_TOO_LONG if no file can have that
/// name, and with NOT_A_DIRECTORY or IS_A_DIRECTORY if it collides with an entry of another type.
/// For all other calls, such a key does not exist.
///
/// Version IDs are empty for the current version. ETags have no quotes.
public interface Bucket {
  /// The version ID of content that was written while the bucket was not versioned.
  String NULL_VERSION = "null";

  /// Obtained from `FileSystem.extension`.
  interface Source {
    /// Returns the bucket at an absolute path, without sending a request. A final symbolic link is
    /// not followed.
    @Routed(NAMESPACE)
    Bucket at(String directory) throws SkerryException;
  }

  /// Whether a bucket keeps every write.
  enum Versioning {
    NEVER_ENABLED,
    ENABLED,
    SUSPENDED
  }

  /// Returns the absolute path of the directory.
  String directory();

  /// Returns an object's status and metadata, or a delete marker. Requires read permission.
  ///
  /// @throws SkerryException NOT_FOUND if there is no such key or version
  ObjectHead head(String key, String versionId) throws SkerryException;

  /// Like [#head], and opens the same content for reading. The caller must close the result.
  OpenObject open(String key, String versionId) throws SkerryException;

  /// Starts the content of an object or part. Nothing is visible until the writer is published.
  ///
  /// @param lengthHint expected length in bytes, or -1. Small content then needs one request.
  ObjectWriter write(String key, long lengthHint) throws SkerryException;

  /// Creates the directory marker `key`, which ends in `/`.
  ObjectStatus putMarker(String key, ObjectMetadata metadata, WriteCondition condition)
      throws SkerryException;

  /// Deletes a key or one of its versions, and the directories that existed only for it. Succeeds
  /// if there is nothing to delete.
  ///
  /// @param ifMatch an ETag that the deleted content must have, or `*` for any
  /// @throws SkerryException VERSION_CONFLICT if the ETag differs
  Deletion delete(String key, String versionId, Optional<String> ifMatch) throws SkerryException;

  /// Replaces the tags of the current version. Requires write permission.
  ///
  /// @param tags see [ObjectMetadata#tags]
  /// @throws SkerryException NOT_FOUND; NOT_SUPPORTED if the version is not the current one
  ObjectStatus setTags(String key, String versionId, String tags) throws SkerryException;

  /// Lists current objects and common prefixes in UTF-8 byte order. The page is full unless it is
  /// the last.
  ///
  /// @param delimiter empty for a recursive listing
  /// @param after only keys and prefixes that sort after it are listed
  /// @param limit the maximum number of objects and prefixes together, from 1 to 1,000
  /// @throws SkerryException PERMISSION_DENIED if a directory in the range cannot be listed
  Page<ObjectStatus> list(String prefix, String delimiter, String after, int limit)
      throws SkerryException;

  /// Like [#list], with all versions and delete markers of each key, newest first.
  ///
  /// @param afterVersion if not empty, the listing starts after this version of the key `after`
  Page<ObjectStatus> listVersions(
      String prefix, String delimiter, String after, String afterVersion, int limit)
      throws SkerryException;

  /// Makes a directory that was created for the keys below it an ordinary one, which is not deleted
  /// with the last of them. Has no effect on other directories. Requires write permission.
  void keepDirectory() throws SkerryException;

  Versioning versioning() throws SkerryException;

  /// Enables or suspends versioning. Only the directory's owner may.
  void setVersioning(boolean enabled) throws SkerryException;

  /// Starts a multipart upload, which belongs to the calling user and expires after seven idle
  /// days.
  ///
  /// @param checksumAlgorithm see [Upload#checksumAlgorithm]
  Upload createUpload(String key, ObjectMetadata metadata, String checksumAlgorithm)
      throws SkerryException;

  /// Lists the uploads in progress by key and then by age: the caller's own, or all of them for the
  /// directory's owner. The parameters are those of [#listVersions].
  Page<Upload> listUploads(
      String prefix, String delimiter, String after, String afterUpload, int limit)
      throws SkerryException;

  /// Returns an upload with its parts in ascending order.
  ///
  /// @param after the part number after which to start
  /// @param limit from 0 to 10,000
  /// @throws SkerryException NOT_FOUND if the upload is unknown, aborted or expired
  Parts listParts(String key, String uploadId, int after, int limit) throws SkerryException;

  /// Joins parts into the object, without copying data, and deletes the other parts. Repeating the
  /// call with the same ETag in `tag` returns the same result, for a day.
  ///
  /// @param parts ascending part numbers with their ETags; other fields are ignored
  /// @throws SkerryException NOT_FOUND if the upload is unknown or has ended otherwise;
  ///   INVALID_ARGUMENT if a part is missing or has another ETag; VERSION_CONFLICT as described in
  ///   [WriteCondition], also for a missing object
  ObjectStatus completeUpload(
      String key, String uploadId, List<Part> parts, ContentTag tag, WriteCondition condition)
      throws SkerryException;

  /// Deletes an upload and its parts.
  ///
  /// @throws SkerryException NOT_FOUND if the upload is unknown or has ended
  void abortUpload(String key, String uploadId) throws SkerryException;

  /// One page of a listing.
  ///
  /// @param prefixes the common prefixes, each ending in the delimiter
  /// @param truncated whether more follows the greater of the last entry and the last prefix
  record Page<T>(List<T> entries, List<String> prefixes, boolean truncated) {}

  /// @param deleteMarker whether a delete marker was created or deleted
  /// @param versionId that of the marker or the deleted version; empty if there is none
  record Deletion(boolean deleteMarker, String versionId) {}

  /// @param completing whether [#completeUpload] has begun or finished. Parts can then no longer be
  ///   added or listed, and only the same completion can be repeated.
  /// @param checksum if `completing`, the checksum with which the completion began
  record Parts(
      Upload upload, List<Part> parts, boolean truncated, boolean completing, String checksum) {}
}
