package io.skerry.localcluster.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which traffic the proxy in front of node s1 forwards or delays during a partition.
class FaultProxyTest {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int NO_DATA_MILLIS = 300;
  private static final Map<String, Long> THIS_IS_M1 = Map.of("m1", ProcessHandle.current().pid());

  private final Partitions partitions = new Partitions();
  private ServerSocket echo = unbound();
  private int port;

  private static ServerSocket unbound() {
    try {
      return new ServerSocket();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void startServer() throws IOException {
    echo = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    try (ServerSocket free = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Thread.ofVirtual().start(this::serve);
  }

  @AfterEach
  void stopServer() throws IOException {
    echo.close();
  }

  private void serve() {
    while (!echo.isClosed()) {
      try {
        Socket caller = echo.accept();
        Thread.ofVirtual().start(() -> echoBack(caller));
      } catch (IOException e) {
        return; // the test closed the socket
      }
    }
  }

  private static void echoBack(Socket caller) {
    try (caller) {
      caller.getInputStream().transferTo(caller.getOutputStream());
    } catch (IOException e) {
      // The client disconnected.
    }
  }

  private FaultProxy startProxy(Map<String, Long> processes) throws IOException {
    return partitions.proxy("s1", port, echo.getLocalPort(), () -> processes);
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static int roundTrip(Socket socket, int value) throws IOException {
    socket.getOutputStream().write(value);
    return socket.getInputStream().read();
  }

  private static void assertNoData(Socket socket) throws IOException {
    socket.setSoTimeout(NO_DATA_MILLIS);
    assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }

  @Test
  void trafficToIsolatedNodeIsDelayedUntilPartitionHeals() throws IOException {
    try (FaultProxy proxy = startProxy(THIS_IS_M1);
        Socket socket = connect()) {
      assertEquals("127.0.0.1:" + port, proxy.address());
      assertEquals(1, roundTrip(socket, 1));

      partitions.setIsolated(Set.of("s1"));
      socket.getOutputStream().write(2);
      assertNoData(socket);

      partitions.setIsolated(Set.of());
      assertEquals(2, socket.getInputStream().read());
    }
  }

  @Test
  void newConnectionsFromIsolatedNodeStall() throws IOException {
    partitions.setIsolated(Set.of("m1"));
    try (FaultProxy proxy = startProxy(THIS_IS_M1);
        Socket socket = connect()) {
      socket.getOutputStream().write(3);
      assertNoData(socket);

      partitions.setIsolated(Set.of("s2"));
      assertEquals(3, socket.getInputStream().read(), proxy.address());
    }
  }

  @Test
  void clientsCanReachIsolatedNode() throws IOException {
    partitions.setIsolated(Set.of("s1"));
    try (FaultProxy proxy = startProxy(Map.of());
        Socket socket = connect()) {
      assertEquals(4, roundTrip(socket, 4), proxy.address());
    }
  }

  @Test
  void serverCloseIsPropagated() throws IOException {
    try (FaultProxy proxy = startProxy(THIS_IS_M1);
        Socket socket = connect()) {
      assertEquals(5, roundTrip(socket, 5), proxy.address());
      socket.shutdownOutput();
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void identifiesProcessThatOwnsSocket() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      int serverPort = server.getLocalPort();
      String connect = "exec 3<>/dev/tcp/127.0.0.1/" + serverPort + "; read -r line <&3";
      Process other = new ProcessBuilder("bash", "-c", connect).start();
      try (Socket accepted = server.accept()) {
        Map<String, Long> processes =
            Map.of("m1", ProcessHandle.current().pid(), "m2", other.pid());
        Optional<SocketOwners.Caller> caller =
            SocketOwners.of(accepted.getPort(), serverPort, processes);
        assertEquals(Optional.of(new SocketOwners.Caller(Optional.of("m2"))), caller);
      } finally {
        other.destroyForcibly().waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }
}
