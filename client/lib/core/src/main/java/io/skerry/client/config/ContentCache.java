package io.skerry.client.config;

import java.nio.file.Path;

/// Settings for the on-disk cache of file data. Blocks stay encrypted, so the cache is unreadable
/// without access to the files. Clients of any cluster may share a directory concurrently, and it
/// may be on tmpfs.
///
/// @param directory the cache directory; created if missing
/// @param bytes maximum size, at least 64 MiB; the least recently used chunks are evicted
public record ContentCache(Path directory, long bytes) {
  private static final long MIN_BYTES = 64L << 20;

  public ContentCache {
    if (bytes < MIN_BYTES) {
      throw new IllegalArgumentException(
          "a content cache of " + bytes + " bytes is below the minimum of " + MIN_BYTES);
    }
  }
}
