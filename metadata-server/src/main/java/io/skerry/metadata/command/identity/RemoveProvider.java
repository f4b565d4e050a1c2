package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Removes the identity provider and its refresh tokens. Its accounts are suspended until the same
/// issuer is configured again or they are linked or unlinked.
public record RemoveProvider(Caller caller) implements ClientCommand.FreeingAdministration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (state.get(IdentityProvider.singletonKey()).isEmpty()) {
      throw notFound("No identity provider is configured");
    }
    if (ProviderAccounts.ofCaller(state, caller).isPresent()) {
      throw notPermitted(
          "This would suspend your own account; run the command as a local administrator");
    }
    remove(state);
    return Outcome.done();
  }

  static void remove(Overlay state) throws RejectedException {
    state.delete(IdentityProvider.singletonKey());
    for (ProviderAccount account : state.scanAll(ProviderAccount.all())) {
      ProviderAccounts.put(state, account.with(account.standing(), ProviderAccount.Lease.NONE));
    }
  }
}
