package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// An outage shorter than the call timeout delays a writer but does not fail it.
@Tag("e2e")
final class ShortOutageTest {
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final byte[] BYTES = new byte[200_000];

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m")
            .withSetting("sessionLease", LEASE.toMillis() + "ms")
            .withSetting("sessionGrace", "1s");
    cluster = LocalCluster.start(spec, directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Skerry connectWithTimeout(int seconds) {
    return Skerry.connect(
        cluster.config("alice", "a").withCallTimeout(Duration.ofSeconds(seconds)));
  }

  @Test
  void writesWaitForDownNodesInsteadOfReportingNoSpace() throws Exception {
    cluster.stop("s1");
    cluster.stop("s2");
    cluster.awaitStorageNodesUp(1);
    try (Skerry shortTimeout = connectWithTimeout(3);
        Skerry longTimeout = connectWithTimeout(90)) {
      FutureTask<Long> written = new FutureTask<>(() -> write(longTimeout, "/demo/patient"));
      Thread.ofVirtual().start(written);
      SkerryException refused =
          assertThrows(SkerryException.class, () -> write(shortTimeout, "/demo/hasty"));
      cluster.restart("s1");
      assertEquals(BYTES.length, written.get());
      assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, refused.errorCode());
    }
  }

  private static long write(Skerry client, String path) throws IOException {
    try (FileWriter writer = client.files().create(path, CreateOptions.defaults())) {
      writer.write(BYTES);
    }
    return client.files().stat(path).size();
  }

  @Test
  void p10SessionEndsAfterTheGracePeriod() {
    try (ChannelPool channels = new ChannelPool(cluster.config("bob", "a").tls())) {
      var sessions =
          SessionServiceGrpc.newBlockingStub(
              channels.metadata(cluster.metadataServers().getFirst()).channel());
      OpenSessionRequest.Builder request = OpenSessionRequest.newBuilder().setNamespace("demo");
      OpenSessionReply session = sessions.openSession(request.build());

      await()
          .atMost(LEASE.multipliedBy(15))
          .pollInterval(LEASE.multipliedBy(3)) // polling earlier would renew it
          .untilAsserted(() ->
              assertThrows(
                  StatusRuntimeException.class, () -> sessions.renewSession(renewal(session))));
    }
  }

  private static RenewSessionRequest renewal(OpenSessionReply session) {
    return RenewSessionRequest.newBuilder()
        .setGroup(session.getGroup())
        .setSession(session.getSession())
        .build();
  }
}
