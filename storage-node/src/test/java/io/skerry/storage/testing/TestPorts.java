package io.skerry.storage.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/// Allocates free loopback ports, each at most once. The ports are below the ephemeral range, so an
/// outgoing connection cannot take one before its server starts.
public final class TestPorts {
  private static final int FIRST = 15_000;
  private static final int MAX_ATTEMPTS = 2_000;
  private static final int PROCESSES = 100;
  private static final int PORTS_PER_PROCESS = 20;

  /// The starting port depends on the PID, which makes collisions between processes unlikely.
  private static final AtomicInteger NEXT =
      new AtomicInteger(
          FIRST + (int) (ProcessHandle.current().pid() % PROCESSES) * PORTS_PER_PROCESS);

  private TestPorts() {}

  public static int next() throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      int port = NEXT.getAndIncrement();
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return port;
      } catch (BindException e) {
        // The port is in use; try the next one.
      }
    }
    throw new IOException("no free port at " + FIRST + " or above");
  }
}
