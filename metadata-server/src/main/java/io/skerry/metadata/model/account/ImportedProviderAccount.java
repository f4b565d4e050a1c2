package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ShellCommand;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What a mirror partner last reported about a user from its identity provider (ADR 0053). Its
/// lease runs on after a failover. Once this cluster's provider has confirmed the person, the lease
/// of the [ProviderAccount] applies instead.
///
/// @param standing `NOT_ADMITTED` also stands for a lease that has expired at the partner
/// @param sources as in [CredentialOrigin]; a sign-in is limited to these namespaces
/// @param validUntilMillis when the lease ends; 0 if either cluster has the format of 0.1.0
public record ImportedProviderAccount(
    String user,
    ProviderAccount.Person person,
    ProviderAccount.Standing standing,
    Map<Integer, String> sources,
    long validUntilMillis)
    implements Row {
  public ImportedProviderAccount {
    sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
  }

  public ImportedProviderAccount with(ProviderAccount.Standing changed) {
    return new ImportedProviderAccount(user, person, changed, sources, validUntilMillis);
  }

  public ImportedProviderAccount validUntil(long millis) {
    return new ImportedProviderAccount(user, person, standing, sources, millis);
  }

  /// Returns why the user's credentials do not work at present, if they do not.
  ///
  /// @param linked whether the user has a lease from this cluster's provider
  public Optional<String> suspension(boolean linked, long nowMillis) {
    if (standing == ProviderAccount.Standing.ADMITTED
        && !linked
        && validUntilMillis != 0
        && nowMillis >= validUntilMillis) {
      return Optional.of(
          ("the identity provider has not confirmed the account %s recently; sign in again in"
                  + " the console, or ask an administrator to run: %s")
              .formatted(user, ShellCommand.of("skerry sso link %s", user)));
    }
    return standing == ProviderAccount.Standing.ADMITTED
        ? Optional.empty()
        : Optional.of(
            ("the account %s is suspended at the site that it comes from; sign in again at"
                    + " the primary site, or ask its administrator to run: %s")
                .formatted(user, ShellCommand.of("skerry sso link %s", user)));
  }

  public static RowKey<ImportedProviderAccount> key(String user) {
    return new KeyBytes()
        .raw(user.getBytes(StandardCharsets.UTF_8))
        .key(Table.IMPORTED_PROVIDER_ACCOUNT);
  }

  public static RowRange<ImportedProviderAccount> all() {
    return RowRange.all(Table.IMPORTED_PROVIDER_ACCOUNT);
  }

  @Override
  public RowKey<ImportedProviderAccount> key() {
    return key(user);
  }
}
