package io.skerry.store;

import java.util.List;
import java.util.Optional;

/// The objects of one cluster in an external store. Keys are relative to `PREFIX/CLUSTER/`; see
/// [StoreKeys]. Every method blocks, and fails if the store makes no progress for a bounded time or
/// the thread is interrupted. Thread-safe.
public interface ObjectStore extends AutoCloseable {
  /// The checksums of an object that was written.
  ///
  /// @param md5 of its content, in hexadecimal
  /// @param tag as [#stat] reports it
  record Written(String md5, String tag) {}

  /// Writes an object atomically. It is durable on return. After a failure it may still appear.
  ///
  /// @param length the number of bytes at the start of `data` to write
  /// @throws StoreException `EXISTS` if `overwrite` is false and the key has other content
  Written put(String key, byte[] data, int length, boolean overwrite) throws StoreException;

  /// Reads a whole object.
  ///
  /// @throws StoreException `NOT_FOUND` if it does not exist
  byte[] get(String key) throws StoreException;

  /// Reads exactly `length` bytes, which must be positive, at a byte offset.
  ///
  /// @throws StoreException `NOT_FOUND` if the object does not exist, or `TRUNCATED` if it ends
  ///   before the range does
  byte[] get(String key, long offset, int length) throws StoreException;

  /// Returns the size and tag of an object. In a directory, this reads the whole file.
  Optional<ObjectSummary> stat(String key) throws StoreException;

  /// Lists the objects whose keys begin with a prefix, in key order.
  ///
  /// @param afterKey the last key of the previous page; empty for the first page
  /// @return `limit` objects, or fewer if there are no more
  List<ObjectSummary> list(String prefix, String afterKey, int limit) throws StoreException;

  /// Deletes an object if it exists.
  void delete(String key) throws StoreException;

  /// Releases connections. Has no effect on a store that a [StoreRegistry] returned.
  @Override
  default void close() {}
}
