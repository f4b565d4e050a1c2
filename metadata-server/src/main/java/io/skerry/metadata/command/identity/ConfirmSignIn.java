package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Records a verified sign-in and creates its session, and the account at the first one. A person
/// who has left the admission group is suspended instead, and gets no session.
///
/// @param providerCreatedAtMillis identifies the key that wraps the refresh token
/// @param preferredName a valid user name; gets a number if it is or was in use
/// @param lease with all values of the groups claim
public record ConfirmSignIn(
    long providerCreatedAtMillis,
    ProviderAccount.Person person,
    String preferredName,
    ProviderAccount.Lease lease,
    Browser browser,
    MentionedIds mentioned)
    implements Command {
  /// @param hash SHA-256 of the session's secret, in hex
  /// @param note describes the browser
  public record Browser(String hash, String note) {}

  private static final int MAX_STEM_LENGTH = 26;

  /// Names that a mount would confuse with accounts of the operating system.
  private static final List<String> RESERVED = List.of("root", "nobody", "nogroup");

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    IdentityProvider provider = ProviderAccounts.requireProvider(state, providerCreatedAtMillis);
    Optional<ProviderAccount> known =
        state.get(ProviderAccount.key(person)).or(() -> imported(state));
    ProviderAccount account = known.isPresent() ? known.get() : create(state, provider);
    if (account.user().isEmpty()) {
      throw notPermitted(
          "Your account was deleted; an administrator can create a user and run: "
              + ShellCommand.of("skerry sso link USER %s", person.subject()));
    }
    if (account.standing() == ProviderAccount.Standing.BLOCKED) {
      throw notPermitted(
          "Your account was revoked; an administrator can allow it again with: "
              + ShellCommand.of("skerry sso link %s", account.user()));
    }
    String token = (lease.refreshToken().isEmpty() ? account.lease() : lease).refreshToken();
    ProviderAccounts.confirm(
        state,
        provider,
        account,
        new ProviderAccount.Lease(lease.confirmedAtMillis(), lease.claimValues(), token));
    ProviderSettings.Mapping mapping = provider.settings().mapping();
    if (lease.claimValues().contains(mapping.admission())) {
      startSession(state, account.user(), mapping.role(lease.claimValues()));
    }
    return Outcome.done();
  }

  private Optional<ProviderAccount> imported(Overlay state) {
    return state.scanAll(ImportedProviderAccount.all()).stream()
        .filter(it -> it.person().equals(person))
        .findFirst()
        .map(it -> ProviderAccounts.linked(it, lease.confirmedAtMillis()));
  }

  /// A user from a mirror partner gets the user role, in the mirrored namespaces only.
  private void startSession(Overlay state, String user, Role mapped) {
    Optional<ImportedProviderAccount> imported = state.get(ImportedProviderAccount.key(user));
    imported
        .filter(it -> it.standing() == ProviderAccount.Standing.NOT_ADMITTED)
        .ifPresent(it -> state.put(it.with(ProviderAccount.Standing.ADMITTED)));
    var terms =
        new CredentialTerms(
            CredentialRules.isValidNote(browser.note()) ? browser.note() : "",
            TokenScope.FULL,
            "",
            imported
                .map(it -> CredentialOrigin.inherited(it.sources().keySet()))
                .orElse(CredentialOrigin.LOCAL));
    Role role = imported.isPresent() ? Role.USER : mapped;
    BrowserSessions.store(
        state, BrowserSessions.row(role, user, browser.hash(), terms, lease.confirmedAtMillis()));
  }

  private ProviderAccount create(Overlay state, IdentityProvider provider)
      throws RejectedException {
    ProviderSettings.Mapping mapping = provider.settings().mapping();
    if (!lease.claimValues().contains(mapping.admission())) {
      throw notPermitted(
          "Only members of \"%s\" may sign in, but your claim \"%s\" %s; ask an administrator"
              .formatted(
                  mapping.admission(),
                  mapping.claim(),
                  lease.claimValues().isEmpty() ? "is missing or empty" : "lacks that value"));
    }
    String name = unusedName(state);
    var _ = new CreateUser(Caller.SERVICE, name, 0, List.of(), mentioned).execute(state);
    return new ProviderAccount(
        person, name, ProviderAccount.Standing.ADMITTED, List.of(), ProviderAccount.Lease.NONE);
  }

  /// A name never selects an existing account, because people can often change theirs.
  private String unusedName(Overlay state) {
    Set<String> former = new TreeSet<>(RESERVED);
    state.scanAll(DeletedAccount.users()).forEach(it -> former.add(it.name()));
    String stem = preferredName.substring(0, Math.min(preferredName.length(), MAX_STEM_LENGTH));
    String name = preferredName;
    int number = 1;
    while (former.contains(name)
        || state.get(User.key(name)).isPresent()
        || state.get(UserGroup.key(name)).isPresent()) {
      number++;
      name = stem + '-' + number;
    }
    return name;
  }
}
