package io.skerry.sync.internal.engine.pair;

import io.skerry.proto.content.ContentKind;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Classifies files by their first bytes. It outlives a pass, because every pass examines the held
/// files again. Thread-safe.
public final class ContentSampler {
  private static final int MAX_CACHED = 200_000;

  private final Map<Version, ContentKind> cache = new ConcurrentHashMap<>();

  private record Version(Side side, String path, long id, long stamp, long size) {}

  /// @param unreadable the result for a file that cannot be read, or that has changed
  public ContentKind kind(
      PairContext pair, Side side, String path, Entry file, ContentKind unreadable)
      throws IOException {
    var version = new Version(side, path, file.id(), file.stamp(), file.size());
    ContentKind kind = cache.get(version);
    if (kind == null) {
      try {
        byte[] start = pair.on(side).readStart(path, file, ContentKind.SAMPLE_BYTES);
        kind = ContentKind.of(start, 0, start.length);
      } catch (IOException e) {
        pair.describe(path, e);
        return unreadable;
      }
      if (cache.size() < MAX_CACHED) {
        cache.put(version, kind);
      }
    }
    return kind;
  }

  public void clear() {
    cache.clear();
  }
}
