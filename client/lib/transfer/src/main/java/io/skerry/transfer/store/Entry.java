package io.skerry.transfer.store;

import io.skerry.client.EntryAttributes;
import io.skerry.proto.types.FileType;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// An existing file, directory, symbolic link or special file, as it was when it was looked up.
/// Thread-safe. No method follows a symbolic link.
public interface Entry {
  /// Returns the absolute path.
  String path();

  FileType type();

  FileId id();

  /// Returns the permission bits, within 07777.
  int mode();

  /// Returns false if the disk has no modes, so that [#mode] is only a default.
  default boolean hasMode() {
    return true;
  }

  /// Returns whether the entry itself has a share.
  default boolean hasShares() {
    return false;
  }

  /// Returns the owner's ID, as an unsigned value.
  int uid();

  /// Returns the size in bytes.
  long size();

  /// Returns the number of hard links.
  int links();

  Instant mtime();

  /// Returns `major << 32 | minor` for a device file.
  long device();

  /// Returns an opaque value that identifies this file and changes whenever its data does.
  String version();

  /// Returns an opaque value that, unlike [#id], is not reused after the file is deleted.
  String permanentId();

  /// Returns the exact text of a symbolic link.
  ///
  /// @throws IOException if the text is not valid UTF-8
  String linkTarget() throws IOException;

  /// Reads mode, times, owners, user xattrs and ACLs. Accounts are names or decimal IDs.
  /// [EntryAttributes#fromUmask] is set if the entry is owner-only without being private.
  ///
  /// @param omitted told about xattrs that cannot be represented
  EntryAttributes attributes(Losses omitted) throws IOException;

  /// Opens a regular file. The caller must close the result.
  Content open() throws IOException;

  /// Opens a directory. The caller must close the result.
  Listing list() throws IOException;

  default boolean isDirectory() {
    return type() == FileType.DIRECTORY;
  }

  default boolean isRegular() {
    return type() == FileType.REGULAR;
  }

  default boolean isSymbolicLink() {
    return type() == FileType.SYMBOLIC_LINK;
  }

  default boolean isDevice() {
    return type() == FileType.BLOCK_DEVICE || type() == FileType.CHARACTER_DEVICE;
  }

  /// Returns whether this is a FIFO, socket or device.
  default boolean isSpecial() {
    return !isDirectory() && !isRegular() && !isSymbolicLink();
  }

  /// The entries of a directory, in no particular order. Not thread-safe.
  interface Listing extends Closeable {
    /// Returns the next entry, or empty at the end.
    Optional<Child> next() throws IOException;

    @Override
    default void close() throws IOException {}
  }

  /// A listed name. Its lookup can fail without ending the listing.
  record Child(String name, Lookup lookup) {}

  /// Produces an entry, or the reason why there is none.
  interface Lookup {
    Entry get() throws IOException;
  }
}
