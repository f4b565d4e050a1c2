package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Logic shared by the commands that change accounts from the identity provider (ADR 0052).
public final class ProviderAccounts {
  private ProviderAccounts() {}

  /// Returns a user's link to the provider; empty for a local account. Reads all links.
  public static Optional<ProviderAccount> of(StateReader state, String user) {
    return state.scanAll(ProviderAccount.all()).stream()
        .filter(it -> !user.isEmpty() && it.user().equals(user))
        .findFirst();
  }

  /// Returns why the account's credentials with this role do not work at present, if they do not.
  public static Optional<String> suspension(
      ProviderAccount account, Optional<IdentityProvider> provider, Role role, long nowMillis) {
    String reason =
        switch (account.state(provider, nowMillis)) {
          case ACTIVE ->
              account.mayHave(role, provider)
                  ? ""
                  : "the identity provider no longer grants %s the "
                      + role.label()
                      + " role; sign in again, in the console or with skerry login";
          case EXPIRED ->
              "the identity provider has not confirmed the account %s recently; sign in again in"
                  + " the console, which resumes all its devices, tokens and keys";
          case NOT_ADMITTED ->
              "the account %s is suspended, because it left the admission group at the identity"
                  + " provider; ask an administrator, then sign in again";
          case BLOCKED ->
              "the account %1$s was revoked; an administrator can allow it again with: "
                  + ShellCommand.of("skerry sso link %s", account.user());
          case NO_PROVIDER ->
              "the identity provider of the account %1$s was removed; an administrator can make it"
                  + " a local account with: "
                  + ShellCommand.of("skerry sso unlink %s", account.user());
        };
    return reason.isEmpty() ? Optional.empty() : Optional.of(reason.formatted(account.user()));
  }

  /// Stores an account, and gives its user the manual and the mapped groups. The groups of an
  /// imported user come from the mirror partner instead.
  static void put(Overlay state, ProviderAccount account) throws RejectedException {
    state.put(account);
    if (state.get(ImportedProviderAccount.key(account.user())).isPresent()) {
      return;
    }
    List<String> mapped = account.mappedGroups(state.get(IdentityProvider.singletonKey()));
    List<Integer> gids =
        Stream.concat(
                account.manualGroups().stream(), SetUserGroups.resolveGids(state, mapped).stream())
            .distinct()
            .toList();
    state
        .get(User.key(account.user()))
        .filter(user -> !user.groups().equals(gids))
        .ifPresent(user -> state.put(user.withGroups(gids)));
  }

  /// Keeps a user from signing in until an administrator links the account again.
  static void block(Overlay state, String user) throws RejectedException {
    for (ProviderAccount account : of(state, user).stream().toList()) {
      put(state, account.with(ProviderAccount.Standing.BLOCKED, ProviderAccount.Lease.NONE));
    }
    state
        .get(ImportedProviderAccount.key(user))
        .ifPresent(it -> state.put(it.with(ProviderAccount.Standing.BLOCKED)));
  }

  /// Puts an imported user under this cluster's provider, with one lease in which to sign in.
  static ProviderAccount linked(ImportedProviderAccount imported, long nowMillis) {
    return new ProviderAccount(
        imported.person(),
        imported.user(),
        imported.standing(),
        List.of(),
        new ProviderAccount.Lease(nowMillis, List.of(), ""));
  }

  /// Records what the provider said about a person.
  ///
  /// @param lease with all values of the groups claim
  static void confirm(
      Overlay state,
      IdentityProvider provider,
      ProviderAccount account,
      ProviderAccount.Lease lease)
      throws RejectedException {
    ProviderSettings.Mapping mapping = provider.settings().mapping();
    boolean admitted = lease.claimValues().contains(mapping.admission());
    put(
        state,
        account.with(
            admitted ? ProviderAccount.Standing.ADMITTED : ProviderAccount.Standing.NOT_ADMITTED,
            new ProviderAccount.Lease(
                lease.confirmedAtMillis(),
                lease.claimValues().stream()
                    .filter(it -> admitted && mapping.mentions(it))
                    .toList(),
                lease.refreshToken())));
  }

  /// Returns the provider, unless it was removed after the caller wrapped a token with its key.
  static IdentityProvider requireProvider(Overlay state, long createdAtMillis)
      throws RejectedException {
    return state
        .get(IdentityProvider.singletonKey())
        .filter(it -> it.createdAtMillis() == createdAtMillis)
        .orElseThrow(() -> notFound("The identity provider was removed"));
  }

  /// Returns the caller's own link to the provider.
  static Optional<ProviderAccount> ofCaller(Overlay state, Caller caller) {
    return of(state, caller.principal().substring(caller.principal().indexOf('/') + 1));
  }

  /// Fails if a join token for this user and role would yield a certificate that does not work.
  static void requireInvitable(Overlay state, String user, Role role) throws RejectedException {
    Optional<ProviderAccount> account = of(state, user);
    if (account.filter(it -> it.standing() == ProviderAccount.Standing.BLOCKED).isPresent()) {
      throw notPermitted(
          user
              + " signs in through the identity provider and was revoked; first run: "
              + ShellCommand.of("skerry sso link %s", user));
    }
    if (account
        .filter(it -> !it.mayHave(role, state.get(IdentityProvider.singletonKey())))
        .isPresent()) {
      throw notPermitted(
          "%s signs in through the identity provider, whose mapping does not grant the %s role"
              .formatted(user, role.label()));
    }
  }
}
