package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.proto.stored.IdentityProviderRow;
import io.skerry.proto.stored.ImportedProviderAccountRow;
import io.skerry.proto.stored.ProviderAccountRow;
import io.skerry.proto.wire.ProviderMessages;

/// Converts the rows of the identity provider and its accounts to and from protobuf.
final class ProviderRows {
  private ProviderRows() {}

  static MessageLite message(IdentityProvider r) {
    return IdentityProviderRow.newBuilder()
        .setSettings(ProviderMessages.message(r.settings()))
        .setKey(ByteString.copyFrom(r.tokenKey().bytes()))
        .setKeyVersion(r.tokenKey().version())
        .setClientSecret(r.clientSecret())
        .setCreatedAtMillis(r.createdAtMillis())
        .setConfiguredAtMillis(r.configuredAtMillis())
        .build();
  }

  static IdentityProvider provider(IdentityProviderRow r) {
    return new IdentityProvider(
        ProviderMessages.settings(r.getSettings()),
        new WrappedKey(r.getKeyVersion(), r.getKey().toByteArray()),
        r.getClientSecret(),
        r.getCreatedAtMillis(),
        r.getConfiguredAtMillis());
  }

  static MessageLite message(ProviderAccount r) {
    return ProviderAccountRow.newBuilder()
        .setIssuer(r.person().issuer())
        .setSubject(r.person().subject())
        .setUser(r.user())
        .setStanding(r.standing().number())
        .addAllManualGroups(r.manualGroups())
        .setConfirmedAtMillis(r.lease().confirmedAtMillis())
        .addAllClaimValues(r.lease().claimValues())
        .setRefreshToken(r.lease().refreshToken())
        .build();
  }

  static MessageLite message(ImportedProviderAccount r) {
    return ImportedProviderAccountRow.newBuilder()
        .setUser(r.user())
        .setIssuer(r.person().issuer())
        .setSubject(r.person().subject())
        .setStanding(r.standing().number())
        .addAllSources(TokenRows.sourceRows(r.sources()))
        .setValidUntilMillis(r.validUntilMillis())
        .build();
  }

  static ImportedProviderAccount imported(ImportedProviderAccountRow r) {
    return new ImportedProviderAccount(
        r.getUser(),
        new ProviderAccount.Person(r.getIssuer(), r.getSubject()),
        ProviderAccount.Standing.ofNumber(r.getStanding()),
        TokenRows.sources(r.getSourcesList()),
        r.getValidUntilMillis());
  }

  static ProviderAccount account(ProviderAccountRow r) {
    return new ProviderAccount(
        new ProviderAccount.Person(r.getIssuer(), r.getSubject()),
        r.getUser(),
        ProviderAccount.Standing.ofNumber(r.getStanding()),
        r.getManualGroupsList(),
        new ProviderAccount.Lease(
            r.getConfirmedAtMillis(), r.getClaimValuesList(), r.getRefreshToken()));
  }
}
