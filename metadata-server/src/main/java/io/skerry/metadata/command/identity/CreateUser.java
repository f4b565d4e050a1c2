package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Creates a user and a primary group of the same name. Outcome: uid, gid.
///
/// @param uid 0 to assign the next free uid
/// @param groups names of supplementary groups
public record CreateUser(
    Caller caller, String name, int uid, List<String> groups, MentionedIds mentioned)
    implements ClientCommand.Administration {
  /// Creates a command for a cluster without files.
  public CreateUser(Caller caller, String name, int uid, List<String> groups) {
    this(caller, name, uid, groups, MentionedIds.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    AccountName.requireAccount(name);
    if (state.get(User.key(name)).isPresent()) {
      throw alreadyExists(
          "User "
              + name
              + " already exists; choose another name for another person, or invite a device of the"
              + " same person with: "
              + ShellCommand.of("skerry user invite %s --add-device", name));
    }
    if (state.get(UserGroup.key(name)).isPresent()) {
      throw alreadyExists(
          "Group " + name + " already exists; a new user needs that name for its primary group");
    }
    List<Integer> supplementary = SetUserGroups.resolveGids(state, groups);
    int newUid = PosixIds.allocate(state, false, uid, mentioned);
    int gid = PosixIds.allocatePrimaryGid(state, newUid, mentioned);
    // Certificates name their user, so those of a deleted user of this name must stay revoked.
    long revokedAt =
        state.scanAll(DeletedAccount.users()).stream()
            .filter(it -> it.name().equals(name))
            .mapToLong(DeletedAccount::revokedAtMillis)
            .max()
            .orElse(0);
    state.put(new User(name, newUid, gid, supplementary).revokedAt(revokedAt));
    state.put(new UserGroup(name, gid));
    return Outcome.done((long) newUid, (long) gid);
  }
}
