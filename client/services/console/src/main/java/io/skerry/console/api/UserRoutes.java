package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.client.admin.AccountChange.Kind;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Invitation;
import io.skerry.client.admin.Reassigned;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The API of the Users and groups page.
public final class UserRoutes {
  private static final Duration INVITATION_TTL = Duration.ofDays(7);

  /// For a privileged role, and for the caller's own next device.
  private static final Duration SHORT_TTL = Duration.ofHours(1);

  record Accounts(List<UserAccount> users, List<UserGroup> groups) {}

  record Named(String name) {}

  record NewUser(String name, long uid, List<String> groups) {}

  record NewGroup(String name, long gid) {}

  record Membership(String name, List<String> groups) {}

  record Invitee(String name, List<String> groups, Role role) {}

  record DeviceOwner(String name, Role role) {}

  record Transfer(String from, String to) {}

  record Invited(
      String token,
      Optional<String> link,
      Instant expires,
      boolean newUser,
      List<Invitation.NewGroup> newGroups,
      boolean loopbackOnly,
      List<String> mirrorWarnings) {}

  record GroupDeletion(String name, boolean removeMembers) {}

  private final ClusterAdmin cluster;

  public UserRoutes(Skerry skerry) {
    cluster = skerry.cluster();
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/accounts", _ -> new Accounts(cluster.users(), cluster.groups()));
    routes.post("/api/users/create", call -> createUser(call.json(NewUser.class)));
    routes.post("/api/users/groups", call -> setGroups(call.json(Membership.class)));
    routes.post("/api/users/invite", call -> invite(call.json(Invitee.class), /* newUser= */ true));
    routes.post("/api/users/add-device", call -> addDevice(call.json(DeviceOwner.class)));
    routes.post("/api/users/transfer", call -> transfer(call.json(Transfer.class)));
    routes.post("/api/users/revoke", call -> revokeUser(call.json(Named.class).name()));
    routes.post("/api/users/delete", call -> deleteUser(call.json(Named.class).name()));
    routes.action("/api/groups/create", call -> createGroup(call.json(NewGroup.class)));
    routes.post("/api/groups/delete", call -> deleteGroup(call.json(GroupDeletion.class)));
  }

  private AccountOutcome createUser(NewUser user) throws IOException {
    return AccountOutcome.of(
        cluster,
        Kind.CREATE_USER.of(user.name()).withGroups(user.groups()),
        () -> cluster.createUser(user.name(), posixId(user.uid()), user.groups()));
  }

  private AccountOutcome setGroups(Membership request) throws IOException {
    return AccountOutcome.of(
        cluster,
        Kind.SET_GROUPS.of(request.name()).withGroups(request.groups()),
        () -> cluster.setUserGroups(request.name(), request.groups()));
  }

  private AccountOutcome revokeUser(String name) throws IOException {
    return AccountOutcome.of(cluster, Kind.REVOKE_USER.of(name), () -> cluster.revokeUser(name));
  }

  private AccountOutcome deleteUser(String name) throws IOException {
    return AccountOutcome.of(cluster, Kind.DELETE_USER.of(name), () -> cluster.deleteUser(name));
  }

  private Reassigned transfer(Transfer request) throws IOException {
    return cluster.transferFiles(request.from(), request.to());
  }

  private Invited addDevice(DeviceOwner owner) throws IOException {
    return invite(new Invitee(owner.name(), List.of(), owner.role()), /* newUser= */ false);
  }

  private Invited invite(Invitee request, boolean newUser) throws IOException {
    if (!request.role().isUser()) {
      throw ApiException.badRequest("The role must be user, operator or admin");
    }
    boolean brief = request.role() != Role.USER || request.name().equals(cluster.whoAmI().name());
    List<String> warnings =
        request.role() == Role.USER
            ? cluster
                .credentials()
                .mirrorWarnings(Kind.INVITE_USER.of(request.name()).withGroups(request.groups()))
            : List.of();
    Duration ttl = brief ? SHORT_TTL : INVITATION_TTL;
    Invitation it =
        newUser
            ? cluster.invite(request.role(), request.name(), request.groups(), ttl)
            : cluster.inviteDevice(request.role(), request.name(), "", ttl, TokenScope.FULL);
    return new Invited(
        it.token(),
        it.link(),
        it.expires(),
        it.newUser(),
        it.newGroups(),
        Invitation.isLoopbackOnly(it.token()),
        warnings);
  }

  private void createGroup(NewGroup group) throws IOException {
    cluster.createGroup(group.name(), posixId(group.gid()));
  }

  private AccountOutcome deleteGroup(GroupDeletion request) throws IOException {
    return AccountOutcome.of(
        cluster,
        Kind.DELETE_GROUP.of(request.name()),
        () -> cluster.deleteGroup(request.name(), request.removeMembers()));
  }

  private static int posixId(long id) {
    if (id != Integer.toUnsignedLong((int) id)) {
      throw ApiException.badRequest("ID out of range: " + id);
    }
    return (int) id;
  }
}
