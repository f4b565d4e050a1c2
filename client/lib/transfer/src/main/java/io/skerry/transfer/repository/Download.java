package io.skerry.transfer.repository;

import java.io.IOException;
import java.util.Optional;

/// An entry that is about to be created or replaced on a local disk. The functions are called only
/// for the few entries that matter.
///
/// @param ownership returns whether nobody but the user can have written the entry
public record Download(Kind kind, Reader content, Ownership ownership) {
  /// A special file counts as a link.
  public enum Kind {
    FILE,
    DIRECTORY,
    LINK
  }

  /// Reads exactly the version that will be stored.
  public interface Reader {
    /// Returns empty if the file is larger than `maxBytes`, or its content is unknown.
    Optional<byte[]> read(int maxBytes) throws IOException;
  }

  /// Examines the source.
  public interface Ownership {
    boolean isOwn() throws IOException;
  }
}
