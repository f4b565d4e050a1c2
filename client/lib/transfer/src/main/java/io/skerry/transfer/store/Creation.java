package io.skerry.transfer.store;

import io.skerry.client.EntryAttributes;
import io.skerry.proto.types.FileType;
import java.nio.ByteBuffer;

/// An entry to create atomically, with its attributes.
///
/// @param replace whether to replace an existing entry that is not a directory
public record Creation(Location target, Body body, EntryAttributes attributes, boolean replace) {
  /// The kind and content of the entry.
  public sealed interface Body {}

  /// A regular file.
  ///
  /// @param data a heap buffer, from offset 0 to its limit
  public record Regular(ByteBuffer data) implements Body {}

  /// An empty directory. Unless the attributes have a default ACL, it is owner-only and gets just
  /// their restrictions.
  public record Directory() implements Body {}

  /// A symbolic link with exactly this text.
  public record SymbolicLink(String text) implements Body {}

  /// A FIFO, socket or device.
  public record Special(FileType type, long device) implements Body {}

  /// Another name for an existing file. The attributes are not used.
  public record HardLink(String path, long inode) implements Body {}
}
