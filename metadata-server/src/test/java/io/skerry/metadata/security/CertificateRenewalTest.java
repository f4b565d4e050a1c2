package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.skerry.daemon.config.TlsFiles;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// P7: server certificates are renewed before they expire, without a restart.
@Timeout(60)
final class CertificateRenewalTest {
  private static final PeerIdentity SERVER = new PeerIdentity("c1", Role.STORAGE, "s1");
  private static final List<String> HOSTS = List.of("10.0.0.7", "node.example");

  @TempDir private Path directory;
  private Instant now = Instant.now();
  private final CertificateAuthority ca;
  private final KeyPair pair;
  private MutualTls tls;
  private Path file;
  private CertificateRenewal renewal;

  @SuppressWarnings("NullAway.Init")
  CertificateRenewalTest() throws GeneralSecurityException {
    ca = CertificateAuthority.create("c1", now.minus(Duration.ofDays(400)));
    pair = CertificateAuthority.newKeyPair();
  }

  @BeforeEach
  void start() throws GeneralSecurityException, IOException {
    // Almost two thirds of the certificate's lifetime have elapsed.
    Instant issued = now.minus(Duration.ofDays(240));
    X509Certificate first = ca.issue(SERVER, pair.getPublic(), HOSTS, issued);
    tls = new MutualTls(pair.getPrivate(), List.of(first), ca.certificate());
    file = directory.resolve("certificate.pem");
    Files.writeString(file, pem(first));
    renewal = new CertificateRenewal(tls, files(), () -> now);
  }

  private TlsFiles files() {
    return new TlsFiles(file, directory.resolve("key.pem"), directory.resolve("authority.pem"));
  }

  private boolean install(String chain) throws GeneralSecurityException, IOException {
    return renewal.install(chain, "");
  }

  private static String pem(X509Certificate certificate) throws GeneralSecurityException {
    return Pem.encode("CERTIFICATE", certificate.getEncoded());
  }

  private X509Certificate renew(X509Certificate current) throws GeneralSecurityException {
    return ca.renew(current, now);
  }

  @Test
  void renewalIsRequestedInLastThirdOfLifetimeAndRateLimited() throws Exception {
    assertEquals("", renewal.requestIfDue());
    now = now.plus(Duration.ofDays(5));
    String offered = renewal.requestIfDue();
    assertEquals(tls.chain(), Pem.certificates(offered));
    assertEquals("", renewal.requestIfDue());
    now = now.plus(Duration.ofMinutes(11));
    assertEquals(
        offered, renewal.requestIfDue(), "the request is retried if there was no response");

    assertTrue(install(pem(renew(tls.chain().get(0)))));
    assertEquals(
        now.plus(Duration.ofDays(365)).getEpochSecond(), renewal.expiresAt().getEpochSecond());
    now = now.plus(Duration.ofDays(200));
    assertFalse(renewal.isDue());
  }

  @Test
  void renewedCertificateIsPresentedAndPersisted() throws Exception {
    X509Certificate first = tls.chain().get(0);
    SslContext serverContext = TlsContexts.server(tls); // created before the renewal
    SslContext clientContext = TlsContexts.client(tls);
    assertEquals(List.of(first, first), handshake(serverContext, clientContext));
    X509Certificate renewed = renew(first);
    assertTrue(install(pem(renewed)));
    assertEquals(List.of(renewed, renewed), handshake(serverContext, clientContext));
    assertEquals(List.of(renewed), Pem.certificates(Files.readString(file)));
    assertEquals(first.getSubjectAlternativeNames().size(), HOSTS.size() + 3);
    assertEquals(
        List.copyOf(first.getSubjectAlternativeNames()),
        List.copyOf(renewed.getSubjectAlternativeNames()));
  }

  /// Performs a TLS handshake and returns the certificates presented by the server and the client.
  private static List<Object> handshake(SslContext serverContext, SslContext clientContext)
      throws Exception {
    SslHandler server = serverContext.newHandler(UnpooledByteBufAllocator.DEFAULT);
    SslHandler client =
        clientContext.newHandler(
            UnpooledByteBufAllocator.DEFAULT, ServerNames.ofNode(Role.STORAGE, "s1"), 1);
    EmbeddedChannel serverEnd = new EmbeddedChannel(server);
    EmbeddedChannel clientEnd = new EmbeddedChannel(client);
    while (!server.handshakeFuture().isDone() || !client.handshakeFuture().isDone()) {
      move(clientEnd, serverEnd);
      move(serverEnd, clientEnd);
    }
    server.handshakeFuture().sync();
    client.handshakeFuture().sync();
    return List.of(
        client.engine().getSession().getPeerCertificates()[0],
        server.engine().getSession().getPeerCertificates()[0]);
  }

