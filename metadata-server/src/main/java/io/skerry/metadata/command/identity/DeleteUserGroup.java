package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Deletes a user group and its grants. Files keep the gid.
///
/// @param removeMembers whether the group may have supplementary members
public record DeleteUserGroup(Caller caller, String name, boolean removeMembers)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    UserGroup group =
        state.get(UserGroup.key(name)).orElseThrow(() -> notFound("No such group: " + name));
    if (group.gid() == 0) {
      throw notPermitted("Group " + name + " has gid 0, which the cluster itself uses");
    }
    if (isMapped(state, group)) {
      throw notPermitted(
          "Group "
              + name
              + " is in the provider's mapping; first change it with: skerry sso configure");
    }
    for (ProviderAccount account : state.scanAll(ProviderAccount.all())) {
      List<Integer> rest = account.manualGroups().stream().filter(it -> it != group.gid()).toList();
      if (rest.size() < account.manualGroups().size()) {
        state.put(account.withManualGroups(rest));
      }
    }
    List<User> members = members(state, group);
    for (User user : members) {
      if (user.gid() == group.gid()) {
        throw notPermitted(
            "Group %s is a primary group; delete its user instead: %s"
                .formatted(name, ShellCommand.of("skerry user delete %s", user.name())));
      }
      state.put(user.withGroups(user.groups().stream().filter(gid -> gid != group.gid()).toList()));
    }
    if (!members.isEmpty() && !removeMembers) {
      throw notPermitted(
          "Group %s has %d member(s); remove them first, or add --remove-members"
              .formatted(name, members.size()));
    }
    Grants.requireRemainingOwners(state, members);
    remove(state, group);
    return Outcome.done();
  }

  /// Returns whether the identity provider's mapping names the group.
  public static boolean isMapped(Overlay state, UserGroup group) {
    return state.get(IdentityProvider.singletonKey()).stream()
        .flatMap(it -> it.settings().mapping().groups().stream())
        .anyMatch(it -> it.group().equals(group.name()));
  }

  static List<User> members(Overlay state, UserGroup group) {
    return state.scanAll(User.all()).stream()
        .filter(it -> it.gid() == group.gid() || it.groups().contains(group.gid()))
        .toList();
  }

  /// Deletes a group that has no members, with its grants.
  public static void remove(Overlay state, UserGroup group) {
    state.delete(group.key());
    state.put(DeletedAccount.of(group));
    Grants.update(state, roles -> roles.without(Share.Grantee.group(group.gid())));
  }
}
