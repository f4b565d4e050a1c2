package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.provision.NodeFiles;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// P5: metadata servers and storage nodes reject a revoked certificate.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5RevocationTest {
  /// Maximum time for a revocation to take effect (P5).
  private static final Duration REVOCATION_BOUND = Duration.ofSeconds(60);

  private static final Duration TOKEN_TTL = Duration.ofMinutes(5);
  private static final int LENGTH = 4_000_000;

  /// Enough calls for the client to open a multiplexed stream, which revocation must also close.
  private static final int CALLS_ON_ONE_STREAM = 40;

  @Test
  void revokedUserIsRejectedEverywhereAndCanRejoin(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/for-carol", Contents.of(1, LENGTH));
      admin.cluster().createUser("carol", 0, List.of());
      ClientConfig first = join(cluster, token(admin));
      String unused = token(admin);
      try (Skerry carol = Skerry.connect(first);
          FileReader reader = carol.files().open("/demo/for-carol")) {
        assertEquals(1, reader.read(0, new byte[1], 0, 1));
        for (int i = 0; i < CALLS_ON_ONE_STREAM; i++) {
          carol.files().stat("/demo/for-carol");
        }

        RawBlockRead rawRead = RawBlockRead.open(first, cluster, "for-carol");
        rawRead.awaitServed();

        admin.cluster().revokeUser("carol");
        awaitRefused(() -> carol.files().stat("/demo/for-carol"));
        awaitRejectedByStorageNode(rawRead);
        awaitRefused(() -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        SkerryException refused = assertThrows(SkerryException.class, () -> join(cluster, unused));
        assertEquals(ErrorCode.TOKEN_REFUSED, refused.errorCode());

        ClientConfig second = join(cluster, token(admin));
        try (Skerry rejoined = Skerry.connect(second)) {
          assertArrayEquals(
              Contents.of(1, LENGTH), Contents.read(rejoined.files(), "/demo/for-carol"));
        }
        awaitRefused(() -> carol.files().list("/demo"));
      }
    }
  }

  @Test
  void newUserInheritsNothingFromDeletedUserOfSameName(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      ClusterAdmin accounts = admin.cluster();
      int uid = accounts.createUser("leaver", 0, List.of()).uid();
      Callable<String> invite =
          () -> accounts.createJoinToken(Role.USER, "leaver", "", "", TOKEN_TTL);
      ClientConfig first = join(cluster, invite.call());
      String unused = invite.call();
      String access = accounts.createAccessToken("leaver", "", TOKEN_TTL).text();
      admin.files().create("/demo/left", CreateOptions.defaults().withMode(0600)).close();
      admin.files().setOwner("/demo/left", Optional.of("leaver"), Optional.empty());
      try (Skerry old = Skerry.connect(first)) {
        Contents.overwrite(old.files(), "/demo/left", Contents.of(1, 200_000));
        RawBlockRead rawRead = RawBlockRead.open(first, cluster, "left");
        rawRead.awaitServed();

        accounts.deleteUser("leaver");
        awaitRejectedByStorageNode(rawRead);
        accounts.createUser("leaver", 0, List.of());
        awaitRefused(() -> old.files().stat("/demo/left"));
      }
      assertFails(ErrorCode.TOKEN_REFUSED, () -> join(cluster, unused));
      assertFails(ErrorCode.TOKEN_REFUSED, () -> TokenLogin.login(access, REVOCATION_BOUND));
      assertFails(
          ErrorCode.NOT_PERMITTED,
          () -> admin.files().impersonate(new PosixUser(uid, uid, List.of())).stat("/demo/left"));
      try (Skerry successor = Skerry.connect(join(cluster, invite.call()))) {
        assertEquals(Integer.toString(uid), successor.files().stat("/demo/left").owner());
        assertFails(ErrorCode.PERMISSION_DENIED, () -> successor.files().open("/demo/left"));
      }
    }
  }

  @Test
  void newUserCannotKeepSessionOfDeletedUser(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      ClusterAdmin accounts = admin.cluster();
      Callable<ClientConfig> create =
          () -> {
            accounts.createUser("twice", 0, List.of());
            return join(cluster, accounts.createJoinToken(Role.USER, "twice", "", "", TOKEN_TTL));
          };
      var open = OpenSessionRequest.getDefaultInstance();
      long session = callRoot(cluster, create.call(), stub -> stub.openSession(open)).getSession();
      accounts.deleteUser("twice");

      ClientConfig successor = create.call();
      var renew = RenewSessionRequest.newBuilder().setSession(session).build();
      await()
          .atMost(REVOCATION_BOUND)
          .untilAsserted(() -> {
            var failure =
                assertThrows(
                    StatusRuntimeException.class,
                    () -> callRoot(cluster, successor, stub -> stub.renewSession(renew)));
            assertEquals(
                ErrorCode.SESSION_LOST.number(),
                ErrorTrailer.detail(failure).orElseThrow().getCode());
          });
    }
  }

  private static <R> R callRoot(
      LocalCluster cluster,
      ClientConfig config,
      Function<SessionServiceGrpc.SessionServiceBlockingStub, R> call)
      throws IOException {
    int leader = Integer.parseInt(cluster.awaitLeader(0).substring(1)) - 1;
    ManagedChannel channel =
        RawBlockRead.channel(
            config, cluster.metadataServers().get(leader), ServerNames.ofRole(Role.METADATA));
    try {
      return call.apply(
          SessionServiceGrpc.newBlockingStub(channel).withDeadlineAfter(REVOCATION_BOUND));
    } finally {
      channel.shutdownNow();
    }
  }

  private static void assertFails(ErrorCode expected, Callable<?> call) {
    assertEquals(expected, assertThrows(SkerryException.class, call::call).errorCode());
  }

  @Test
  void clientReloadsCertificateOnlyForSameUser(LocalCluster cluster, @TempDir Path dir)
      throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createUser("dora", 0, List.of());
      admin.cluster().createUser("emil", 0, List.of());
      NodeFiles.writeIdentity(dir, joined(admin, "dora"));
      try (Skerry dora = Skerry.connect(ClientConfig.ofIdentity(dir, cluster.metadataServers()))) {
        admin.cluster().revokeUser("dora");
        awaitRefused(() -> dora.files().stat("/demo"));

        NodeFiles.writeIdentity(dir, joined(admin, "emil"));
        await()
            .during(Duration.ofSeconds(3))
            .atMost(REVOCATION_BOUND)
            .untilAsserted(() -> assertThrows(SkerryException.class, dora.cluster()::whoAmI));

        NodeFiles.writeIdentity(dir, joined(admin, "dora"));
        await()
            .atMost(REVOCATION_BOUND)
            .ignoreExceptions()
            .until(() -> dora.cluster().whoAmI().name().equals("dora"));
        X509Certificate next =
            Pem.certificates(Files.readString(dir.resolve("certificate.pem"))).getFirst();
        assertEquals(next.getNotAfter().toInstant(), dora.credentialsExpireAt());
      }
    }
  }

  private static JoinedIdentity joined(Skerry admin, String user) throws SkerryException {
    String token = admin.cluster().createJoinToken(Role.USER, user, "a", "r1", TOKEN_TTL);
    return JoinClient.join(token, List.of(), REVOCATION_BOUND);
  }

  @Test
  void administratorCannotRevokeSelf(LocalCluster cluster) {
    try (Skerry admin = cluster.connect("admin")) {
      SkerryException refused =
          assertThrows(SkerryException.class, () -> admin.cluster().revokeUser("admin"));
      assertEquals(ErrorCode.NOT_PERMITTED, refused.errorCode());
      assertTrue(String.valueOf(refused.getMessage()).contains("another administrator"));
    }
  }

  private static String token(Skerry admin) throws SkerryException {
    return admin.cluster().createJoinToken(Role.USER, "carol", "a", "r1", TOKEN_TTL);
  }

  private static ClientConfig join(LocalCluster cluster, String token)
      throws SkerryException, GeneralSecurityException {
    JoinedIdentity joined = JoinClient.join(token, List.of(), REVOCATION_BOUND);
    MutualTls tls =
        new MutualTls(
            Pem.privateKey(joined.privateKey()),
            Pem.certificates(joined.certificateChain()),
            Pem.certificates(joined.ca()).get(0));
    return ClientConfig.of(joined.cluster(), cluster.metadataServers(), tls);
  }

  private static void awaitRefused(Callable<?> call) {
    await()
        .atMost(REVOCATION_BOUND)
        .untilAsserted(() -> {
          SkerryException refused = assertThrows(SkerryException.class, call::call);
          assertEquals(ErrorCode.UNAUTHENTICATED, refused.errorCode(), refused::getMessage);
        });
  }

  /// Waits until the storage node rejects the certificate. An expired capability would yield a
  /// different status.
  private static void awaitRejectedByStorageNode(RawBlockRead read) {
    await()
        .atMost(REVOCATION_BOUND)
        .untilAsserted(() ->
            assertEquals(
                Status.Code.UNAUTHENTICATED,
                assertThrows(StatusRuntimeException.class, read::read).getStatus().getCode()));
  }
}
