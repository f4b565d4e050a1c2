package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Makes this cluster the home of accounts that mirror links brought from a lost one. Their
/// credentials lose the limit to mirrored namespaces, and this cluster's users join the audiences
/// that the lost cluster's were in. Idempotent.
///
/// @param clusters the IDs of the lost cluster
public record AdoptAccounts(
    long nowMillis, Set<String> clusters, List<RowKey<LinkedAccount>> accounts) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    String cluster = state.clusterIdentity().cluster();
    Map<Integer, User> users = new TreeMap<>();
    state.scanAll(User.all()).stream()
        .filter(it -> !it.isMirror())
        .forEach(it -> users.put(it.uid(), it));
    for (LinkedAccount account :
        accounts.stream().flatMap(key -> state.get(key).stream()).toList()) {
      if (!account.hasHome(cluster)) {
        List<AccountKey> keys = new ArrayList<>(account.keys());
        keys.add(new AccountKey(account.isGroup(), cluster, account.id()));
        state.put(account.withKeys(keys));
      }
      User user = users.get(account.id());
      if (!account.isGroup() && user != null) {
        adoptCredentials(state, user);
        adoptProviderAccount(state, user);
      }
    }
    Grants.update(state, this::opened);
    return Outcome.done();
  }

  private Roles opened(Roles roles) {
    Set<String> audience = new TreeSet<>(roles.audience());
    audience.add(Roles.LOCAL);
    return Collections.disjoint(roles.audience(), clusters) ? roles : roles.withAudience(audience);
  }

  private static void adoptCredentials(Overlay state, User user) {
    for (CredentialKind kind : CredentialKind.values()) {
      state.scanAll(Credential.of(kind, user.name())).stream()
          .filter(it -> it.origin().limited())
          .forEach(it -> state.put(it.withOrigin(it.origin().adopted())));
    }
  }

  /// The groups that the mapping mentions come from the provider from its next confirmation on.
  private void adoptProviderAccount(Overlay state, User user) throws RejectedException {
    ImportedProviderAccount imported =
        state.get(ImportedProviderAccount.key(user.name())).orElse(null);
    if (imported == null) {
      return;
    }
    Optional<ProviderAccount> known = state.get(ProviderAccount.key(imported.person()));
    requireAdoptable(imported, state.get(IdentityProvider.singletonKey()), known);
    ProviderAccount account = known.orElseGet(() -> ProviderAccounts.linked(imported, nowMillis));
    List<Integer> manual = new ArrayList<>(user.groups());
    for (ProviderSettings.Group mapped :
        state.get(IdentityProvider.singletonKey()).orElseThrow().settings().mapping().groups()) {
      state
          .get(UserGroup.key(mapped.group()))
          .ifPresent(group -> manual.removeIf(gid -> gid == group.gid()));
    }
    state.delete(imported.key());
    state.put(account.withManualGroups(manual));
  }

  /// Fails unless this cluster's provider can confirm the user.
  ///
  /// @param known this cluster's account for the same person
  public static void requireAdoptable(
      ImportedProviderAccount imported,
      Optional<IdentityProvider> provider,
      Optional<ProviderAccount> known)
      throws RejectedException {
    String issuer = imported.person().issuer();
    if (provider.filter(it -> it.settings().issuer().equals(issuer)).isEmpty()) {
      throw RejectedException.notPermitted(
          "%s signs in through %s; first run skerry sso configure, or %s"
              .formatted(
                  imported.user(),
                  issuer,
                  ShellCommand.of("skerry sso unlink %s", imported.user())));
    }
    if (known.filter(it -> !it.user().equals(imported.user())).isPresent()) {
      throw RejectedException.notPermitted(
          "The person behind %s has another account here; first run: %s"
              .formatted(
                  imported.user(),
                  ShellCommand.of(
                      "skerry sso link %s %s", imported.user(), imported.person().subject())));
    }
  }
}
