package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.identity.EndMirrorPairing;
import io.skerry.metadata.command.identity.RevokeMirrorIdentity;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.EndMirrorPairingRequest;
import io.skerry.proto.rpc.ListMirrorIdentitiesReply;
import io.skerry.proto.rpc.MirrorIdentityInfo;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.RevokeMirrorIdentityRequest;
import io.skerry.proto.types.MirrorAccount;

/// Lists and revokes mirror identities. [JoinTokenIssuer] and [JoinHandlers] create them.
public final class MirrorIdentityCalls {
  private final RequestResolver resolver;
  private final Mutations mutations;

  public MirrorIdentityCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
  }

  public void bindTo(ServiceBuilder service) {
    service
        .unary(ClusterServiceGrpc.getRevokeMirrorIdentityMethod(), this::revoke)
        .unary(ClusterServiceGrpc.getEndMirrorPairingMethod(), this::endPairing);
  }

  public ListMirrorIdentitiesReply list(RootGroupSnapshot rows) {
    var _ = resolver.authorization().requireAdminOrOperator();
    ListMirrorIdentitiesReply.Builder reply = ListMirrorIdentitiesReply.newBuilder();
    for (User identity : rows.accounts().mirrorIdentities()) {
      if (identity.revokedAtMillis() == 0) {
        reply.addIdentities(MirrorIdentityInfo.newBuilder().setName(identity.name()));
      }
    }
    for (Token token : rows.credentials().mirrorTokens(mutations.nowMillis())) {
      if (token.use().isEmpty()) {
        reply.addIdentities(
            MirrorIdentityInfo.newBuilder()
                .setName(token.name())
                .setTokenExpiresAtMillis(token.expiresAtMillis()));
      }
    }
    return reply.build();
  }

  public MutationReply revoke(RevokeMirrorIdentityRequest request) {
    GroupReplica root = resolver.root();
    Caller caller =
        CurrentCall.mirrorNamespace().isPresent()
            ? resolver.caller()
            : resolver.authorization().requireAdmin();
    MirrorAccount account = account(request.getPrincipal());
    ClientCommand command =
        new RevokeMirrorIdentity(mutations.nowMillis(), caller, account, request.getLinkDeleted());
    return Audit.recordChange(
        "RevokeMirrorIdentity " + account.name(),
        () -> mutations.submit(root, caller, request.getId(), command).toReply());
  }

  private MutationReply endPairing(EndMirrorPairingRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    ClientCommand command = new EndMirrorPairing(account(caller.principal()));
    return mutations.submit(root, caller, request.getId(), command).toReply();
  }

  private static MirrorAccount account(String principal) {
    return MirrorAccount.parse(principal)
        .orElseThrow(() ->
            RpcException.invalid("not a mirror identity: " + RequestMapper.sanitize(principal)));
  }
}
