package io.skerry.metadata.rpc.rollback;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.backup.StoredBackups;
import io.skerry.metadata.command.rollback.AcknowledgeRollback;
import io.skerry.metadata.command.withdrawal.EndReview;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.rollback.PartnerToken;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.rpc.AcknowledgeRollbackRequest;
import io.skerry.proto.rpc.EndReviewRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ProgressExchange;
import io.skerry.proto.rpc.RollbackServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.store.StoreException;
import io.skerry.store.StoreRegistry;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// gRPC handlers for the witnesses of a rollback and for what administrators confirm afterward.
public final class RollbackHandlers implements BindableService {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final ProgressTokens tokens;
  private final StoreRegistry stores;

  public RollbackHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.tokens = new ProgressTokens(shared);
    this.stores = shared.stores();
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(RollbackServiceGrpc.getServiceDescriptor())
        .unary(RollbackServiceGrpc.getExchangeProgressMethod(), this::exchange)
        .unary(RollbackServiceGrpc.getKeepPartnerTokenMethod(), this::keep)
        .unary(RollbackServiceGrpc.getAcknowledgeRollbackMethod(), this::acknowledge)
        .unary(RollbackServiceGrpc.getEndReviewMethod(), this::endReview)
        .build();
  }

  private ProgressExchange exchange(ProgressExchange request) {
    resolver.authentication().requireNotRevoked();
    return ProgressExchange.newBuilder().setToken(tokens.exchange(request.getToken())).build();
  }

  private ProgressExchange keep(ProgressExchange request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    if (!caller.isMirror()) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "only a mirror link stores partner tokens");
    }
    if (request.getToken().size() > ProgressTokens.MAX_BYTES) {
      throw RpcException.invalid("the progress token is too large");
    }
    String identity = CurrentCall.identity().name();
    if (!request.getToken().isEmpty()) {
      var row =
          new PartnerToken(
              identity, Base64.getEncoder().encodeToString(request.getToken().toByteArray()));
      mutations.submitWithoutSession(
          root,
          caller,
          state -> {
            state.put(row);
            return Outcome.done();
          });
    }
    String stored =
        root.readApplied(view -> view.get(PartnerToken.key(identity)))
            .map(PartnerToken::token)
            .orElse("");
    return ProgressExchange.newBuilder()
        .setToken(ByteString.copyFrom(Base64.getDecoder().decode(stored)))
        .build();
  }

  private MutationReply endReview(EndReviewRequest request) {
    return Audit.recordChange(
        "EndReview",
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          return mutations.submit(root, caller, request.getId(), new EndReview(caller)).toReply();
        });
  }

  private MutationReply acknowledge(AcknowledgeRollbackRequest request) {
    BlockingPolicy.requireBlockingThread();
    return Audit.recordChange(
        "AcknowledgeRollback" + (request.getForce() ? " force" : ""),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          if (!request.getConfirmed()
              && root.readApplied(view -> view.rollback().pausesGarbageCollection())) {
            requireNoUnknownBackups(resolver.snapshot());
          }
          var command = new AcknowledgeRollback(mutations.nowMillis(), caller, request.getForce());
          return mutations.submit(root, caller, request.getId(), command).toReply();
        });
  }

  /// The backups that the cluster does not know are deleted once garbage collection resumes.
  private void requireNoUnknownBackups(RootGroupSnapshot rows) {
    List<String> deleted = new ArrayList<>();
    for (ExternalStore store : rows.stores()) {
      try {
        new StoredBackups(stores.forReading(store.id()))
            .listExcept(rows.backups(), store.id())
            .forEach(key -> deleted.add("backup " + key.id() + " in store " + store.name()));
      } catch (StoreException e) {
        deleted.add("any newer backups in the unavailable store " + store.name());
      }
    }
    if (!deleted.isEmpty()) {
      throw new RpcException(
          ErrorCode.UNCONFIRMED, "this permanently deletes " + String.join(", ", deleted));
    }
  }
}
