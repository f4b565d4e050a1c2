package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.fuse.linux.MountPoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the Linux behavior that dentry leases rely on. Cache timeouts are long enough that
/// nothing expires during the test.
@Tag("e2e")
final class RealKernelTest {
  private static final long ACK_MARKER = Long.MIN_VALUE | 7;
  private static final int TIMEOUT_SECONDS = 60;

  private final AtomicInteger lookups = new AtomicInteger();
  private final CompletableFuture<Long> forgotten = new CompletableFuture<>();

  private static NodeAttributes directory(long inode) {
    return new NodeAttributes(
        inode, 0, 0, 040755, 2, 0, 0, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);
  }

  private void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    switch (operation) {
      case Operation.GetAttributes _ -> reply.attributesWithTimeout(directory(header.node()));
      case Operation.OpenDirectory _ -> reply.opened(1, 0);
      case Operation.ReadDirectory read when read.offset() == 0 -> {
        reply.leasedEntry(2, directory(2));
        reply.directoryEntry(new Reply.DirectoryEntry(2, "a", 4), 1, read.size());
        reply.ackMarker(ACK_MARKER);
        reply.directoryEntry(new Reply.DirectoryEntry(3, "b", 4), 2, read.size());
      }
      case Operation.ReadDirectory _, Operation.ReleaseDirectory _ -> {}
      case Operation.Forget _ -> forgotten.complete(header.node());
      case Operation.Lookup _ -> {
        lookups.incrementAndGet();
        reply.entry(2, directory(2));
      }
      default -> throw new FuseException(Errno.ENOSYS);
    }
  }

  private static void run(String script, Path dir) throws Exception {
    Process process = new ProcessBuilder("sh", "-c", script, dir.toString()).start();
    assertTrue(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(0, process.exitValue(), script);
  }

  @Test
  void kernelAcknowledgesListingAndCachesDentriesUntilInvalidated(@TempDir Path dir)
      throws Exception {
    String probe = "test -c /dev/fuse && : <>/dev/fuse && command -v fusermount3";
    assumeTrue(
        new ProcessBuilder("sh", "-c", probe).start().waitFor() == 0,
        "needs fusermount3, and read and write access to /dev/fuse");
    MountPoint mountPoint = new MountPoint(dir);
    FuseServer server =
        new FuseServer(
            mountPoint.mount("test", Set.of()), Duration.ofHours(1), this::handle, _ -> {});
    try {
      server.start(2);
      run("test \"$(ls -m \"$0\")\" = 'a, b' && test -d \"$0/a\"", dir);
      assertEquals(ACK_MARKER, forgotten.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      assertEquals(0, lookups.get());
      server.kernelCache().invalidateDentry(1, "a").get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      run("test -d \"$0/a\"", dir);
      assertEquals(1, lookups.get());
    } finally {
      mountPoint.unmount(/* lazily= */ true);
      server.awaitTermination(Duration.ofSeconds(TIMEOUT_SECONDS));
      server.close();
    }
  }
}
