package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;
import java.util.Optional;

/// Records the result of using an account's refresh token. Does nothing if the token has been
/// replaced or discarded since, by a sign-in or a revocation.
///
/// @param usedToken the wrapped token that was sent
/// @param nextToken the wrapped token to use next; empty if the provider ended the grant
/// @param claimValues empty if the provider did not confirm the account
public record RenewAccount(
    long nowMillis,
    ProviderAccount.Person person,
    String usedToken,
    String nextToken,
    Optional<List<String>> claimValues)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Optional<IdentityProvider> provider = state.get(IdentityProvider.singletonKey());
    Optional<ProviderAccount> account =
        state
            .get(ProviderAccount.key(person))
            .filter(it -> it.isRenewing() && it.lease().refreshToken().equals(usedToken));
    if (provider.isEmpty() || account.isEmpty()) {
      return Outcome.done();
    }
    if (claimValues.isPresent()) {
      var lease = new ProviderAccount.Lease(nowMillis, claimValues.get(), nextToken);
      ProviderAccounts.confirm(state, provider.get(), account.get(), lease);
    } else {
      state.put(account.get().withRefreshToken(nextToken));
    }
    return Outcome.done();
  }
}
