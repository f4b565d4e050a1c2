package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;

/// Turns an account from the provider into a local one, without what the mapping granted: its
/// groups, and the credentials and join tokens that have the admin or operator role.
public record UnlinkAccount(long nowMillis, Caller caller, String name)
    implements ClientCommand.FreeingAdministration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (state.get(ImportedProviderAccount.key(name)).isPresent()) {
      state.delete(ImportedProviderAccount.key(name));
      ProviderAccounts.of(state, name).ifPresent(it -> state.delete(it.key()));
      return Outcome.done();
    }
    ProviderAccount account =
        ProviderAccounts.of(state, name)
            .orElseThrow(() -> notFound("No account from the identity provider is named " + name));
    if (caller.principal().endsWith("/" + name)) {
      throw notPermitted("You cannot unlink your own account");
    }
    unlink(state, account, nowMillis);
    return Outcome.done();
  }

  static void unlink(Overlay state, ProviderAccount account, long nowMillis)
      throws RejectedException {
    String name = account.user();
    ProviderAccounts.put(state, account.with(account.standing(), ProviderAccount.Lease.NONE));
    state.delete(account.key());
    for (CredentialKind kind : CredentialKind.values()) {
      state.scanAll(Credential.of(kind, name)).stream()
          .filter(it -> it.role() != Role.USER)
          .forEach(it -> CredentialRules.revoke(state, it, nowMillis));
    }
    state.scanAll(Token.all()).stream()
        .filter(it -> it.name().equals(name) && it.role().isUser() && it.role() != Role.USER)
        .forEach(it -> state.delete(it.key()));
  }
}
