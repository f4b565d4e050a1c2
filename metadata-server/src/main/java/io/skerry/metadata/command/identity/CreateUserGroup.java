package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Creates a user group. Outcome: gid.
///
/// @param gid 0 to assign the next free gid
public record CreateUserGroup(Caller caller, String name, int gid, MentionedIds mentioned)
    implements ClientCommand.Administration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    AccountName.requireAccount(name);
    if (state.get(UserGroup.key(name)).isPresent()) {
      throw alreadyExists("Group " + name + " already exists");
    }
    int newGid = PosixIds.allocate(state, true, gid, mentioned);
    state.put(new UserGroup(name, newGid));
    return Outcome.done((long) newGid);
  }
}