  private static void move(EmbeddedChannel from, EmbeddedChannel to) {
    from.runPendingTasks();
    for (Object sent = from.readOutbound(); sent != null; sent = from.readOutbound()) {
      to.writeInbound(sent);
    }
  }

  @Test
  void invalidRenewalIsRejected() throws Exception {
    X509Certificate first = tls.chain().get(0);
    PeerIdentity other = new PeerIdentity("c1", Role.STORAGE, "s2");
    CertificateAuthority foreignCa = CertificateAuthority.create("c1", now);
    KeyPair otherPair = CertificateAuthority.newKeyPair();
    for (X509Certificate wrong :
        List.of(
            first,
            ca.issue(other, pair.getPublic(), HOSTS, now),
            ca.issue(SERVER, otherPair.getPublic(), HOSTS, now),
            foreignCa.issue(SERVER, pair.getPublic(), HOSTS, now))) {
      assertThrows(GeneralSecurityException.class, () -> install(pem(wrong)));
    }
    assertThrows(GeneralSecurityException.class, () -> install("no certificate"));
    assertFalse(install(""));
    assertEquals(List.of(first), tls.chain());
    assertEquals(List.of(first), Pem.certificates(Files.readString(file)));
  }

  @Test
  void rotationReplacesKeyAndSurvivesInterruptedWrites() throws Exception {
    SecretFiles.create(
        files().key(),
        Pem.encode("PRIVATE KEY", tls.key().getEncoded()).getBytes(StandardCharsets.US_ASCII));
    Path oldKey =
        Files.copy(files().key(), directory.resolve("old"), StandardCopyOption.COPY_ATTRIBUTES);
    SslContext outdated = TlsContexts.server(new MutualTls(tls.key(), tls.chain(), tls.trust()));
    SslContext client = TlsContexts.client(tls);
    CertificateAuthority next = ca.successor("c1", now);
    String both = next.trust().pem();
    assertFalse(renewal.install("", both));
    assertTrue(renewal.isDue());
    String chain =
        next.chain(next.issue(SERVER, Pem.publicKey(renewal.newPublicKey()), HOSTS, now));

    Path obstacle = Files.createDirectory(directory.resolve("certificate.pem.next"));
    assertThrows(IOException.class, () -> renewal.install(chain, both));
    assertEquals(pair.getPrivate(), ServerCredentials.load(files(), SERVER, now).key());
    Files.delete(obstacle);

    assertTrue(renewal.install(chain, both));
    // The state after a crash between the renames of the certificate and the key.
    Files.move(files().key(), directory.resolve("key.pem.next"));
    Files.move(oldKey, files().key());
    assertEquals(tls.key(), ServerCredentials.load(files(), SERVER, now).key());
    handshake(outdated, client);

    assertTrue(renewal.install("", pem(next.certificate())));
    assertFalse(renewal.install("", both), "a stale response must not restore the retired CA");
    assertThrows(Exception.class, () -> handshake(outdated, client));
  }

  @Test
  void oldCertificateRemainsIfPersistingFails() throws Exception {
    X509Certificate first = tls.chain().get(0);
    Files.createDirectory(directory.resolve("certificate.pem.next"));
    String renewed = pem(renew(first));
    assertThrows(IOException.class, () -> install(renewed));
    assertEquals(List.of(first), tls.chain());
  }

  @Test
  void onlyServerCertificatesOfThisCaAreRenewed() throws Exception {
    PeerIdentity user = new PeerIdentity("c1", Role.USER, "alice");
    X509Certificate userCertificate = ca.issue(user, pair.getPublic(), List.of(), now);
    assertThrows(GeneralSecurityException.class, () -> renew(userCertificate));
    CertificateAuthority foreignCa = CertificateAuthority.create("c1", now);
    X509Certificate foreign = foreignCa.issue(SERVER, pair.getPublic(), HOSTS, now);
    assertThrows(GeneralSecurityException.class, () -> renew(foreign));
  }
}
