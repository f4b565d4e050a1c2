package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Invitation;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The API of the Users and groups page.
public final class UserRoutes {
  private static final Duration JOIN_TOKEN_TTL = Duration.ofHours(1);

  record Accounts(List<UserAccount> users, List<UserGroup> groups) {}

  record Named(String name) {}

  record NewUser(String name, long uid, List<String> groups) {}

  record NewGroup(String name, long gid) {}

  record Membership(String name, List<String> groups) {}

  record NewToken(String name, String role) {}

  record Token(String token, boolean loopbackOnly) {}

  record GroupDeletion(String name, boolean removeMembers) {}

  private final ClusterAdmin cluster;

  public UserRoutes(Skerry skerry) {
    cluster = skerry.cluster();
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/accounts", _ -> new Accounts(cluster.users(), cluster.groups()));
    routes.action("/api/users/create", call -> createUser(call.json(NewUser.class)));
    routes.action("/api/users/groups", call -> setGroups(call.json(Membership.class)));
    routes.post("/api/users/token", call -> token(call.json(NewToken.class)));
    routes.action("/api/users/revoke", call -> cluster.revokeUser(call.json(Named.class).name()));
    routes.action("/api/users/delete", call -> cluster.deleteUser(call.json(Named.class).name()));
    routes.action("/api/groups/create", call -> createGroup(call.json(NewGroup.class)));
    routes.action("/api/groups/delete", call -> deleteGroup(call.json(GroupDeletion.class)));
  }

  private void createUser(NewUser user) throws IOException {
    cluster.createUser(user.name(), posixId(user.uid()), user.groups());
  }

  private void setGroups(Membership request) throws IOException {
    cluster.setUserGroups(request.name(), request.groups());
  }

  private Token token(NewToken request) throws IOException {
    Role role =
        Role.parse(request.role())
            .orElseThrow(() -> ApiException.badRequest("Unknown role: " + request.role()));
    String token = cluster.createJoinToken(role, request.name(), "", "", JOIN_TOKEN_TTL);
    return new Token(token, Invitation.isLoopbackOnly(token));
  }

  private void createGroup(NewGroup group) throws IOException {
    cluster.createGroup(group.name(), posixId(group.gid()));
  }

  private void deleteGroup(GroupDeletion request) throws IOException {
    cluster.deleteGroup(request.name(), request.removeMembers());
  }

  private static int posixId(long id) {
    if (id != Integer.toUnsignedLong((int) id)) {
      throw ApiException.badRequest("ID out of range: " + id);
    }
    return (int) id;
  }
}
