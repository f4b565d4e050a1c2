package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceRole;
import java.util.Set;
import java.util.TreeSet;

/// Sets a grantee's role in a namespace, replacing any previous one. Outcome: the namespace ID.
///
/// @param grantee `everybody`, `user:NAME` or `group:NAME`
public record GrantRole(Caller caller, String name, String grantee, NamespaceRole role)
    implements ClientCommand {
  public static final String EVERYBODY = "everybody";
  public static final String USER = "user:";
  public static final String GROUP = "group:";

  /// Grants are stored in the namespace row, which every server caches.
  private static final int MAX_GRANTS = 256;

  @Override
  public CommandProperties properties() {
    SpaceUse space = role == NamespaceRole.NONE ? SpaceUse.FREES : SpaceUse.USES;
    return new CommandProperties(Effect.ADMINISTRATION, space, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Namespace namespace = Namespaces.requireByName(state, name);
    Permissions.requireRole(caller, namespace, NamespaceRole.OWNER);
    Roles changed = updatedRoles(state, namespace);
    if (role != NamespaceRole.NONE
        && changed.users().size() + changed.groups().size() > MAX_GRANTS) {
      throw invalid(
          "A namespace is limited to "
              + MAX_GRANTS
              + " grants; grant roles to groups instead of users");
    }
    return Namespaces.update(state, namespace.withRoles(changed));
  }

  private Roles updatedRoles(Overlay state, Namespace namespace) throws RejectedException {
    if (grantee.equals(EVERYBODY)) {
      // Only an administrator opens a namespace of another cluster to this cluster's users.
      Set<String> audience = new TreeSet<>(namespace.roles().audience());
      if (caller.isAdministrator() && role != NamespaceRole.NONE) {
        audience.add(Roles.LOCAL);
      }
      return withDefaultRole(namespace.roles(), role).withAudience(audience);
    }
    if (grantee.startsWith(USER)) {
      User user =
          state
              .get(User.key(account(USER)))
              .filter(row -> !row.isMirror())
              .orElseThrow(this::unknown);
      if (user.uid() == namespace.uid()) {
        throw invalid(
            "Cannot change the role of " + user.name() + ", the namespace's permanent owner");
      }
      return namespace.roles().withUser(user.uid(), role);
    }
    if (grantee.startsWith(GROUP)) {
      UserGroup group = state.get(UserGroup.key(account(GROUP))).orElseThrow(this::unknown);
      return namespace.roles().withGroup(group.gid(), role);
    }
    throw invalid("The grantee must be everybody, user:NAME or group:NAME");
  }

  static Roles withDefaultRole(Roles roles, NamespaceRole role) throws RejectedException {
    if (role == NamespaceRole.OWNER) {
      throw invalid("The owner role can be granted only to a user or group");
    }
    return roles.withDefaultRole(role);
  }

  private String account(String kind) throws RejectedException {
    String account = grantee.substring(kind.length());
    AccountName.requireAccount(account);
    return account;
  }

  private RejectedException unknown() {
    return notFound("No such " + grantee.replace(":", ": "));
  }
}
