package io.skerry.console.files;

import io.skerry.transfer.VersionDiff.Kind;
import java.nio.charset.StandardCharsets;

/// The start of a file or unified diff. It is sent inside JSON, so a browser never renders it.
///
/// @param kind files that are `TOO_LARGE` have not been compared
record Excerpt(Kind kind, String text, boolean truncated) {
  static final int MAX_BYTES = 256 << 10;
  private static final int MAX_LINES = 3_000;

  static Excerpt of(Kind kind, byte[] data) {
    int end = 0;
    for (int lines = 0; end < Math.min(data.length, MAX_BYTES) && lines < MAX_LINES; end++) {
      lines += data[end] == '\n' ? 1 : 0;
    }
    return new Excerpt(kind, new String(data, 0, end, StandardCharsets.UTF_8), end < data.length);
  }
}
