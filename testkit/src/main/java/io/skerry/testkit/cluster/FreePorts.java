package io.skerry.testkit.cluster;

import io.skerry.provision.local.PortRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reserves free loopback ports for one cluster until closed, so that a server can start late or
/// restart on its port. Each test JVM has an exclusive port range below the ephemeral ports.
public final class FreePorts implements AutoCloseable {
  private static final int FIRST = Integer.getInteger("skerry.test.firstPort", 20_000);
  private static final int RANGE = 1_000;
  private static final int RANGES = 12;

  /// The lock on this process's range, released when the process exits.
  private static @Nullable FileLock rangeLock;

  private static final PortRange PROCESS_RANGE = claimRange();

  private final List<Integer> reserved;
  private final Iterator<Integer> ports;

  /// Reserves `count` ports.
  public FreePorts(int count) {
    reserved = Stream.generate(PROCESS_RANGE::allocate).limit(count).toList();
    ports = reserved.iterator();
  }

  /// Returns the next unused port of this reservation.
  public int next() {
    return ports.next();
  }

  /// Releases all ports of this reservation.
  @Override
  public void close() {
    reserved.forEach(PROCESS_RANGE::release);
  }

  private static PortRange claimRange() {
    String user = System.getProperty("user.name");
    Path dir = Path.of(System.getProperty("java.io.tmpdir"), "skerry-test-ports-" + user);
    try {
      Files.createDirectories(dir);
      for (int i = 0; i < RANGES; i++) {
        int first = FIRST + i * RANGE;
        FileChannel file =
            FileChannel.open(
                dir.resolve(Integer.toString(first)),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        rangeLock = file.tryLock();
        if (rangeLock != null) {
          return new PortRange(first, RANGE);
        }
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new IllegalStateException(
        "all test port ranges are in use; see the lock files in " + dir);
  }
}
