package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.ShellCommand;
import java.util.List;
import java.util.Optional;

/// Lets a person sign in as an existing user, also after a revocation. The user's credentials work
/// for one lease, with the user role, until the provider confirms the account. Another user that
/// had this subject is revoked and becomes a local account.
///
/// @param subject empty for the one that the user already has
public record LinkAccount(long nowMillis, Caller caller, String name, String subject)
    implements ClientCommand.Administration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .filter(row -> !row.isMirror())
            .orElseThrow(() -> notFound("No such user: " + name));
    if (user.uid() == 0 || caller.uid() == user.uid()) {
      throw notPermitted(
          "You cannot link your own account or that of the first administrator, who must not"
              + " depend on the provider");
    }
    Optional<ProviderAccount> current = ProviderAccounts.of(state, name);
    Optional<ImportedProviderAccount> imported = state.get(ImportedProviderAccount.key(name));
    long until = nowMillis + ProviderSettings.MAX_LEASE.toMillis();
    imported
        .map(it -> it.validUntilMillis() == 0 ? it : it.validUntil(until))
        .ifPresent(it -> state.put(it.with(ProviderAccount.Standing.ADMITTED)));
    if (imported.isPresent() && current.isEmpty() && subject.isEmpty()) {
      return Outcome.done();
    }
    ProviderAccount.Person person = person(state, current);
    Optional<ProviderAccount> holder = state.get(ProviderAccount.key(person));
    if (holder.isPresent() && holder.get().user().equals(name)) {
      if (holder.get().standing() != ProviderAccount.Standing.BLOCKED) {
        return Outcome.done();
      }
    } else if (holder.isPresent() && !holder.get().user().isEmpty()) {
      var _ = new RevokeUser(nowMillis, caller, holder.get().user()).execute(state);
    }
    current.ifPresent(it -> state.delete(it.key()));
    ProviderAccounts.put(
        state,
        new ProviderAccount(
            person,
            name,
            ProviderAccount.Standing.ADMITTED,
            current.map(ProviderAccount::manualGroups).orElse(user.groups()),
            new ProviderAccount.Lease(nowMillis, List.of(), "")));
    return Outcome.done();
  }

  private ProviderAccount.Person person(Overlay state, Optional<ProviderAccount> current)
      throws RejectedException {
    String issuer =
        state
            .get(IdentityProvider.singletonKey())
            .map(it -> it.settings().issuer())
            .orElseThrow(
                () -> notFound("No identity provider is configured; see: skerry sso configure"));
    Optional<ProviderAccount.Person> linked =
        current.map(ProviderAccount::person).filter(it -> it.issuer().equals(issuer));
    if (subject.isEmpty()) {
      return linked.orElseThrow(
          () -> invalid(name + " has no subject at this provider yet; add the person's subject"));
    }
    if (!ProviderAccount.Person.isValidSubject(subject)) {
      throw invalid("A subject is one line of at most 255 characters");
    }
    if (linked.filter(it -> !it.subject().equals(subject)).isPresent()) {
      throw alreadyExists(
          "%s is linked to another subject; first run: %s"
              .formatted(name, ShellCommand.of("skerry sso unlink %s", name)));
    }
    return new ProviderAccount.Person(issuer, subject);
  }
}
