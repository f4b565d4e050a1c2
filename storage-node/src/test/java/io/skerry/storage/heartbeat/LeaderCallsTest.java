package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.daemon.heartbeat.KeptServers;
import io.skerry.proto.types.Role;
import io.skerry.storage.testing.TestAuthority;
import io.skerry.storage.transfer.PeerChannels;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderCallsTest {
  /// gRPC throws this where it sets the deadline of a call, if its threads have just ended.
  @Test
  void aCallThatMeetsTheEndOfItsNodeFailsLikeAnyOther(@TempDir Path folder) throws Exception {
    KeptServers servers = new KeptServers(List.of("127.0.0.1:1"), folder, new ServersLog());
    try (PeerChannels channels =
        new PeerChannels(new TestAuthority("c1").issue(Role.STORAGE, "s1"), "leaders")) {
      LeaderCalls leader = new LeaderCalls(channels, servers);
      StatusRuntimeException failure =
          assertThrows(
              StatusRuntimeException.class,
              () ->
                  leader.call(
                      _ -> {
                        throw new RejectedExecutionException("event executor terminated");
                      }));
      assertEquals(Status.Code.UNAVAILABLE, failure.getStatus().getCode());
    }
  }
}
