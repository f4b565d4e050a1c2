package io.skerry.client.s3;

import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import java.io.Closeable;

/// The content of an object or part while it is written. Not thread-safe.
public interface ObjectWriter extends Closeable {
  /// Appends `length` bytes, starting at array index `offset`.
  void write(byte[] bytes, int offset, int length) throws SkerryException;

  /// Appends a range of another object. Within a namespace no data is copied, except from chunks
  /// that the range covers only in part, whose other bytes must stay unreadable.
  ///
  /// @param offset byte offset in the source
  /// @param length length in bytes; the range must lie within the source
  /// @throws SkerryException VERSION_CONFLICT, here or on publication, if the source has changed
  void copy(OpenObject source, long offset, long length) throws SkerryException;

  /// Declares that the content derives from an entry with these restrictions. The object gets them
  /// when it is published or its upload is completed, which fails with NOT_PERMITTED if that would
  /// change another user's file.
  void restrict(Restrictions restrictions);

  /// Atomically creates the object and its missing directories, or replaces the content and
  /// metadata of the existing file, which keeps its owner, mode and ACL and loses its share links.
  ObjectStatus publish(ContentTag tag, ObjectMetadata metadata, WriteCondition condition)
      throws SkerryException;

  /// Stores the content as a part, replacing any other with this number.
  ///
  /// @param number from 1 to 10,000
  /// @throws SkerryException NOT_FOUND if the upload is unknown, has ended or is being completed
  Part publishPart(String uploadId, int number, ContentTag tag) throws SkerryException;

  /// Discards the content unless it was published. Idempotent.
  @Override
  void close();
}
