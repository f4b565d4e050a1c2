package io.skerry.metadata.command.identity;

import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Applies logged facts about the identity provider and its accounts. The provider's next
/// confirmation of a person replaces the person's claims, but not the mapping.
public record ProviderReplay(Overlay state, long nowMillis) {
  /// Blocks a revoked user's sign-ins, unless the account was linked again.
  public void block(AccessFact.UserRevoked fact) throws RejectedException {
    if (WithdrawalLog.latest(state, AccessFact.ProviderClaims.subjectOf(fact.user()))
        .filter(it -> it.stamp() > fact.atMillis())
        .isEmpty()) {
      ProviderAccounts.block(state, fact.user());
    }
  }

  public void apply(AccessFact.ProviderClaims fact) throws RejectedException {
    ProviderAccount account = ProviderAccounts.of(state, fact.user()).orElse(null);
    if (account == null) {
      return;
    }
    if (fact.person().isEmpty()) {
      // An imported user that lost only its local lease still depends on the partner's provider.
      if (state.get(ImportedProviderAccount.key(fact.user())).isEmpty()) {
        UnlinkAccount.unlink(state, account, nowMillis);
      }
    } else if (!fact.person().equals(account.person().subject())) {
      ProviderAccounts.block(state, fact.user());
    } else {
      ProviderAccount.Lease lease = account.lease();
      List<String> values = lease.claimValues().stream().filter(fact.values()::contains).toList();
      ProviderAccounts.put(
          state,
          account.with(
              Collections.max(List.of(account.standing(), fact.standing())),
              new ProviderAccount.Lease(lease.confirmedAtMillis(), values, lease.refreshToken())));
    }
  }

  public void apply(AccessFact.ProviderRule fact) throws RejectedException {
    if (!fact.mapped()) {
      var group = new ProviderSettings.Group(fact.value(), fact.group());
      remap(it ->
          new ProviderSettings.Mapping(
              it.claim(),
              it.admission(),
              without(it.groups(), group, fact.role() == Role.USER),
              without(it.admins(), fact.value(), fact.role() == Role.ADMIN),
              without(it.operators(), fact.value(), fact.role() == Role.OPERATOR)));
    }
  }

  public void apply(AccessFact.Provider fact) throws RejectedException {
    Optional<IdentityProvider> provider = state.get(IdentityProvider.singletonKey());
    if (provider.filter(it -> !it.settings().issuer().equals(fact.issuer())).isPresent()) {
      RemoveProvider.remove(state);
    }
    remap(it ->
        new ProviderSettings.Mapping(
            fact.claim(), fact.admission(), it.groups(), it.admins(), it.operators()));
  }

  private static <T> List<T> without(List<T> items, T item, boolean applies) {
    return items.stream().filter(it -> !(applies && it.equals(item))).toList();
  }

  private void remap(UnaryOperator<ProviderSettings.Mapping> change) throws RejectedException {
    IdentityProvider old = state.get(IdentityProvider.singletonKey()).orElse(null);
    if (old == null) {
      return;
    }
    ProviderSettings settings = old.settings().withMapping(change.apply(old.settings().mapping()));
    if (!settings.equals(old.settings())) {
      state.put(
          new IdentityProvider(
              settings, old.tokenKey(), old.clientSecret(), old.createdAtMillis(), nowMillis));
      for (ProviderAccount account : state.scanAll(ProviderAccount.all())) {
        ProviderAccounts.put(state, account);
      }
    }
  }
}
