package io.skerry.metadata.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.security.Vault;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListKeysRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.HealthMessages;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an outage of the Transit engine that holds the master key. File operations continue,
/// server starts and namespace creation fail, and health reports the problem.
final class KeyServiceOutageTest {
  @TempDir Path directory;
  private long requestNumber;

  private RequestId id(long session) {
    requestNumber++;
    return RequestId.newBuilder()
        .setSession(session)
        .setNumber(requestNumber)
        .setAcknowledgedBelow(requestNumber)
        .build();
  }

  private static long session(LocalServers servers, String namespace) throws Exception {
    OpenSessionRequest request = OpenSessionRequest.newBuilder().setNamespace(namespace).build();
    return servers.onLeader(
        servers.admin(),
        channel -> SessionServiceGrpc.newBlockingStub(channel).openSession(request).getSession());
  }

  private void createNamespace(LocalServers servers, long session, String name) throws Exception {
    CreateNamespaceRequest request =
        CreateNamespaceRequest.newBuilder().setId(id(session)).setName(name).build();
    var _ =
        servers.onLeader(
            servers.admin(),
            channel -> ClusterServiceGrpc.newBlockingStub(channel).createNamespace(request));
  }

  /// Creates a file and asserts that the response contains its key.
  private void createFile(LocalServers servers, long session, String name) throws Exception {
    CreateFileRequest request =
        CreateFileRequest.newBuilder()
            .setId(id(session))
            .setFile(FileRef.newBuilder().setNamespace("demo").addNames(name))
            .setMode(0644)
            .build();
    int bytes =
        servers.onLeader(
            servers.admin(),
            channel ->
                NamespaceServiceGrpc.newBlockingStub(channel)
                    .createFile(request)
                    .getKey()
                    .getKey()
                    .size());
    assertEquals(32, bytes);
  }

  private static boolean allServersReportMasterKey(LocalServers servers) throws Exception {
    return servers
        .onLeader(
            servers.admin(),
            channel ->
                KeyServiceGrpc.newBlockingStub(channel)
                    .listKeys(ListKeysRequest.getDefaultInstance()))
        .getMaster()
        .getServersList()
        .stream()
        .allMatch(server -> server.getVersion() == 1);
  }

  @Test
  @Tag("e2e")
  void outageBlocksOnlyRestartsAndNewNamespaces() throws Exception {
    try (Vault vault = new Vault(directory)) {
      vault.writeStore(directory.resolve("keys/master.key"));
      try (LocalServers servers = new LocalServers(directory)) {
        runOutageScenario(servers, vault);
      }
    }
  }

  private void runOutageScenario(LocalServers servers, Vault vault) throws Exception {
    servers.startAll();
    long root = session(servers, "");
    createNamespace(servers, root, "demo");
    long demo = session(servers, "demo");
    createFile(servers, demo, "before");
    await().atMost(LocalServers.TIMEOUT).until(() -> allServersReportMasterKey(servers));

    vault.stop();

    createFile(servers, demo, "during");
    StatusRuntimeException refused =
        assertThrows(StatusRuntimeException.class, () -> createNamespace(servers, root, "another"));
    assertEquals(ErrorCode.UNAVAILABLE, LocalServers.code(refused));
    await()
        .atMost(LocalServers.TIMEOUT)
        .until(() ->
            servers
                .onLeader(
                    servers.admin(),
                    channel ->
                        ClusterServiceGrpc.newBlockingStub(channel)
                            .health(HealthRequest.getDefaultInstance()))
                .getProblemsList()
                .stream()
                .anyMatch(problem ->
                    HealthMessages.decode(problem).code() == ProblemCode.MASTER_KEY_UNUSABLE));
    servers.stop("m2");
    StartRefusedException refusal =
        assertThrows(StartRefusedException.class, () -> servers.start("m2"));
    assertEquals(RefusalCode.KEY_SERVICE_UNAVAILABLE, refusal.code(), refusal.line());
  }
}
