package io.skerry.client;

import io.skerry.proto.types.FileType;
import java.nio.ByteBuffer;

/// An entry for [FileSystem#createAll].
///
/// @param path absolute path, which may be pinned
/// @param kind what to create
/// @param attributes exact attributes; not used for a hard link
/// @param replace see [#replacing]
public record NewEntry(String path, Kind kind, EntryAttributes attributes, boolean replace) {
  /// The type of an entry, with the values that are specific to it.
  public sealed interface Kind {}

  /// See [NewEntry#file].
  public record RegularFile(ByteBuffer content) implements Kind {}

  /// See [NewEntry#overwrite].
  public record Overwrite(ByteBuffer content) implements Kind {}

  /// See [NewEntry#directory].
  public record Directory() implements Kind {}

  /// See [NewEntry#symbolicLink].
  public record SymbolicLink(String target) implements Kind {}

  /// See [NewEntry#special].
  public record Special(FileType type, long device) implements Kind {}

  /// See [NewEntry#hardLink].
  public record HardLink(String existing) implements Kind {}

  /// Returns a regular file.
  ///
  /// @param content read from its position to its limit without changing either; must not be
  ///   modified during the call
  public static NewEntry file(String path, ByteBuffer content, EntryAttributes attributes) {
    return new NewEntry(path, new RegularFile(content), attributes, false);
  }

  /// Returns new content and attributes for an existing regular file, with the effect of
  /// [StagedFile#replace(FileStatus, EntryAttributes)]. The data version grows by one unless both
  /// contents are empty. Fails with FILE_TOO_LARGE if the file has more than 1,024 extents. The
  /// status in the outcome may describe a later version.
  ///
  /// @param content as for [#file]
  public static NewEntry overwrite(String path, ByteBuffer content, EntryAttributes attributes) {
    return new NewEntry(path, new Overwrite(content), attributes, false);
  }

  /// Returns an empty directory.
  public static NewEntry directory(String path, EntryAttributes attributes) {
    return new NewEntry(path, new Directory(), attributes, false);
  }

  /// Returns a symbolic link whose target is stored verbatim.
  public static NewEntry symbolicLink(String path, String target, EntryAttributes attributes) {
    return new NewEntry(path, new SymbolicLink(target), attributes, false);
  }

  /// Returns a FIFO, socket or device file. Only an administrator may create a device file.
  ///
  /// @param device for a device file, `major << 32 | minor`
  public static NewEntry special(
      String path, FileType type, long device, EntryAttributes attributes) {
    return new NewEntry(path, new Special(type, device), attributes, false);
  }

  /// Returns another name for a file in the same namespace.
  ///
  /// @param existing path of the file, which may be pinned; a final symbolic link is not followed
  public static NewEntry hardLink(String path, String existing) {
    return new NewEntry(path, new HardLink(existing), EntryAttributes.ofMode(0), false);
  }

  /// Returns a copy that atomically replaces a non-directory at its path, as a rename over it
  /// would, and never follows it. An existing directory fails a new directory with ALREADY_EXISTS
  /// and any other entry with IS_A_DIRECTORY.
  public NewEntry replacing() {
    return new NewEntry(path, kind, attributes, true);
  }
}
