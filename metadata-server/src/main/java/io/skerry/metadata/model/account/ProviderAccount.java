package io.skerry.metadata.model.account;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.Role;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Ties a user to a person at the identity provider (ADR 0052). The user's groups are the manual
/// ones and those that the mapping grants.
///
/// @param user empty once the user is deleted; the row then prevents a new account
/// @param manualGroups the gids that an administrator assigned
public record ProviderAccount(
    Person person, String user, Standing standing, List<Integer> manualGroups, Lease lease)
    implements Row {
  public ProviderAccount {
    manualGroups = List.copyOf(manualGroups);
  }

  /// The only identifier that a provider guarantees to be stable and unique.
  public record Person(String issuer, String subject) {
    public static final int MAX_SUBJECT_LENGTH = 255;

    /// Returns whether a subject is safe to store and to print on a terminal.
    public static boolean isValidSubject(String subject) {
      return !subject.isEmpty()
          && subject.length() <= MAX_SUBJECT_LENGTH
          && subject.chars().noneMatch(Character::isISOControl);
    }
  }

  /// The numbers are persisted.
  public enum Standing {
    ADMITTED(1),
    NOT_ADMITTED(2),
    /// The user was revoked or deleted.
    BLOCKED(3);

    private final int number;

    Standing(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Standing ofNumber(int number) {
      return EnumNumbers.find(values(), Standing::number, number, "account standing");
    }
  }

  /// What the provider last said about the person.
  ///
  /// @param claimValues only those that the mapping mentioned
  /// @param refreshToken wrapped by the provider's token key, in base64; empty if there is none
  public record Lease(long confirmedAtMillis, List<String> claimValues, String refreshToken) {
    public static final Lease NONE = new Lease(0, List.of(), "");

    public Lease {
      claimValues = List.copyOf(claimValues);
    }
  }

  /// Returns whether the leader can confirm the account without the person.
  public boolean isRenewing() {
    return !lease.refreshToken().isEmpty();
  }

  public long validUntilMillis(IdentityProvider provider) {
    return lease.confirmedAtMillis() + provider.settings().lease().toMillis();
  }

  public AccountState state(Optional<IdentityProvider> provider, long nowMillis) {
    if (provider.isEmpty() || !provider.get().settings().issuer().equals(person.issuer())) {
      return AccountState.NO_PROVIDER;
    }
    return switch (standing) {
      case BLOCKED -> AccountState.BLOCKED;
      case NOT_ADMITTED -> AccountState.NOT_ADMITTED;
      case ADMITTED ->
          nowMillis < validUntilMillis(provider.get()) ? AccountState.ACTIVE : AccountState.EXPIRED;
    };
  }

  /// Returns the highest role that the mapping grants.
  public Role role(Optional<IdentityProvider> provider) {
    return provider.map(it -> it.settings().mapping().role(lease.claimValues())).orElse(Role.USER);
  }

  /// Returns whether the user's certificates may have a role.
  public boolean mayHave(Role wanted, Optional<IdentityProvider> provider) {
    return wanted == Role.USER || role(provider) == wanted || role(provider) == Role.ADMIN;
  }

  /// Returns the names of the user groups that the mapping grants.
  public List<String> mappedGroups(Optional<IdentityProvider> provider) {
    return provider
        .map(it -> it.settings().mapping().groupsOf(lease.claimValues()))
        .orElse(List.of());
  }

  public ProviderAccount with(Standing changed, Lease current) {
    return new ProviderAccount(person, user, changed, manualGroups, current);
  }

  public ProviderAccount withRefreshToken(String wrapped) {
    return with(standing, new Lease(lease.confirmedAtMillis(), lease.claimValues(), wrapped));
  }

  public ProviderAccount withManualGroups(List<Integer> gids) {
    return new ProviderAccount(person, user, standing, gids, lease);
  }

  public static RowKey<ProviderAccount> key(Person person) {
    return new KeyBytes()
        .raw(person.issuer().getBytes(StandardCharsets.UTF_8))
        .int8(0)
        .raw(person.subject().getBytes(StandardCharsets.UTF_8))
        .key(Table.PROVIDER_ACCOUNT);
  }

  public static RowRange<ProviderAccount> all() {
    return RowRange.all(Table.PROVIDER_ACCOUNT);
  }

  @Override
  public RowKey<ProviderAccount> key() {
    return key(person);
  }
}
