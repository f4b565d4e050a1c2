package io.skerry.sync.namespace;

import io.skerry.client.FileSystem;
import io.skerry.sync.internal.plan.ConflictName;
import java.io.IOException;
import java.util.Optional;

/// Recognizes and settles the conflict copies in a cluster with ordinary file operations, which a
/// mirror link or a sync then propagates.
public final class ConflictCopies {
  /// The version to keep.
  public enum Keep {
    /// Deletes the copy.
    ORIGINAL,
    /// Moves the copy over the original.
    COPY,
    /// Gives the copy an ordinary name.
    BOTH
  }

  private ConflictCopies() {}

  /// Returns the contested path, or empty if `path` is not named like a conflict copy.
  public static Optional<String> original(String path) {
    return ConflictName.original(path);
  }

  /// Settles a conflict, and returns the path of the version that was kept or renamed.
  ///
  /// @param copy the absolute path of a conflict copy
  /// @throws IllegalArgumentException if it is not named like one
  /// @throws IOException also if the choice would discard a directory, a file of another owner, or
  ///   the only version
  public static String resolve(FileSystem files, String copy, Keep keep) throws IOException {
    String original =
        original(copy)
            .orElseThrow(() -> new IllegalArgumentException(copy + ": not a conflict copy"));
    if (keep != Keep.BOTH && files.stat(copy).isDirectory() && files.exists(original)) {
      throw new IOException(
          copy + " is a directory; keep both, or combine them with skerry mv and rm");
    }
    // Anyone who can create a file in the directory can name it like a conflict copy.
    if (keep == Keep.COPY
        && files.exists(original)
        && files.stat(original).uid() != files.stat(copy).uid()) {
      throw new IOException(
          original + " and its copy have different owners; keep both, or use skerry mv");
    }
    String kept = keep == Keep.BOTH ? ConflictName.settled(copy) : original;
    if (keep != Keep.ORIGINAL) {
      files.rename(copy, kept, keep == Keep.COPY);
    } else if (files.exists(original)) {
      files.delete(copy);
    } else {
      throw new IOException(
          original + " does not exist; use --keep copy, or delete the copy with skerry rm");
    }
    return kept;
  }
}
