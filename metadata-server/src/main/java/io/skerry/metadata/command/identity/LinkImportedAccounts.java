package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Makes this cluster's identity provider responsible for the users that came from a mirror partner
/// with the same provider. Each has one lease in which to sign in.
public record LinkImportedAccounts(long nowMillis, Caller caller)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    String issuer =
        state.get(IdentityProvider.singletonKey()).map(it -> it.settings().issuer()).orElse("");
    List<ImportedProviderAccount> accounts =
        state.scanAll(ImportedProviderAccount.all()).stream()
            .filter(it -> it.person().issuer().equals(issuer))
            .toList();
    if (accounts.isEmpty()) {
      throw RejectedException.notFound(
          "No imported user comes from this cluster's identity provider; see: skerry sso"
              + " configure");
    }
    accounts.stream()
        .filter(it -> state.get(ProviderAccount.key(it.person())).isEmpty())
        .forEach(it -> state.put(ProviderAccounts.linked(it, nowMillis)));
    return Outcome.done();
  }
}
