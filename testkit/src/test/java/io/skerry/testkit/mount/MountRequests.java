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

/// What the kernel has asked a mount, as the mount counts it.
final class MountRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int LOOKS = 20;

  private MountRequests() {}

  /// How many requests of a kind have been answered.
  static long count(Path dir, String kind) throws IOException {
    UserDefinedFileAttributeView view =
        Files.getFileAttributeView(dir, UserDefinedFileAttributeView.class);
    ByteBuffer value = ByteBuffer.allocate(4096);
    view.read("skerry.requests", value);
    String said = new String(value.array(), 0, value.position(), StandardCharsets.UTF_8);
    Matcher found = Pattern.compile("\\b" + kind + "=(\\d+)").matcher(said);
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  /// Looks until the kernel has an answer that it gives without asking.
  static void awaitKept(FileChannel open, Path dir) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              open.size();
              long before = count(dir, "GETATTR");
              for (int i = 0; i < LOOKS; i++) {
                open.size();
              }
              return count(dir, "GETATTR") == before;
            });
  }
}
