package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.util.List;
import java.util.function.UnaryOperator;

/// Maintains the roles of all namespaces when an account is deleted.
final class Grants {
  private Grants() {}

  static void update(Overlay state, UnaryOperator<Roles> change) {
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      Roles roles = change.apply(namespace.roles());
      if (!roles.equals(namespace.roles())) {
        var _ = Namespaces.update(state, namespace.withRoles(roles));
      }
    }
  }

  /// Fails if a namespace has lost its last owner.
  ///
  /// @param before the users that the command has changed or deleted, as they were
  static void requireRemainingOwners(Overlay state, List<User> before) throws RejectedException {
    List<User> users = state.scanAll(User.all());
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      if (hasOwner(state, namespace, before) && !hasOwner(state, namespace, users)) {
        throw notPermitted(
            "/%s would have no owner; first run: %s"
                .formatted(
                    namespace.name(),
                    ShellCommand.of(
                        "skerry namespace grant %s user:NAME owner", namespace.name())));
      }
    }
  }

  private static boolean hasOwner(Overlay state, Namespace namespace, List<User> users) {
    return users.stream()
        .filter(it -> !it.isMirror())
        .map(it -> Caller.of(state, it))
        .anyMatch(it -> Permissions.hasRole(it, namespace, NamespaceRole.OWNER));
  }
}
