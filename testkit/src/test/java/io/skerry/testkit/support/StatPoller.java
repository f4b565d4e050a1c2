package io.skerry.testkit.support;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A caching client in a separate process, so that tests can pause it. Usage: `StatPoller IDENTITY
/// PATH SERVER...`
///
/// Calls `stat` in a loop and prints `start end mode hits` for each call. The times come from
/// `System.nanoTime`, which is comparable across processes on one machine.
public final class StatPoller {
  private static final long CACHE_BYTES = 8 << 20;

  private StatPoller() {}

  /// Polls until standard output is closed.
  public static void main(String[] arguments) throws IOException {
    List<String> servers = List.of(arguments).subList(2, arguments.length);
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[0]), servers);
    try (Skerry client = Skerry.connect(config.withMetadataCacheBytes(CACHE_BYTES))) {
      while (!System.out.checkError()) {
        long startNanos = System.nanoTime();
        int mode = client.files().stat(arguments[1]).mode();
        long endNanos = System.nanoTime();
        System.out.println(
            startNanos + " " + endNanos + " " + mode + " " + client.metadataCache().hits());
        java.util.concurrent.locks.LockSupport.parkNanos(200_000);
      }
    }
  }
}
