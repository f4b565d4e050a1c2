package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.account.RevocationHistory;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.proto.stored.CredentialRow;
import io.skerry.proto.stored.CredentialSourceRow;
import io.skerry.proto.stored.CredentialTermsRow;
import io.skerry.proto.stored.IssuedCredentialRow;
import io.skerry.proto.stored.RevocationHistoryRow;
import io.skerry.proto.stored.RevokedCredentialRow;
import io.skerry.proto.stored.TokenRow;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.TokenScope.Privilege;
import io.skerry.proto.types.WorkloadClaims;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Converts the rows of join tokens and credentials to and from protobuf.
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
    row.setLaterNamespacesFrom(r.grant().laterNamespacesFrom());
    r.grant()
        .sponsor()
        .ifPresent(it -> row.setSponsorNamespace(it.namespace()).setSponsorLink(it.linkId()));
    if (!r.terms().equals(CredentialTerms.NONE)) {
      row.setTerms(message(r.terms()));
    }
    r.use()
        .ifPresent(
            use -> row.setUsedBy(ByteString.copyFrom(use.key())).setUsedAtMillis(use.atMillis()));
    return row.build();
  }

  static MirrorGrant grant(TokenRow r) {
    return new MirrorGrant(
        r.getLaterNamespacesFrom(),
        Optional.of(new MirrorGrant.Sponsor(r.getSponsorNamespace(), r.getSponsorLink()))
            .filter(it -> it.namespace() != 0));
  }

  private static CredentialTermsRow message(CredentialTerms r) {
    return CredentialTermsRow.newBuilder()
        .setNote(r.note())
        .setReadOnly(r.scope().readOnly())
        .setNamespace(r.scope().namespace())
        .setDirectory(r.scope().directory())
        .setPath(r.scope().path())
        .setPrivilege(r.scope().isPrivileged() ? r.scope().privilege().label() : "")
        .setCreatedBy(r.createdBy())
        .setHome(r.origin().home())
        .setLimited(r.origin().limited())
        .addAllSources(sourceRows(r.origin().sources()))
        .build();
  }

  static MessageLite message(Credential r) {
    CredentialRow.Builder row =
        switch (r.detail()) {
          case Credential.AccessToken token ->
              CredentialRow.newBuilder()
                  .setSecret(ByteString.copyFrom(HexFormat.of().parseHex(token.hash())))
                  .setKeyVersion(token.macVersion());
          case Credential.Device device ->
              CredentialRow.newBuilder()
                  .setSecret(ByteString.fromHex(device.keyHash()))
                  .setEndpoint(device.endpoint())
                  .setEndpointCertificate(device.certificate())
                  .setConsoleUrl(device.consoleUrl())
                  .setRegisteredAtMillis(device.registeredAtMillis());
          case Credential.Link link -> fields(link);
          case Credential.Session session ->
              CredentialRow.newBuilder().setSecret(ByteString.fromHex(session.hash()));
          case Credential.Workload workload ->
              CredentialRow.newBuilder()
                  .setIssuer(workload.claims().issuer())
                  .setAudience(workload.claims().audience())
                  .setSubject(workload.claims().subject())
                  .setJwks(workload.jwks())
                  .setIssuerCas(workload.issuerCas());
          case Credential.S3Key key ->
              CredentialRow.newBuilder()
                  .setSecret(ByteString.copyFrom(key.secret().bytes()))
                  .setKeyVersion(key.secret().version());
        };
    return row.setKind(r.kind().number())
        .setId(r.id())
        .setRole(r.role().number())
        .setName(r.name())
        .setCreatedAtMillis(r.createdAtMillis())
        .setExpiresAtMillis(r.expiresAtMillis())
        .setTerms(message(r.terms()))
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

  static MessageLite message(RevokedCredential r) {
    return RevokedCredentialRow.newBuilder()
        .setAtMillis(r.atMillis())
        .setId(r.id())
        .setUntilMillis(r.untilMillis())
        .build();
  }

  static List<CredentialSourceRow> sourceRows(Map<Integer, String> sources) {
    return sources.entrySet().stream()
        .map(it ->
            CredentialSourceRow.newBuilder()
                .setNamespace(it.getKey())
                .setPartner(it.getValue())
                .build())
        .toList();
  }

  static Map<Integer, String> sources(List<CredentialSourceRow> rows) {
    Map<Integer, String> sources = new TreeMap<>();
    rows.forEach(it -> sources.put(it.getNamespace(), it.getPartner()));
    return sources;
  }

  static CredentialTerms terms(CredentialTermsRow r) {
    TokenScope scope =
        new TokenScope(r.getReadOnly(), r.getNamespace(), r.getDirectory(), r.getPath())
            .with(Labeled.parse(Privilege.class, r.getPrivilege()).orElse(Privilege.NONE));
    var origin = new CredentialOrigin(r.getHome(), r.getLimited(), sources(r.getSourcesList()));
    return new CredentialTerms(r.getNote(), scope, r.getCreatedBy(), origin);
  }

  static Credential credential(CredentialRow r) {
    Role role = role(r.getRole());
    byte[] secret = r.getSecret().toByteArray();
    Credential.Detail detail =
        switch (CredentialKind.ofNumber(r.getKind())) {
          case TOKEN ->
              new Credential.AccessToken(HexFormat.of().formatHex(secret), r.getKeyVersion());
          case DEVICE ->
              new Credential.Device(
                  r.getEndpoint(),
                  r.getEndpointCertificate(),
                  r.getConsoleUrl(),
                  r.getRegisteredAtMillis(),
                  HexFormat.of().formatHex(secret));
          case LINK -> link(r);
          case SESSION -> new Credential.Session(HexFormat.of().formatHex(secret));
          case WORKLOAD ->
              new Credential.Workload(
                  new WorkloadClaims(r.getIssuer(), r.getAudience(), r.getSubject()),
                  r.getJwks(),
                  r.getIssuerCas());
          case S3_KEY -> new Credential.S3Key(new WrappedKey(r.getKeyVersion(), secret));
        };
    return new Credential(
        r.getId(),
        role,
        r.getName(),
        r.getCreatedAtMillis(),
        r.getExpiresAtMillis(),
        terms(r.getTerms()),
        detail);
  }

  private static CredentialRow.Builder fields(Credential.Link link) {
    CredentialRow.Builder row =
        CredentialRow.newBuilder()
            .setSecret(ByteString.fromHex(link.hash()))
            .setFileName(link.file().map(Name::value).orElse(""));
    link.password()
        .ifPresent(it ->
            row.setPasswordSalt(ByteString.fromHex(it.salt()))
                .setPasswordHash(ByteString.fromHex(it.hash())));
    return row;
  }

  private static Credential.Link link(CredentialRow r) {
    HexFormat hex = HexFormat.of();
    var password =
        new Credential.Link.Password(
            hex.formatHex(r.getPasswordSalt().toByteArray()),
            hex.formatHex(r.getPasswordHash().toByteArray()));
    return new Credential.Link(
        hex.formatHex(r.getSecret().toByteArray()),
        Optional.of(r.getFileName()).filter(it -> !it.isEmpty()).map(Name::new),
        Optional.of(password).filter(it -> !it.hash().isEmpty()));
  }

  static MessageLite message(RevocationHistory r) {
    var row = RevocationHistoryRow.newBuilder().setUser(r.user());
    r.entries().forEach(it -> row.addIds(it.id()).addExpiresAtMillis(it.expiresAtMillis()));
    return row.build();
  }

  static RevocationHistory history(RevocationHistoryRow r) {
    return new RevocationHistory(
        r.getUser(),
        IntStream.range(0, r.getIdsCount())
            .mapToObj(i -> new RevocationHistory.Entry(r.getIds(i), r.getExpiresAtMillis(i)))
            .toList());
  }

  static RevokedCredential revoked(RevokedCredentialRow r) {
    return new RevokedCredential(r.getAtMillis(), r.getId(), r.getUntilMillis());
  }

  static IssuedCredential issued(IssuedCredentialRow r) {
    return new IssuedCredential(
        r.getPrincipal(),
        IssuedCredential.Kind.ofNumber(r.getKind()),
        r.getId(),
        r.getSource(),
        r.getCaVersion());
  }

  static Token token(TokenRow r) {
    return new Token(
        r.getHash().toByteArray(),
        role(r.getRole()),
        r.getName(),
        new Node.Location(r.getSite(), r.getRack()),
        r.getExpiresAtMillis(),
        r.getUsedBy().isEmpty()
            ? Optional.empty()
            : Optional.of(new Token.Use(r.getUsedBy().toByteArray(), r.getUsedAtMillis())),
        r.getMacVersion(),
        terms(r.getTerms()),
        grant(r));
  }

  static Role role(int number) {
    return Role.ofNumber(number)
        .orElseThrow(() -> new IllegalArgumentException("unknown role " + number));
  }
}
