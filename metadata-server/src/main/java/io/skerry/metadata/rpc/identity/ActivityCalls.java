package io.skerry.metadata.rpc.identity;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.skerry.metadata.command.identity.RecordActivity;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ListUsersReply;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.proto.rpc.RecordActivityReply;
import io.skerry.proto.rpc.RecordActivityRequest;
import io.skerry.proto.rpc.UserInfo;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/// Takes the reports of each server's [ActivityTracker] to the root group's leader, and stores
/// them.
///
/// @param channels returns the connection to a server's address
public record ActivityCalls(HandlerDependencies shared, Function<String, Channel> channels) {
  private static final long TIMEOUT_MILLIS = 3_000;

  /// From the lowest to the highest.
  private static final List<Role> ROLES = List.of(Role.USER, Role.OPERATOR, Role.ADMIN);

  /// Returns whether the leader stored the report. Health reports the reasons why it may not.
  public boolean send(RecordActivityRequest request) {
    GroupReplica root = shared.resolver().groups().root();
    try {
      if (root.isLeader()) {
        var _ = ServiceCommands.submit(root, command(request));
        return true;
      }
      return root.leaderAddress()
          .map(leader ->
              PeerServiceGrpc.newBlockingStub(channels.apply(leader))
                  .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                  .recordActivity(request))
          .isPresent();
    } catch (StatusRuntimeException | ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Serves the report of another server.
  public RecordActivityReply store(RecordActivityRequest request) {
    BlockingPolicy.requireBlockingThread();
    shared
        .mutations()
        .submitWithoutSession(shared.resolver().root(), Caller.SERVICE, command(request));
    return RecordActivityReply.getDefaultInstance();
  }

  private static RecordActivity command(RecordActivityRequest request) {
    return new RecordActivity(
        request.getActivitiesList().stream()
            .map(it ->
                new Activity(
                    it.getHolder(),
                    WireEnum.CREDENTIAL_KIND.find(it.getKind()),
                    it.getCredentialId(),
                    it.getAtMillis()))
            .toList());
  }

  /// Adds each user's last activity, and the role: that of the provider's mapping, or else the
  /// highest of the user's devices and sessions.
  public static ListUsersReply describe(StateReader state, ListUsersReply users, long nowMillis) {
    ListUsersReply.Builder reply = users.toBuilder();
    for (UserInfo.Builder user : reply.getUsersBuilderList()) {
      Stream.of(CredentialKind.DEVICE, CredentialKind.SESSION)
          .flatMap(kind -> state.scanAll(Credential.of(kind, user.getName())).stream())
          .filter(it -> it.isValidAt(nowMillis))
          .map(Credential::role)
          .max(Comparator.comparingInt(ROLES::indexOf))
          .ifPresent(role -> user.setRole(WireEnum.ROLE.encode(role)));
      if (user.hasProvider()) {
        user.setRole(user.getProvider().getRole());
      }
      state
          .get(Activity.keyOfUser(user.getName()))
          .ifPresent(it -> user.setLastActiveMillis(it.atMillis()));
    }
    return reply.build();
  }
}
