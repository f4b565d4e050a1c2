package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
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
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  @Test
  void aClosedPortIsToldInTheSystemsWords() throws IOException {
    try (Socket taken = new Socket()) {
      taken.bind(new InetSocketAddress(HERE, 0));

      String reason = ErrorTrailer.reason(call(taken.getLocalSocketAddress(), 60_000));

      assertTrue(reason.matches("Connection refused: .*:" + taken.getLocalPort()), reason);
    }
  }

  @Test
  void aSilentPeerHasNotAnswered() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, HERE)) {
      assertEquals(
          "no answer in time", ErrorTrailer.reason(call(silent.getLocalSocketAddress(), 100)));
    }
  }

  @Test
  void aPeerSpeaksForItself() {
    assertEquals("full", ErrorTrailer.reason(ErrorTrailer.exception(ErrorCode.BUSY, "full")));
    assertEquals(
        ErrorCode.BUSY.text(), ErrorTrailer.reason(ErrorTrailer.exception(ErrorCode.BUSY, "")));
  }

  @Test
  void anyOtherFailureHasOneLine() {
    Status closed = Status.UNAVAILABLE.withCause(new ClosedChannelException());

    assertEquals("UNAVAILABLE", ErrorTrailer.reason(closed.asException()));
    assertEquals("closed", ErrorTrailer.reason(closed.withDescription("closed\nby").asException()));
    assertEquals("no call", ErrorTrailer.reason(new IllegalStateException("no call")));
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
