package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
  private static final int RECALLS = 3;

  /// The kernel caches attributes only while at least this much of the server's lease remains.
  private static final Duration MIN_REMAINING_LEASE = Duration.ofMillis(300);

  interface Step {
    void run(int round) throws IOException;
  }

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

  /// Repeats a change of a cached file until it has several times completed before the mount's
  /// lease could expire, which shows that the mount acknowledges recalls. A stall costs a round.
  static void awaitAcknowledgedRecalls(FileChannel channel, Path dir, Step change, Step check)
      throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.multipliedBy(3).toNanos();
    int acknowledged = 0;
    for (int round = 1; acknowledged < RECALLS; round++) {
      assertTrue(System.nanoTime() - deadline < 0, "mutations waited for lease expiry");
      awaitCached(channel, dir);
      long startNanos = System.nanoTime();
      change.run(round);
      acknowledged += System.nanoTime() - startNanos < MIN_REMAINING_LEASE.toNanos() ? 1 : 0;
      check.run(round);
    }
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
