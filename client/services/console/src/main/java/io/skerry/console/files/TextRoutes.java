package io.skerry.console.files;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.console.http.Call;
import io.skerry.console.http.Routes;
import io.skerry.transfer.VersionDiff;
import io.skerry.transfer.VersionDiff.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;

/// Compares text files.
final class TextRoutes {
  /// A comparison of very short lines takes about 40 times this much heap.
  private static final int MAX_COMPARED_BYTES = 1 << 20;

  /// Shared by all users, like the heap. The query timeout bounds the wait for a permit.
  private static final Semaphore COMPARISONS = new Semaphore(1);

  private final FileSystem files;

  TextRoutes(FileSystem files) {
    this.files = files;
  }

  void register(Routes routes) {
    routes.get("/api/files/diff", this::diff);
  }

  private Excerpt diff(Call call) throws IOException {
    try (FileReader before =
            ClusterPath.parse(call.query("oldPath")).open(files, call.optionalQuery("oldVersion"));
        FileReader after = ClusterPath.of(call).open(files, call.optionalQuery("version"))) {
      if (Math.max(before.size(), after.size()) > MAX_COMPARED_BYTES) {
        return new Excerpt(Kind.TOO_LARGE, "", false);
      }
      COMPARISONS.acquire();
      try {
        VersionDiff diff = VersionDiff.of(before, after);
        ByteArrayOutputStream hunks = new ByteArrayOutputStream();
        diff.writeHunks(hunks);
        return Excerpt.of(diff.kind(), hunks.toByteArray());
      } finally {
        COMPARISONS.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the comparison was interrupted");
    }
  }
}
