package io.skerry.client.config;

import java.nio.file.Path;

/// Where a client keeps what it has read of files, sealed as storage nodes have it: nobody can read
/// it there who may not read the files. Several clients may use one directory at the same time, for
/// any clusters. It may lie on a file system in memory.
///
/// @param directory is made if it does not exist
/// @param bytes that it may take, 64 MiB at least; the longest unread goes first
public record ContentCache(Path directory, long bytes) {
  private static final long MIN_BYTES = 64L << 20;

  public ContentCache {
    if (bytes < MIN_BYTES) {
      throw new IllegalArgumentException(
          "a content cache of " + bytes + " bytes is smaller than " + MIN_BYTES);
    }
  }
}
