package io.skerry.client.internal.admin;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.Reassigned;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateGroupRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.DeleteGroupRequest;
import io.skerry.proto.rpc.DeleteUserRequest;
import io.skerry.proto.rpc.ListGroupsRequest;
import io.skerry.proto.rpc.ListUsersRequest;
import io.skerry.proto.rpc.RenewCertificateRequest;
import io.skerry.proto.rpc.RevokeUserRequest;
import io.skerry.proto.rpc.SetImpersonationRequest;
import io.skerry.proto.rpc.SetUserGroupsRequest;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.WhoAmIRequest;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.ScopeMessages;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.util.List;

/// The part of [AdminCalls] for users, groups and their tokens.
interface AccountAdminCalls extends ClusterAdmin {

  MetadataCalls calls();

  @Override
  default Reassigned setUid(String name, int uid) throws SkerryException {
    return new ReassignmentCalls(calls(), this).setUid(name, uid);
  }

  @Override
  default Reassigned transferFiles(String from, String to) throws SkerryException {
    return new ReassignmentCalls(calls(), this).transfer(from, to);
  }

  @Override
  default void deleteUser(String name) throws SkerryException {
    var request = DeleteUserRequest.newBuilder().setName(name);
    calls().administer(ClusterServiceGrpc.getDeleteUserMethod(), id -> request.setId(id).build());
  }

  @Override
  default void deleteGroup(String name, boolean removeMembers) throws SkerryException {
    var request = DeleteGroupRequest.newBuilder().setName(name).setRemoveMembers(removeMembers);
    calls().administer(ClusterServiceGrpc.getDeleteGroupMethod(), id -> request.setId(id).build());
  }

  @Override
  default UserAccount revokeUser(String name) throws SkerryException {
    var reply =
        calls()
            .administer(
                ClusterServiceGrpc.getRevokeUserMethod(),
                id -> RevokeUserRequest.newBuilder().setId(id).setName(name).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  default UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException {
    var request = CreateUserRequest.newBuilder().setName(name).setUid(uid).addAllGroups(groups);
    var reply =
        calls()
            .administer(ClusterServiceGrpc.getCreateUserMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  default UserAccount setImpersonation(String name, List<IdRange> ranges) throws SkerryException {
    var request = SetImpersonationRequest.newBuilder().setName(name);
    ranges.forEach(
        range -> request.addRangesBuilder().setFirst(range.first()).setLast(range.last()));
    var reply =
        calls()
            .administer(
                ClusterServiceGrpc.getSetImpersonationMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  default UserAccount setUserGroups(String name, List<String> groups) throws SkerryException {
    var request = SetUserGroupsRequest.newBuilder().setName(name).addAllGroups(groups);
    var reply =
        calls()
            .administer(
                ClusterServiceGrpc.getSetUserGroupsMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  default List<UserAccount> users() throws SkerryException {
    var request = ListUsersRequest.getDefaultInstance();
    var reply = calls().queryCluster(ClusterServiceGrpc.getListUsersMethod(), request);
    return reply.getUsersList().stream().map(ClusterMapper::user).toList();
  }

  @Override
  default UserGroup createGroup(String name, int gid) throws SkerryException {
    UserGroupInfo group =
        calls()
            .mutateCluster(
                "group " + name,
                ClusterServiceGrpc.getCreateGroupMethod(),
                id -> CreateGroupRequest.newBuilder().setId(id).setName(name).setGid(gid).build())
            .getGroup();
    return ClusterMapper.group(group);
  }

  @Override
  default List<UserGroup> groups() throws SkerryException {
    var request = ListGroupsRequest.getDefaultInstance();
    var reply = calls().queryCluster(ClusterServiceGrpc.getListGroupsMethod(), request);
    return reply.getGroupsList().stream().map(ClusterMapper::group).toList();
  }

  @Override
  default String createJoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException {
    return createToken(tokenRequest(role, name, site, rack, ttl).setRequireNewServer(true));
  }

  @Override
  default String createDeviceToken(
      Role role, String name, String note, Duration ttl, TokenScope scope) throws SkerryException {
    return createToken(
        tokenRequest(role, name, "", "", ttl)
            .setRequireNewServer(true)
            .setNote(note)
            .setScope(ScopeMessages.message(scope)));
  }

  @Override
  default String createRejoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException {
    return createToken(tokenRequest(role, name, site, rack, ttl));
  }

  static CreateTokenRequest.Builder tokenRequest(
      Role role, String name, String site, String rack, Duration ttl) {
    return CreateTokenRequest.newBuilder()
        .setRole(WireEnum.ROLE.encode(role))
        .setName(name)
        .setSite(site)
        .setRack(rack)
        .setTtlSeconds(Math.toIntExact(ttl.toSeconds()));
  }

  private String createToken(CreateTokenRequest.Builder request) throws SkerryException {
    return calls()
        .administer(ClusterServiceGrpc.getCreateTokenMethod(), id -> request.setId(id).build())
        .getToken();
  }

  @Override
  default NewAccessToken createAccessToken(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    return new CredentialCalls(calls()).createAccessToken(user, note, ttl, scope);
  }

  @Override
  default UserAccount whoAmI() throws SkerryException {
    var reply =
        calls()
            .queryCluster(ClusterServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  default String renewCertificate() throws SkerryException {
    return calls()
        .queryCluster(
            ClusterServiceGrpc.getRenewCertificateMethod(),
            RenewCertificateRequest.getDefaultInstance())
        .getCertificate();
  }
}
