package io.skerry.metadata.command.policy;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Roles;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;

/// Gives somebody a role in a namespace instead of the one before. Outcome: the namespace's id.
///
/// @param grantee `everybody`, `user:NAME` or `group:NAME`
public record GrantRole(Caller caller, String name, String grantee, NamespaceRole role)
    implements Command {
  public static final String EVERYBODY = "everybody";
  public static final String USER = "user:";
  public static final String GROUP = "group:";

  /// They are a part of the namespace's row, which every server keeps in memory.
  private static final int MAX_GRANTS = 256;

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Namespace namespace = Namespaces.named(state, name);
    Permissions.requireRole(caller, namespace, NamespaceRole.OWNER);
    Roles changed = changed(state, namespace);
    if (changed.users().size() + changed.groups().size() > MAX_GRANTS) {
      throw invalid("At most " + MAX_GRANTS + " have roles in a namespace; grant them to groups");
    }
    return Namespaces.change(state, namespace.withRoles(changed));
  }

  private Roles changed(Overlay state, Namespace namespace) throws RejectedException {
    if (grantee.equals(EVERYBODY)) {
      if (role == NamespaceRole.OWNER) {
        throw invalid("Everybody is a writer at most; owners are users or groups");
      }
      return namespace.roles().withEverybody(role);
    }
    if (grantee.startsWith(USER)) {
      User user = state.get(User.key(account(USER))).orElseThrow(this::unknown);
      if (user.uid() == namespace.uid()) {
        throw invalid("The namespace was made for " + user.name() + ", who stays its owner");
      }
      return namespace.roles().withUser(user.uid(), role);
    }
    if (grantee.startsWith(GROUP)) {
      UserGroup group = state.get(UserGroup.key(account(GROUP))).orElseThrow(this::unknown);
      return namespace.roles().withGroup(group.gid(), role);
    }
    throw invalid("Roles are granted to everybody, user:NAME or group:NAME");
  }

  private String account(String kind) throws RejectedException {
    String account = grantee.substring(kind.length());
    AccountName.requireAccount(account);
    return account;
  }

  private RejectedException unknown() {
    return new RejectedException(ErrorCode.NOT_FOUND, "No " + grantee.replace(':', ' '));
  }

  private static RejectedException invalid(String reason) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, reason);
  }
}
