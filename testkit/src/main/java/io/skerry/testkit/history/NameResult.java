package io.skerry.testkit.history;

import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of a [NameOperation].
public sealed interface NameResult {
  /// Success without a value.
  record Done() implements NameResult {}

  /// The ID of the created or looked-up inode.
  record Found(long inode) implements NameResult {}

  /// A directory listing that maps names to inode IDs.
  record Listed(SortedMap<String, Long> inodes) implements NameResult {
    public Listed {
      inodes = Collections.unmodifiableSortedMap(new TreeMap<>(inodes));
    }
  }

  record Refused(ErrorCode code) implements NameResult {}
}
