package io.skerry.daemon.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.transport.net.ChannelResolver;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderClientTest {
  /// gRPC throws this when it schedules a deadline on an event loop that has been shut down.
  @Test
  void rejectedExecutionDuringShutdownIsUnavailable(@TempDir Path directory) {
    ManagedChannel channel =
        ChannelResolver.builderFor("127.0.0.1:1", "metadata").usePlaintext().build();
    try {
      var leader =
          new LeaderClient(
              _ -> channel, new PersistedServerList(List.of("127.0.0.1:1"), directory));
      StatusRuntimeException failure =
          assertThrows(
              StatusRuntimeException.class,
              () ->
                  leader.call(_ -> {
                    throw new RejectedExecutionException("event executor terminated");
                  }));
      assertEquals(Status.Code.UNAVAILABLE, failure.getStatus().getCode());
    } finally {
      channel.shutdownNow();
    }
  }
}
