package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

/// P7: no server stops because a year is over.
@Timeout(60)
final class CertificateRenewalTest {
  private static final PeerIdentity SERVER = new PeerIdentity("c1", Role.STORAGE, "s1");
  private static final List<String> HOSTS = List.of("10.0.0.7", "node.example");

  @TempDir private Path directory;
  private Instant now = Instant.now();
  private final CertificateAuthority authority;
  private final KeyPair pair;
  private MutualTls tls;
  private Path file;
  private CertificateRenewal renewal;

  @SuppressWarnings("NullAway.Init")
  CertificateRenewalTest() throws GeneralSecurityException {
    authority = CertificateAuthority.create("c1", now.minus(Duration.ofDays(400)));
    pair = CertificateAuthority.newKeyPair();
  }

  @BeforeEach
  void start() throws GeneralSecurityException, IOException {
    // Most of its year is over.
    Instant issued = now.minus(Duration.ofDays(240));
    X509Certificate first = authority.issue(SERVER, pair.getPublic(), HOSTS, issued);
    tls = new MutualTls(pair.getPrivate(), List.of(first), authority.certificate());
    file = directory.resolve("certificate.pem");
    Files.writeString(file, pem(first));
    renewal = new CertificateRenewal(tls, file, () -> now);
  }

  private static String pem(X509Certificate certificate) throws GeneralSecurityException {
    return Pem.encode("CERTIFICATE", certificate.getEncoded());
  }

  private X509Certificate next(X509Certificate present) throws GeneralSecurityException {
    return authority.renew(present, now);
  }

  @Test
  void isAskedForInTheLastThirdAndNotAllTheTime() throws Exception {
    assertEquals("", renewal.requestIfDue());
    now = now.plus(Duration.ofDays(5));
    String offered = renewal.requestIfDue();
    assertEquals(tls.chain(), Pem.certificates(offered));
    assertEquals("", renewal.requestIfDue());
    now = now.plus(Duration.ofMinutes(11));
    assertEquals(offered, renewal.requestIfDue(), "no answer came");

    assertTrue(renewal.install(pem(next(tls.chain().get(0)))));
    assertEquals(
        now.plus(Duration.ofDays(365)).getEpochSecond(), renewal.expiresAt().getEpochSecond());
    now = now.plus(Duration.ofDays(200));
    assertFalse(renewal.isDue());
  }

  @Test
  void theNextIsShownToWhoeverConnectsAndReadAfterARestart() throws Exception {
    X509Certificate first = tls.chain().get(0);
    SslContext port = tls.serverContext(); // as it was made when the server started
    SslContext caller = tls.clientContext();
    assertEquals(List.of(first, first), shown(port, caller));
    X509Certificate next = next(first);
    assertTrue(renewal.install(pem(next)));
    assertEquals(List.of(next, next), shown(port, caller));
    assertEquals(List.of(next), Pem.certificates(Files.readString(file)));
    assertEquals(first.getSubjectAlternativeNames().size(), HOSTS.size() + 3);
    assertEquals(
        List.copyOf(first.getSubjectAlternativeNames()),
        List.copyOf(next.getSubjectAlternativeNames()));
  }

  /// What a server and a client show each other.
  private static List<Object> shown(SslContext port, SslContext caller) throws Exception {
    SslHandler server = port.newHandler(UnpooledByteBufAllocator.DEFAULT);
    SslHandler client =
        caller.newHandler(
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
  void whatIsNotTheNextOneChangesNothing() throws Exception {
    X509Certificate first = tls.chain().get(0);
    PeerIdentity other = new PeerIdentity("c1", Role.STORAGE, "s2");
    CertificateAuthority stranger = CertificateAuthority.create("c1", now);
    KeyPair otherPair = CertificateAuthority.newKeyPair();
    for (X509Certificate wrong :
        List.of(
            first,
            authority.issue(other, pair.getPublic(), HOSTS, now),
            authority.issue(SERVER, otherPair.getPublic(), HOSTS, now),
            stranger.issue(SERVER, pair.getPublic(), HOSTS, now))) {
      assertThrows(GeneralSecurityException.class, () -> renewal.install(pem(wrong)));
    }
    assertThrows(GeneralSecurityException.class, () -> renewal.install("no certificate"));
    assertFalse(renewal.install(""));
    assertEquals(List.of(first), tls.chain());
    assertEquals(List.of(first), Pem.certificates(Files.readString(file)));
  }

  @Test
  void theOldOneStaysIfTheNextCannotBeKept() throws Exception {
    X509Certificate first = tls.chain().get(0);
    Files.createDirectory(directory.resolve("certificate.pem.next"));
    String next = pem(next(first));
    assertThrows(IOException.class, () -> renewal.install(next));
    assertEquals(List.of(first), tls.chain());
  }

  @Test
  void onlyServersOfThisAuthorityGetTheNext() throws Exception {
    PeerIdentity person = new PeerIdentity("c1", Role.USER, "alice");
    X509Certificate hers = authority.issue(person, pair.getPublic(), List.of(), now);
    assertThrows(GeneralSecurityException.class, () -> next(hers));
    CertificateAuthority stranger = CertificateAuthority.create("c1", now);
    X509Certificate foreign = stranger.issue(SERVER, pair.getPublic(), HOSTS, now);
    assertThrows(GeneralSecurityException.class, () -> next(foreign));
  }
}
