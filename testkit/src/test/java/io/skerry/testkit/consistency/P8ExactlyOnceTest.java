package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.ServerNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// P8: a request whose response is lost in a leader crash is applied once, and the retry returns
/// the original outcome.
@FaultCluster
class P8ExactlyOnceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static LocalCluster cluster;

  @BeforeAll
  static void start(LocalCluster given) {
    cluster = given;
  }

  @Test
  void retryAfterLostResponseAndFailoverReturnsOriginalOutcome() throws Exception {
    String leader = cluster.awaitLeader(1);
    String address = address(leader);
    try (FaultProxy proxy = FaultProxy.inFrontOf(address);
        Skerry observer = cluster.connect("alice");
        Skerry alice = Skerry.connect(proxiedConfig(proxy, address))) {
      alice.files().createDirectory("/demo/first", 0755);

      proxy.dropReplies();
      CompletableFuture<FileStatus> created =
          CompletableFuture.supplyAsync(() -> {
            try {
              return alice.files().createDirectory("/demo/second", 0755);
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          });
      await().atMost(Duration.ofMinutes(1)).until(() -> observer.files().exists("/demo/second"));
      cluster.kill(leader);

      FileStatus status = created.get(60, TimeUnit.SECONDS);
      assertEquals(observer.files().stat("/demo/second").inode(), status.inode());
    } finally {
      cluster.restart(leader);
    }
  }

  @Test
  void delayedOldRequestIsRejectedAsDuplicateAcrossFailover() throws Exception {
    String leader = cluster.awaitLeader(1);
    long session = onLeader(P8ExactlyOnceTest::openSession);
    long created = onLeader(channel -> mkdir(channel, id(session, 5, 5), "five"));

    assertDuplicate(id(session, 3, 3), "late");
    cluster.kill(leader);
    try {
      assertEquals(created, (long) onLeader(channel -> mkdir(channel, id(session, 5, 5), "five")));
      assertDuplicate(id(session, 3, 3), "late");
      onLeader(channel -> mkdir(channel, id(session, 6, 6), "six"));
      try (Skerry observer = cluster.connect("alice")) {
        assertFalse(observer.files().exists("/demo/late"));
        assertTrue(observer.files().exists("/demo/six"));
      }
    } finally {
      cluster.restart(leader);
    }
  }

  private static void assertDuplicate(RequestId id, String name) {
    StatusRuntimeException refused =
        assertThrows(
            StatusRuntimeException.class, () -> onLeader(channel -> mkdir(channel, id, name)));
    assertEquals(ErrorCode.DUPLICATE, code(refused), refused.getMessage());
  }

  private static RequestId id(long session, long number, long acknowledgedBelow) {
    return RequestId.newBuilder()
        .setSession(session)
        .setNumber(number)
        .setAcknowledgedBelow(acknowledgedBelow)
        .build();
  }

  private static long openSession(ManagedChannel channel) {
    return SessionServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(5, TimeUnit.SECONDS)
        .openSession(OpenSessionRequest.newBuilder().setNamespace("demo").build())
        .getSession();
  }

  /// Creates a directory and returns its inode ID.
  private static long mkdir(ManagedChannel channel, RequestId id, String name) {
    return NamespaceServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(5, TimeUnit.SECONDS)
        .createDirectory(
            CreateDirectoryRequest.newBuilder()
                .setId(id)
                .setDirectory(FileRef.newBuilder().setNamespace("demo").addNames(name))
                .setMode(0755)
                .build())
        .getAttributes()
        .getInode();
  }

  /// Tries each server in turn until the leader responds. Non-retryable errors are rethrown.
  private static <T> T onLeader(Function<ManagedChannel, T> call) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      for (String address : cluster.metadataServers()) {
        ManagedChannel channel = channel(address);
        try {
          return call.apply(channel);
        } catch (StatusRuntimeException e) {
          boolean retryable = ErrorTrailer.detail(e).isEmpty() || code(e).retryable();
          if (!retryable || System.nanoTime() > deadline) {
            throw e;
          }
        } finally {
          channel.shutdownNow();
        }
      }
    }
  }

  private static ManagedChannel channel(String address) {
    try {
      return NettyChannelBuilder.forTarget(address)
          .intercept(VersionCheck.INSTANCE)
          .sslContext(TlsContexts.client(cluster.config("alice", "a").tls()))
          .overrideAuthority(ServerNames.ofRole(Role.METADATA))
          .build();
    } catch (javax.net.ssl.SSLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ErrorCode code(StatusRuntimeException e) {
    return ErrorCode.ofNumber(ErrorTrailer.detail(e).map(ErrorDetail::getCode).orElse(0));
  }

  private static String address(String server) {
    return cluster.metadataServers().get(Integer.parseInt(server.substring(1)) - 1);
  }

  /// Returns a configuration that reaches the leader through the proxy and the other servers
  /// directly.
  private static ClientConfig proxiedConfig(FaultProxy proxy, String leader) {
    ClientConfig direct = cluster.config("alice", "a");
    List<String> servers = new ArrayList<>();
    servers.add(proxy.address());
    cluster.metadataServers().stream().filter(s -> !s.equals(leader)).forEach(servers::add);
    return direct
        .withServers(servers)
        .withCallTimeout(Duration.ofSeconds(45))
        .withLeaderHints(LeaderHints.inMemory());
  }
}
