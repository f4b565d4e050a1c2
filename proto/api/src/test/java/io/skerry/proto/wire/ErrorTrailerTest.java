package io.skerry.proto.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ErrorTrailerTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void closedPortReportsOsError() throws IOException {
    try (Socket bound = new Socket()) {
      bound.bind(new InetSocketAddress(LOOPBACK, 0));

      String reason = ErrorTrailer.reason(call(bound.getLocalSocketAddress(), 60_000));

      assertTrue(reason.matches("Connection refused: .*:" + bound.getLocalPort()), reason);
    }
  }

  @Test
  void unresponsivePeerReportsTimeout() throws IOException {
    try (ServerSocket unresponsive = new ServerSocket(0, 1, LOOPBACK)) {
      assertEquals(
          "request timed out",
          ErrorTrailer.reason(call(unresponsive.getLocalSocketAddress(), 100)));
    }
  }

  @Test
  void peerErrorMessageIsPreserved() {
    assertEquals("full", ErrorTrailer.reason(ErrorTrailer.exception(ErrorCode.BUSY, "full")));
    assertEquals(
        ErrorCode.BUSY.text(), ErrorTrailer.reason(ErrorTrailer.exception(ErrorCode.BUSY, "")));
  }

  @Test
  void otherFailuresAreReducedToOneLine() {
    Status closed = Status.UNAVAILABLE.withCause(new ClosedChannelException());

    assertEquals("UNAVAILABLE", ErrorTrailer.reason(closed.asException()));
    assertEquals("closed", ErrorTrailer.reason(closed.withDescription("closed\nby").asException()));
    assertEquals("local failure", ErrorTrailer.reason(new IllegalStateException("local failure")));
  }

  private static StatusRuntimeException call(SocketAddress address, long millis) {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    try {
      return assertThrows(
          StatusRuntimeException.class,
          () ->
              NamespaceServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                  .stat(StatRequest.getDefaultInstance()));
    } finally {
      channel.shutdownNow();
    }
  }
}
