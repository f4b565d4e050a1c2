package io.skerry.sync.internal.engine.pair;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.internal.folder.FolderEndpoint;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
  @Test
  void aFileThatNeverBecomesQuietWaitsForALimitedTime(@TempDir Path root) throws IOException {
    AtomicLong now = new AtomicLong();
    try (FolderEndpoint folder =
            FolderEndpoint.openReadOnly(root, DiskBackend.LINUX, Optional.empty());
        OutputStream log = Files.newOutputStream(root.resolve("log"))) {
      OpenFiles files = new OpenFiles(folder, now::get);
      for (int upload = 0; upload < 2; upload++) {
        log.write(1);
        assertThrows(OpenFiles.StillWrittenException.class, () -> files.requireQuiet("log"));
        now.addAndGet(OpenFiles.MAX_DELAY.toNanos());
        files.await(Set.of("log"));
        files.requireQuiet("log");
        files.retain(Set.of());
      }
    }
  }
}
