package io.skerry.transfer;

import io.skerry.client.TreeClone;
import io.skerry.proto.types.FileType;

/// Observes a [Transfer]. Methods are called concurrently by its threads and must not throw.
public interface TransferListener {
  /// Reports that an entry was not copied, or lacks an attribute that should have been preserved.
  ///
  /// @param failure a [java.nio.file.FileAlreadyExistsException] if a different file is in the way
  void failed(Throwable failure);

  /// Reports an intentional difference between a copy and its source.
  default void warned(String message) {}

  /// Reports that the share links of a file have ended, because another file replaced it.
  default void linksEnded(String target) {
    warned(target + ": its share link has ended, because another file replaced it");
  }

  /// Reports that an entry was created or, in a dry run, would be.
  default void copied(String source, String target, FileType type) {}

  /// Reports that a whole tree was cloned.
  default void cloned(TreeClone tree) {}

  /// Reports that an existing file was left as it is.
  default void skipped(String target) {}

  /// Reports the size of a file that is about to be copied.
  default void discovered(long bytes) {}

  /// Reports progress within a file.
  ///
  /// @param transferred false for holes and for data that an earlier attempt has copied
  default void advanced(long bytes, boolean transferred) {}
}
