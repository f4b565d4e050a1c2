package io.skerry.client.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.EnrollReply;
import io.skerry.proto.rpc.EnrollRequest;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc.JoinServiceImplBase;
import io.skerry.proto.rpc.WireRole;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.EnrollmentSecret;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// P5: a join token's secret is sent only to metadata servers of the cluster that issued it.
@Timeout(60)
final class JoinClientTest {
  private static final byte[] SECRET = new byte[32];

  private final TestAuthority ca = new TestAuthority();
  private final FakeJoinService service = new FakeJoinService();

  /// Issues a certificate to any caller that proves possession of its private key.
  private final class FakeJoinService extends JoinServiceImplBase {
    private final Queue<JoinRequest> requests = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @Override
    public void join(JoinRequest request, StreamObserver<JoinReply> response) {
      requests.add(request);
      Throwable failure = failures.poll();
      if (failure != null) {
        response.onError(failure);
        return;
      }
      response.onNext(issue(request));
      response.onCompleted();
    }

    /// An impostor, which can only reflect the request's HMAC.
    @Override
    public void enroll(EnrollRequest request, StreamObserver<EnrollReply> response) {
      response.onNext(EnrollReply.newBuilder().setToken("forged").setMac(request.getMac()).build());
      response.onCompleted();
    }

    private JoinReply issue(JoinRequest request) {
      try {
        var key =
            KeyFactory.getInstance("EC")
                .generatePublic(new X509EncodedKeySpec(request.getPublicKey().toByteArray()));
        Signature verifier = Signature.getInstance("SHA256withECDSA");
        verifier.initVerify(key);
        verifier.update("skerry-join-v1".getBytes(StandardCharsets.US_ASCII));
        verifier.update(request.getSecret().toByteArray());
        verifier.update(request.getPublicKey().toByteArray());
        assertTrue(verifier.verify(request.getProof().toByteArray()));
        return JoinReply.newBuilder()
            .setCertificateChain(pem(ca.sign(Role.STORAGE, "s1", key)))
            .setCaCertificate(pem(ca.certificate()))
            .setName("s1")
            .setRole(WireRole.ROLE_STORAGE)
            .addMetadataServers("127.0.0.1:1")
            .build();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private static String pem(X509Certificate certificate) throws GeneralSecurityException {
    return Pem.encode("CERTIFICATE", certificate.getEncoded());
  }

  private String token(X509Certificate trusted, String server) throws Exception {
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(SECRET);
    return new JoinToken(
            TestAuthority.CLUSTER, JoinToken.fingerprint(trusted), List.of(server), secret)
        .text();
  }

  private FakeServer server(Role role) throws Exception {
    return new FakeServer(TlsContexts.join(ca.identity(role, "m1")), service);
  }

  @Test
  void joinReturnsIdentity() throws Exception {
    try (FakeServer server = server(Role.METADATA)) {
      JoinedIdentity joined =
          JoinClient.join(
              token(ca.certificate(), server.address()),
              List.of("127.0.0.1"),
              Duration.ofSeconds(10));
      assertEquals("s1", joined.name());
      assertEquals(List.of("127.0.0.1:1"), joined.metadataServers());
      assertEquals("EC", Pem.privateKey(joined.privateKey()).getAlgorithm());
    }
  }

  @Test
  void followsLeaderRedirect() throws Exception {
    try (FakeServer server = server(Role.METADATA);
        FakeServer leader = server(Role.METADATA)) {
      service.failures.add(ErrorTrailer.exception(ErrorCode.NOT_LEADER, "no", leader.address()));
      String text = token(ca.certificate(), server.address());
      assertEquals("s1", JoinClient.join(text, List.of(), Duration.ofSeconds(10)).name());
    }
  }

  @Test
  void p5AnotherClusterNeverSeesTheSecret() throws Exception {
    try (FakeServer server = server(Role.METADATA)) {
      String text = token(new TestAuthority().certificate(), server.address());
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> JoinClient.join(text, List.of(), Duration.ofSeconds(1)));
      assertTrue(String.valueOf(e.getMessage()).contains("its CA does not match"), e.getMessage());
      assertEquals(0, service.requests.size());
    }
  }

  @Test
  void p5AStorageNodeOfTheClusterNeverSeesTheSecret() throws Exception {
    try (FakeServer server = server(Role.STORAGE)) {
      String text = token(ca.certificate(), server.address());
      assertThrows(
          SkerryException.class, () -> JoinClient.join(text, List.of(), Duration.ofSeconds(1)));
      assertEquals(0, service.requests.size());
    }
  }

  @Test
  void p5EnrollmentRejectsServerWithoutTheSecret(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("storage"), "s".repeat(32));
    EnrollmentSecret secret = EnrollmentSecret.read(dir, Role.STORAGE);
    try (FakeServer server = server(Role.METADATA)) {
      SkerryException e =
          assertThrows(
              SkerryException.class,
              () -> JoinClient.enroll(List.of(server.address()), secret, "s1", JoinKey.create()));
      assertTrue(String.valueOf(e.getMessage()).contains("does not know the"), e.getMessage());
    }
  }

  @Test
  void rejectsShortEnrollmentSecret(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("storage"), "s".repeat(31) + '\n');
    assertThrows(IOException.class, () -> EnrollmentSecret.read(dir, Role.STORAGE));
  }

  @Test
  void rejectedTokenIsNotRetried() throws Exception {
    try (FakeServer server = server(Role.METADATA)) {
      service.failures.add(ErrorTrailer.exception(ErrorCode.TOKEN_REFUSED, "used already"));
      String text = token(ca.certificate(), server.address());
      SkerryException e =
          assertThrows(
              SkerryException.class,
              () -> JoinClient.join(text, List.of(), Duration.ofSeconds(10)));
      assertEquals(ErrorCode.TOKEN_REFUSED, e.errorCode());
      assertEquals("used already", e.getMessage());
    }
  }

  @Test
  void rejectsMalformedToken() {
    SkerryException e =
        assertThrows(
            SkerryException.class,
            () -> JoinClient.join("skj1.????", List.of(), Duration.ofSeconds(1)));
    assertEquals(ErrorCode.INVALID_ARGUMENT, e.errorCode());
  }
}
