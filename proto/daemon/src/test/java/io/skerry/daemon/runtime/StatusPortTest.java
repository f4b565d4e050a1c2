package io.skerry.daemon.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class StatusPortTest {
  private static Socket send(StatusPort to, String request) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port());
    socket.setSoTimeout(30_000);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return socket;
  }

  private static String readResponse(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void incompleteRequestsAreClosedAndOthersServed() throws Exception {
    try (StatusPort port = new StatusPort(new HostPort("127.0.0.1", freePort()));
        var _ = port.publish(pages(Optional.empty()));
        Socket one = send(port, "GET /");
        Socket two = send(port, "GET /");
        Socket complete = send(port, "GET /health HTTP/1.0\r\n\r\n")) {
      assertTrue(readResponse(complete).startsWith("HTTP/1.1 503"));
      assertEquals("", readResponse(one) + readResponse(two));
    }
  }

  @Test
  void livenessHoldsWhileReadinessFollowsTheServer() throws Exception {
    try (StatusPort port = new StatusPort(new HostPort("127.0.0.1", freePort()))) {
      assertProbes(port, "503 the server is starting or stopping");
      try (var _ = port.publish(pages(Optional.of("no leader")))) {
        assertProbes(port, "503 no leader");
      }
      try (var _ = port.publish(pages(Optional.empty()))) {
        assertProbes(port, "200 ok");
      }
      assertProbes(port, "503 the server is starting or stopping");
    }
  }

  private static StatusPort.Pages pages(Optional<String> unreadyReason) {
    return new StatusPort.Pages(() -> Map.of("status", "failed"), () -> unreadyReason, () -> "");
  }

  private static void assertProbes(StatusPort port, String readiness) throws IOException {
    assertEquals("200 ok", get(port, "/livez"));
    assertEquals(readiness, get(port, "/readyz"));
  }

  private static String get(StatusPort port, String path) throws IOException {
    try (Socket socket = send(port, "GET " + path + " HTTP/1.0\r\n\r\n")) {
      return readResponse(socket).replaceFirst("(?s)HTTP/1.1 (\\d+).*\r\n", "$1 ").strip();
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket any = new ServerSocket(0)) {
      return any.getLocalPort();
    }
  }
}
