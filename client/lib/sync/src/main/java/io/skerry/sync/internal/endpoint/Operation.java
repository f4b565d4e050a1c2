package io.skerry.sync.internal.endpoint;

import java.nio.ByteBuffer;

/// An atomic, conditional change to an endpoint. It fails with [StaleEntryException] and changes
/// nothing unless the parent is a directory and the entry at `path` matches `expected`. A hashing
/// endpoint also checks the digest of `expected`, if any, before it removes or replaces a file.
///
/// @param expected the last observation; ABSENT for an exclusive creation
public record Operation(String path, Entry expected, Action action) {
  /// What to do at the path.
  public sealed interface Action {}

  /// Creates a small file, or replaces a file or link with it.
  ///
  /// @param content backed by an array of exactly the file's bytes; must not be consumed
  /// @param pieces the result of [Chunker#split] for the content
  public record Write(ByteBuffer content, Attributes attributes, Layout pieces) implements Action {
    /// Hashes the content.
    public Write(byte[] content, Attributes attributes) {
      this(ByteBuffer.wrap(content), attributes, Chunker.split(content));
    }
  }

  /// Creates a symbolic link, or replaces a file or link with it.
  public record Link(String target, Attributes attributes) implements Action {}

  /// Creates a directory in which the endpoint can create entries, whatever the mode.
  public record MakeDirectory(Attributes attributes) implements Action {}

  /// Changes the attributes that differ from the expected ones.
  public record SetAttributes(Attributes attributes) implements Action {}

  /// Removes a file, a link or an empty directory. A directory with entries is stale.
  public record Delete() implements Action {}

  /// Renames an entry. The operation is stale if `to` exists.
  public record Move(String to) implements Action {}

  /// Copies a file within its directory, granting no wider access. Stale if `to` exists.
  public record Duplicate(String to) implements Action {}
}
