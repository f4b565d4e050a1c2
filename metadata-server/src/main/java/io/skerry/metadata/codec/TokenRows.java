package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.AccessToken;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.account.RevokedToken;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.proto.stored.AccessTokenRow;
import io.skerry.proto.stored.IssuedCredentialRow;
import io.skerry.proto.stored.RevokedTokenRow;
import io.skerry.proto.stored.TokenRow;
import io.skerry.proto.types.TokenScope;
import java.util.HexFormat;

/// Converts token rows to and from protobuf.
final class TokenRows {
  private TokenRows() {}

  static MessageLite message(Token r) {
    TokenRow.Builder row =
        TokenRow.newBuilder()
            .setHash(ByteString.copyFrom(r.hash()))
            .setRole(r.role().number())
            .setName(r.name())
            .setMacVersion(r.macVersion())
            .setSite(r.location().site())
            .setRack(r.location().rack())
            .setExpiresAtMillis(r.expiresAtMillis());
    r.use()
        .ifPresent(
            use -> row.setUsedBy(ByteString.copyFrom(use.key())).setUsedAtMillis(use.atMillis()));
    return row.build();
  }

  static MessageLite message(AccessToken r) {
    return AccessTokenRow.newBuilder()
        .setUid(r.uid())
        .setHash(ByteString.copyFrom(HexFormat.of().parseHex(r.hash())))
        .setCreatedAtMillis(r.createdAtMillis())
        .setExpiresAtMillis(r.expiresAtMillis())
        .setNote(r.note())
        .setMacVersion(r.macVersion())
        .setReadOnly(r.scope().readOnly())
        .setNamespace(r.scope().namespace())
        .build();
  }

  static MessageLite message(IssuedCredential r) {
    return IssuedCredentialRow.newBuilder()
        .setPrincipal(r.principal())
        .setKind(r.kind().number())
        .setId(r.id())
        .setSource(r.source())
        .setCaVersion(r.caVersion())
        .build();
  }

  static MessageLite message(RevokedToken r) {
    return RevokedTokenRow.newBuilder().setAtMillis(r.atMillis()).setId(r.id()).build();
  }

  static Row token(AccessTokenRow r) {
    return new AccessToken(
        r.getUid(),
        HexFormat.of().formatHex(r.getHash().toByteArray()),
        r.getCreatedAtMillis(),
        r.getExpiresAtMillis(),
        r.getNote(),
        new TokenScope(r.getReadOnly(), r.getNamespace()),
        r.getMacVersion());
  }

  static Row revoked(RevokedTokenRow r) {
    return new RevokedToken(r.getAtMillis(), r.getId());
  }

  static Row issued(IssuedCredentialRow r) {
    return new IssuedCredential(
        r.getPrincipal(),
        IssuedCredential.Kind.ofNumber(r.getKind()),
        r.getId(),
        r.getSource(),
        r.getCaVersion());
  }
}
