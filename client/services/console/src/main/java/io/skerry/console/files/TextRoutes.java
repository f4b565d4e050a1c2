package io.skerry.console.files;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.transfer.VersionDiff;
import io.skerry.transfer.VersionDiff.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/// Previews and compares files. Content is sent only inside JSON, so a browser never renders it.
final class TextRoutes {
  private static final int MAX_TEXT_BYTES = 256 << 10;
  private static final int MAX_LINES = 3_000;

  /// A comparison of very short lines takes about 40 times this much heap.
  private static final int MAX_COMPARED_BYTES = 1 << 20;

  /// The start of a file or unified diff. Files that are `TOO_LARGE` have not been compared.
  record Excerpt(Kind kind, String text, boolean truncated) {
    static Excerpt of(Kind kind, byte[] data) {
      int end = 0;
      for (int lines = 0; end < Math.min(data.length, MAX_TEXT_BYTES) && lines < MAX_LINES; end++) {
        lines += data[end] == '\n' ? 1 : 0;
      }
      return new Excerpt(kind, new String(data, 0, end, StandardCharsets.UTF_8), end < data.length);
    }
  }

  /// The query timeout bounds the wait for a permit.
  private final Semaphore comparisons = new Semaphore(1);

  private final FileSystem files;

  TextRoutes(FileSystem files) {
    this.files = files;
  }

  void register(Routes routes) {
    routes.get("/api/files/preview", this::preview);
    routes.get("/api/files/diff", this::diff);
  }

  private Excerpt preview(Call call) throws IOException {
    try (FileReader reader = ClusterPath.of(call).open(files, call.optionalQuery("version"));
        InputStream in = reader.stream(0, MAX_TEXT_BYTES + 1)) {
      byte[] data = in.readAllBytes();
      return VersionDiff.isBinary(data)
          ? new Excerpt(Kind.BINARY, "", false)
          : Excerpt.of(Kind.TEXT, data);
    }
  }

  private Excerpt diff(Call call) throws IOException {
    try (FileReader before =
            ClusterPath.parse(call.query("oldPath")).open(files, call.optionalQuery("oldVersion"));
        FileReader after = ClusterPath.of(call).open(files, call.optionalQuery("version"))) {
      if (Math.max(before.size(), after.size()) > MAX_COMPARED_BYTES) {
        return new Excerpt(Kind.TOO_LARGE, "", false);
      }
      comparisons.acquire();
      try {
        VersionDiff diff = VersionDiff.of(before, after);
        ByteArrayOutputStream hunks = new ByteArrayOutputStream();
        diff.writeHunks(hunks);
        return Excerpt.of(diff.kind(), hunks.toByteArray());
      } finally {
        comparisons.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the comparison was interrupted");
    }
  }
}
