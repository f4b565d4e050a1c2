package io.skerry.metadata.rpc.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.SealingKey;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.mirror.StatementBody;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Optional;

/// Signs and verifies what linked clusters tell each other through the mirror service (ADR 0053).
/// The service can repeat an old statement, so each reader must check that its payload is current.
/// Thread-safe. May block on a key service.
public final class Statements {
  private final RequestResolver resolver;
  private final KeyRing keys;
  private final Mutations mutations;

  public Statements(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.keys = shared.keys();
    this.mutations = shared.mutations();
  }

  /// One side of a link, read from a single view.
  ///
  /// @param namespace the name of this side's namespace
  /// @param partner empty until the link has been paired
  public record Side(Mirror link, String namespace, Optional<MirrorPartner> partner) {
    public static Side of(StateReader view, Mirror link) {
      return new Side(
          link,
          view.get(Namespace.key(link.namespace())).orElseThrow().name(),
          view.get(MirrorPartner.key(link)));
    }

    /// @throws RpcException `NOT_PERMITTED` if the link has not been paired
    public MirrorPartner requirePartner() {
      return partner.orElseThrow(() -> unverifiable("its partner is unknown"));
    }

    private RpcException unverifiable(String reason) {
      return new RpcException(
          ErrorCode.NOT_PERMITTED,
          "mirror %s: %s; pair the link again with skerry mirror token and skerry mirror create"
              .formatted(link.name(), reason));
    }
  }

  /// Signs a payload for the other side of a link. Takes a few milliseconds.
  ///
  /// @param purpose identifies the payload's type
  public SignedStatement sign(String purpose, Side side, MessageLite payload) {
    RootGroupSnapshot rows = resolver.snapshot();
    ByteString body =
        StatementBody.newBuilder()
            .setPurpose(purpose)
            .setCluster(rows.clusterId())
            .setNamespace(side.namespace())
            .setLinkId(side.link().id())
            .setIssuedMillis(mutations.nowMillis())
            .setPayload(payload.toByteString())
            .build()
            .toByteString();
    try {
      CertificateAuthority ca =
          keys.ca(rows.keys().caKey().orElseThrow(), rows.keys().caCertificate().orElseThrow());
      var statement =
          SignedStatement.newBuilder()
              .setBody(body)
              .setSignature(ByteString.copyFrom(ca.signStatement(body.toByteArray())));
      Optional<X509Certificate> cross = ca.certificates().cross();
      if (cross.isPresent()) {
        statement.setCrossCertificate(ByteString.copyFrom(cross.get().getEncoded()));
      }
      return statement.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign a statement", e);
    }
  }

  /// Returns the body of a statement that the link's other side made for this purpose.
  ///
  /// @throws RpcException `NOT_PERMITTED` for any other statement
  public static StatementBody verify(String purpose, Side side, SignedStatement statement) {
    return verify(purpose, side, side.requirePartner().site().caPem(), statement);
  }

  /// Like [#verify(String, Side, SignedStatement)], with the partner's CAs given as PEM.
  public static StatementBody verify(
      String purpose, Side side, String caPem, SignedStatement statement) {
    MirrorConfig.Peer peer = side.link().config().peer();
    try {
      StatementBody body = StatementBody.parseFrom(statement.getBody());
      if (body.getPurpose().equals(purpose)
          && body.getCluster().equals(peer.clusterId())
          && body.getNamespace().equals(peer.namespace())
          && body.getLinkId().equals(side.link().id())
          && isSigned(TrustBundle.parse(caPem).newest(), statement)) {
        return body;
      }
    } catch (GeneralSecurityException | InvalidProtocolBufferException e) {
      // Refused like any other statement that cannot be verified.
    }
    throw side.unverifiable("a statement is not signed by the known CA of " + peer.siteName());
  }

  private static boolean isSigned(X509Certificate ca, SignedStatement statement)
      throws GeneralSecurityException {
    byte[] body = statement.getBody().toByteArray();
    byte[] signature = statement.getSignature().toByteArray();
    if (CertificateAuthority.hasSigned(ca, body, signature)) {
      return true;
    }
    var successor =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(statement.getCrossCertificate().newInput());
    successor.verify(ca.getPublicKey());
    return successor.getBasicConstraints() >= 0
        && CertificateAuthority.hasSigned(successor, body, signature);
  }

  /// Returns the public key with which partners encrypt secrets for this cluster.
  public ByteString sealingKey() {
    return ByteString.copyFrom(
        keys.sealingKey(resolver.snapshot().keys().newestMacSecret()).publicKey());
  }

  /// Encrypts a secret that only the link's other side can read. The result differs each time.
  public static ByteString seal(Side side, byte[] secret) {
    try {
      byte[] key = Base64.getDecoder().decode(side.requirePartner().sealingKey());
      return ByteString.copyFrom(SealingKey.seal(key, secret));
    } catch (GeneralSecurityException e) {
      throw side.unverifiable("its partner's key is malformed");
    }
  }

  /// Decrypts a partner's result of [#seal]. Returns empty if the key has been replaced, by a
  /// rotation of the MAC secret or a restore. The partner learns the new key within seconds.
  public Optional<byte[]> unseal(ByteString sealed) {
    for (Secret mac : resolver.snapshot().keys().macSecrets()) {
      try {
        return Optional.of(keys.sealingKey(mac).unseal(sealed.toByteArray()));
      } catch (GeneralSecurityException e) {
        // It may be for the other secret of a rotation.
      }
    }
    return Optional.empty();
  }
}
