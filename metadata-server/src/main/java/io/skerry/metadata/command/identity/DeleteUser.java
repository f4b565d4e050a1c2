package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.RevocationHistory;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Deletes a user with all credentials and grants, and the user's primary group unless it has other
/// members. Files keep the uid.
public record DeleteUser(long nowMillis, Caller caller, String name)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .filter(row -> !row.isMirror())
            .orElseThrow(() -> notFound("No such user: " + name));
    requireRemainingAdministrator(state);
    if (user.uid() == 0 && ProviderAccounts.ofCaller(state, caller).isPresent()) {
      throw notPermitted(
          "Only a local administrator can delete the first one, who is the way in while the"
              + " identity provider is down");
    }
    deleteAccount(state, user, nowMillis);
    Grants.requireRemainingOwners(state, List.of(user));
    removeGrants(state, user);
    state
        .get(UserGroup.key(name))
        .filter(group -> group.gid() != 0 && DeleteUserGroup.members(state, group).isEmpty())
        .filter(group -> !DeleteUserGroup.isMapped(state, group))
        .ifPresent(group -> DeleteUserGroup.remove(state, group));
    return Outcome.done();
  }

  /// Deletes a user without checking the caller or the owners of namespaces. Keeps its group.
  public static void remove(Overlay state, User user, long nowMillis) throws RejectedException {
    deleteAccount(state, user, nowMillis);
    removeGrants(state, user);
  }

  private static void deleteAccount(Overlay state, User user, long nowMillis)
      throws RejectedException {
    String name = user.name();
    // A certificate that follows a revocation is dated to the next second at the earliest.
    long issuedUntil = Math.max(nowMillis, (user.revokedAtMillis() / 1_000 + 1) * 1_000);
    var _ = RevokeUser.revoke(state, user, issuedUntil);
    state.delete(user.key());
    ProviderAccounts.of(state, name)
        .map(it -> new ProviderAccount(it.person(), "", it.standing(), List.of(), it.lease()))
        .ifPresent(state::put);
    state.delete(RevocationHistory.key(name));
    state.delete(ImportedProviderAccount.key(name));
    state.scanAll(Activity.of(name)).forEach(row -> state.delete(row.key()));
    state.put(new DeletedAccount(false, user.uid(), name, issuedUntil));
  }

  private static void removeGrants(Overlay state, User user) {
    Grants.update(state, roles -> roles.without(Share.Grantee.user(user.uid())));
  }

  /// Only certificates record who is an administrator, so the caller must be the one who remains,
  /// even if two administrators delete each other at the same time.
  private void requireRemainingAdministrator(Overlay state) throws RejectedException {
    String self = caller.principal().substring(caller.principal().indexOf('/') + 1);
    if (self.equals(name)) {
      throw notPermitted(
          "You cannot delete your own account; run the command as another administrator");
    }
    if (state.get(User.key(self)).isEmpty()) {
      throw notPermitted("Your own account was deleted");
    }
  }
}
