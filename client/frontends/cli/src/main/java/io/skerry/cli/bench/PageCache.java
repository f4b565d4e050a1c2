package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Controls this machine's page cache, which the servers of a local cluster share.
final class PageCache {
  private static final Path DROP_CACHES = Path.of("/proc/sys/vm/drop_caches");
  private static final long SYNC_SECONDS = 120;

  private PageCache() {}

  static void checkDroppable() {
    if (!Files.isWritable(DROP_CACHES)) {
      throw CommandException.of("--cold needs write access to " + DROP_CACHES + "; run as root");
    }
  }

  /// Flushes dirty pages, so that writeback from one phase does not slow the next.
  static void sync() throws IOException, InterruptedException {
    Process sync = new ProcessBuilder("sync").start();
    if (!sync.waitFor(SYNC_SECONDS, TimeUnit.SECONDS)) {
      sync.destroy();
      throw CommandException.of("sync did not finish within " + SYNC_SECONDS + " s");
    }
  }

  static void drop() throws IOException, InterruptedException {
    sync();
    Files.writeString(DROP_CACHES, "3\n");
  }
}
