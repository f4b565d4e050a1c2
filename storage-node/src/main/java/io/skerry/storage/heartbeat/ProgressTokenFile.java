package io.skerry.storage.heartbeat;

import com.google.protobuf.ByteString;
import io.skerry.storage.store.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a metadata group's progress token, which the node sends back so that the group can detect
/// a rollback (ADR 0027). A corrupt token is ignored and an older one remains valid, so the file is
/// written rarely and not synced. Not thread-safe.
final class ProgressTokenFile {
  private static final Logger log = LoggerFactory.getLogger(ProgressTokenFile.class);
  private static final long WRITE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_BYTES = 256;

  private final DataDirectory disk;
  private final Path file;
  private ByteString token = ByteString.EMPTY;
  private volatile ByteString written = ByteString.EMPTY;
  private long dueNanos = System.nanoTime();

  ProgressTokenFile(DataDirectory disk, int group) {
    this.disk = disk;
    this.file = disk.directory().resolve("mark-" + group);
  }

  /// Loads the token saved before the last restart.
  void load() {
    disk.runBestEffort(
        () -> {
          try (InputStream in = Files.newInputStream(file)) {
            written = ByteString.copyFrom(in.readNBytes(MAX_BYTES));
          } catch (IOException e) {
            log.atDebug().addKeyValue("error", e.toString()).log("no saved progress token");
          }
        });
    token = written;
  }

  ByteString get() {
    return token;
  }

  /// @param next the new token; ignored if empty
  void update(ByteString next) {
    if (next.isEmpty()) {
      return;
    }
    token = next;
    if (!next.equals(written) && System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + WRITE_INTERVAL_NANOS;
      disk.runBestEffort(() -> write(next));
    }
  }

  /// Overwrites in place, which needs no free space and leaves the previous token after a crash.
  private void write(ByteString next) {
    try {
      Files.write(file, next.toByteArray(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      written = next;
    } catch (IOException e) {
      log.atWarn().addKeyValue("error", e.toString()).log("cannot save progress token");
    }
  }
}
