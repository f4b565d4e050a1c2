package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.metadata.raft.transport.EntryQueue.Append;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that append timeouts allow for low-bandwidth links.
final class AppendStreamTest {
  private static Append entries(int bytes) {
    AppendEntriesRequest.Builder request =
        AppendEntriesRequest.newBuilder().setData(ByteString.copyFrom(new byte[bytes]));
    return new Append(request.buildPartial(), List.of(), 4_000);
  }

  private static long after(long nanos, int seconds) {
    return nanos + TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void timeoutStartsAtHeadOfQueueAndScalesWithSize() throws IOException {
    try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(unresponsive.getLocalSocketAddress())
              .usePlaintext()
              .build();
      try {
        AppendStream stream = AppendStream.open(channel, new Endpoint("peer", 1));
        long sent = System.nanoTime();
        assertTrue(stream.send(entries(1 << 20)) && stream.send(entries(0)));
        assertFalse(stream.isOverdue(after(sent, 20)));
        assertTrue(stream.isOverdue(after(System.nanoTime(), 21)));

        long respondedAt = System.nanoTime();
        stream.onNext(new Envelope(1, AppendEntriesResponse.getDefaultInstance()));
        assertFalse(stream.isOverdue(after(respondedAt, 4)));
        assertTrue(stream.isOverdue(after(System.nanoTime(), 5)));
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
