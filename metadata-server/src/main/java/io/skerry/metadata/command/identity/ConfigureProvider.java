package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sets the identity provider, creates the mapped user groups that are missing, and applies the
/// mapping to all accounts.
public record ConfigureProvider(Caller caller, IdentityProvider provider, MentionedIds mentioned)
    implements ClientCommand.Administration {
  private static final int MAX_MAPPINGS = 1_000;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    requireValid(provider.settings());
    MasterKeys.requireCurrent(state, provider.tokenKey());
    if (state
        .get(IdentityProvider.singletonKey())
        .filter(it -> it.createdAtMillis() != provider.createdAtMillis())
        .isPresent()) {
      throw new RejectedException(ErrorCode.RETRY, "The provider changed during the request");
    }
    for (ProviderSettings.Group mapped : provider.settings().mapping().groups()) {
      Optional<UserGroup> group = state.get(UserGroup.key(mapped.group()));
      if (group.isEmpty()) {
        var _ = new CreateUserGroup(caller, mapped.group(), 0, mentioned).execute(state);
      } else if (group.get().gid() == 0) {
        throw notPermitted("Group " + mapped.group() + " has gid 0 and cannot be mapped");
      }
    }
    if (ProviderAccounts.ofCaller(state, caller)
        .filter(it -> it.role(Optional.of(provider)) != Role.ADMIN)
        .isPresent()) {
      throw notPermitted(
          "This mapping would end your own admin role; run the command as a local administrator");
    }
    state.put(provider);
    for (ProviderAccount account : state.scanAll(ProviderAccount.all())) {
      ProviderAccounts.put(state, account);
    }
    return Outcome.done();
  }

  /// Checks everything that needs no call to the provider.
  public static void requireValid(ProviderSettings settings) throws RejectedException {
    ProviderSettings.Mapping mapping = settings.mapping();
    List<String> texts = new ArrayList<>(settings.scopes());
    texts.addAll(
        List.of(settings.issuer(), settings.clientId(), mapping.claim(), mapping.admission()));
    texts.addAll(mapping.admins());
    texts.addAll(mapping.operators());
    for (ProviderSettings.Group mapped : mapping.groups()) {
      AccountName.requireAccount(mapped.group());
      texts.add(mapped.value());
    }
    if (texts.size() > MAX_MAPPINGS) {
      throw invalid("A provider can have at most " + MAX_MAPPINGS + " mappings");
    }
    if (!texts.stream().allMatch(ProviderAccount.Person::isValidSubject)) {
      throw invalid(
          "The issuer, client ID, scopes, claim and its values must each be one line of 1 to "
              + ProviderAccount.Person.MAX_SUBJECT_LENGTH
              + " characters");
    }
    if (settings.lease().toSeconds() < 1
        || settings.lease().compareTo(ProviderSettings.MAX_LEASE) > 0) {
      throw invalid("The lease must be positive and at most one day");
    }
  }
}
