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

/// A group's proof of how far it has come, which the node shows it again (ADR 0133). The group
/// passes over one that is damaged, and an older one is still true, so its file is written rarely
/// and not synced. Used by one thread.
final class ProgressTokenFile {
  private static final Logger log = LoggerFactory.getLogger(ProgressTokenFile.class);
  private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_BYTES = 256;

  private final DataDirectory disk;
  private final Path file;
  private ByteString mark = ByteString.EMPTY;
  private volatile ByteString written = ByteString.EMPTY;
  private long dueNanos = System.nanoTime();

  ProgressTokenFile(DataDirectory disk, int group) {
    this.disk = disk;
    this.file = disk.directory().resolve("mark-" + group);
  }

  /// Takes up that of an earlier process.
  void load() {
    disk.note(
        () -> {
          try (InputStream in = Files.newInputStream(file)) {
            written = ByteString.copyFrom(in.readNBytes(MAX_BYTES));
          } catch (IOException e) {
            log.atDebug().addKeyValue("why", e.toString()).log("no-mark");
          }
        });
    mark = written;
  }

  ByteString get() {
    return mark;
  }

  /// @param next empty for none
  void keep(ByteString next) {
    if (next.isEmpty()) {
      return;
    }
    mark = next;
    if (!next.equals(written) && System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + WRITE_NANOS;
      disk.note(() -> write(next));
    }
  }

  /// In place: that takes no room, and a crash leaves the one before.
  private void write(ByteString next) {
    try {
      Files.write(file, next.toByteArray(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      written = next;
    } catch (IOException e) {
      log.atWarn().addKeyValue("why", e.toString()).log("mark-not-written");
    }
  }
}
