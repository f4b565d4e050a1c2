package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a mount's FUSE request counters.
final class MountRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int PROBES = 20;

  private MountRequests() {}

  /// Returns the number of completed requests with the given opcode name.
  static long count(Path dir, String opcode) throws IOException {
    UserDefinedFileAttributeView view =
        Files.getFileAttributeView(dir, UserDefinedFileAttributeView.class);
    ByteBuffer value = ByteBuffer.allocate(4096);
    view.read("skerry.requests", value);
    String counters = new String(value.array(), 0, value.position(), StandardCharsets.UTF_8);
    Matcher matcher = Pattern.compile("\\b" + opcode + "=(\\d+)").matcher(counters);
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  /// Waits until the kernel serves the file's attributes from its cache, without GETATTR requests.
  static void awaitCached(FileChannel channel, Path dir) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          channel.size();
          long before = count(dir, "GETATTR");
          for (int i = 0; i < PROBES; i++) {
            channel.size();
          }
          return count(dir, "GETATTR") == before;
        });
  }
}
