package io.skerry.testkit.cluster;

import io.skerry.localcluster.PortRange;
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

/// Ports of the loopback address that were free a moment ago, kept for one cluster until this is
/// closed: a server that starts late or is down for a while finds its port again. Each process that
/// runs tests has a range of its own as long as it lives. The ranges lie below the ports that the
/// system gives to outgoing connections.
public final class FreePorts implements AutoCloseable {
  private static final int FIRST = 20_000;
  private static final int RANGE = 1_000;
  private static final int RANGES = 12;

  /// Keeps this process's range; released when the process ends.
  private static @Nullable FileLock claim;

  private static final PortRange OF_PROCESS = claimRange();

  private final List<Integer> all;
  private final Iterator<Integer> ports;

  /// @param count so many
  public FreePorts(int count) {
    all = Stream.generate(OF_PROCESS::allocate).limit(count).toList();
    ports = all.iterator();
  }

  /// One that was not given yet.
  public int next() {
    return ports.next();
  }

  /// Others may have them from now on.
  @Override
  public void close() {
    all.forEach(OF_PROCESS::release);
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
        claim = file.tryLock();
        if (claim != null) {
          return new PortRange(first, RANGE);
        }
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new IllegalStateException(
        "all ranges of ports for tests are taken; their claims are in " + dir);
  }
}
