package io.skerry.testkit.history;

/// An operation on the entries of one directory.
public sealed interface NameOperation {
  /// Creates an empty directory.
  record Create(String name) implements NameOperation {}

  /// Removes an empty directory.
  record Remove(String name) implements NameOperation {}

  /// Renames without replacing anything.
  record Move(String source, String target) implements NameOperation {
    public Move {
      if (source.equals(target)) {
        throw new IllegalArgumentException("cannot rename " + source + " to itself");
      }
    }
  }

  /// Looks up the inode ID of a name.
  record Lookup(String name) implements NameOperation {}

  /// Lists the directory.
  record Enumerate() implements NameOperation {}
}
