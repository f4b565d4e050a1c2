package io.skerry.fuse.protocol;

import java.util.function.LongConsumer;

/// What the kernel may have to drop of a file before it gets an answer.
public interface OldPages {
  /// In place of a first byte: no page, only the attributes, which go with every drop.
  long ATTRIBUTES_ONLY = -1;

  /// Called on a thread that may wait.
  ///
  /// @param kernel drops the pages from a byte on, and returns when they are gone
  void drop(LongConsumer kernel);
}
