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
    try (StatusPort port =
            new StatusPort(
                new HostPort("127.0.0.1", freePort()), () -> Map.of("status", "failed"), () -> "");
        Socket one = send(port, "GET /");
        Socket two = send(port, "GET /");
        Socket complete = send(port, "GET /health HTTP/1.0\r\n\r\n")) {
      assertTrue(readResponse(complete).startsWith("HTTP/1.1 503"));
      assertEquals("", readResponse(one) + readResponse(two));
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket any = new ServerSocket(0)) {
      return any.getLocalPort();
    }
  }
}
