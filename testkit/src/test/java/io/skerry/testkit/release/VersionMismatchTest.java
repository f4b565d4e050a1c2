package io.skerry.testkit.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Release;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.ProtocolVersion;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Calls each port with the headers of other releases.
@ExtendWith(SharedCluster.class)
final class VersionMismatchTest {
  private static final String SERVER = " and the server runs " + Release.version();

  /// @param method fails for an empty request even if the versions match
  private record Port(Role role, String address, MethodDescriptor<?, ?> method) {}

  @Test
  void everyPortChecksTheVersionFirst(LocalCluster cluster) throws IOException {
    String main = cluster.metadataServers().getFirst();
    String storage = cluster.server("s1").node().address();
    for (Port port :
        List.of(
            new Port(Role.METADATA, main, SessionServiceGrpc.getRenewSessionMethod()),
            new Port(Role.METADATA, cluster.joinAddress("m1"), JoinServiceGrpc.getJoinMethod()),
            new Port(Role.STORAGE, storage, ChunkServiceGrpc.getReadMethod()))) {
      assertMismatch(call(cluster, port, ""), "unknown version" + SERVER + "; upgrade this");
      assertMismatch(call(cluster, port, "0.0.9 0 0"), "0.0.9" + SERVER + "; upgrade this");
      assertMismatch(
          call(cluster, port, "9.0.0 99 98"), "9.0.0" + SERVER + "; upgrade the cluster");
      assertNotEquals(
          ErrorCode.INCOMPATIBLE_VERSION.number(),
          call(cluster, port, "9.0.0 99 1 new-field").getCode());
    }
  }

  @Test
  void upgradeShowsTheVersionOfEachServer(LocalCluster cluster, @TempDir Path home)
      throws IOException {
    String table = CliRun.of(cluster, home, List.of("admin")).succeed("upgrade");
    for (String server : List.of("metadata/m1", "storage/s1")) {
      assertTrue(table.replaceAll(" +", " ").contains(server + ' ' + Release.version()), table);
    }
  }

  private static void assertMismatch(ErrorDetail error, String text) {
    assertEquals(ErrorCode.INCOMPATIBLE_VERSION.number(), error.getCode(), error::toString);
    assertTrue(error.getMessage().contains(text), error::toString);
  }

  private static ErrorDetail call(LocalCluster cluster, Port port, String version)
      throws IOException {
    Metadata headers = new Metadata();
    if (!version.isEmpty()) {
      headers.put(ProtocolVersion.HEADER, version);
    }
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(port.address())
            .sslContext(TlsContexts.client(cluster.config("alice", "a").tls()))
            .overrideAuthority(ServerNames.ofRole(port.role()))
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      var method =
          ClusterServiceGrpc.getHealthMethod().toBuilder()
              .setFullMethodName(port.method().getFullMethodName())
              .build();
      var call =
          channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)));
      var failure =
          assertThrows(
              StatusRuntimeException.class,
              () -> ClientCalls.blockingUnaryCall(call, HealthRequest.getDefaultInstance()));
      return ErrorTrailer.detail(failure).orElseThrow(() -> failure);
    } finally {
      channel.shutdownNow();
    }
  }
}
