package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.keys.RotateMacSecret;
import io.skerry.metadata.command.keys.ShortenMacOverlap;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.MacSecretInfo;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RetireMacSecretRequest;
import io.skerry.proto.rpc.RotateMacSecretRequest;
import java.time.Duration;
import java.util.HexFormat;

/// Starts, shortens and describes rotations of the MAC secret.
record MacSecretCalls(
    RequestResolver resolver, GroupCalls calls, Mutations mutations, KeyRing keys) {
  private static final Duration MAX_OVERLAP = Duration.ofDays(365);

  MacSecretCalls(HandlerDependencies shared) {
    this(shared.resolver(), shared.calls(), shared.mutations(), shared.keys());
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(KeyServiceGrpc.getRotateMacSecretMethod(), this::rotate)
        .unary(KeyServiceGrpc.getRetireMacSecretMethod(), this::retire);
  }

  MacSecretInfo rotate(RotateMacSecretRequest request) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = resolver.authorization().requireAdmin();
    Duration overlap = Duration.ofSeconds(request.getOverlapSeconds());
    if (overlap.isNegative() || overlap.compareTo(MAX_OVERLAP) > 0) {
      throw RpcException.invalid(
          "the overlap must be between 0 and " + MAX_OVERLAP.toDays() + " days");
    }
    long overlapMillis = Math.max(overlap.toMillis(), minOverlapMillis());
    RootGroupSnapshot rows = resolver.snapshot();
    Secret previous = rows.keys().newestMacSecret();
    ClientCommand command =
        new RotateMacSecret(
            mutations.nowMillis(),
            caller,
            previous.version(),
            keys.newNamespaceKey(rows.keys().macSecrets(), rows.keys().masterVersion()),
            overlapMillis,
            HexFormat.of().formatHex(keys.successionProof(previous)));
    return submit("RotateMacSecret", caller, request.getId(), command);
  }

  private MacSecretInfo retire(RetireMacSecretRequest request) {
    Caller caller = resolver.authorization().requireAdmin();
    ClientCommand command =
        new ShortenMacOverlap(caller, request.getForce() ? 0 : minOverlapMillis());
    return submit(
        "RetireMacSecret" + (request.getForce() ? " force" : ""), caller, request.getId(), command);
  }

  /// Every client that still has a lease on an open file has renewed its handle within this time.
  private long minOverlapMillis() {
    return resolver.root().openFiles().ttlMillis();
  }

  private MacSecretInfo submit(String action, Caller caller, RequestId id, ClientCommand command) {
    GroupReplica root = resolver.root();
    var _ = Audit.recordChange(action, () -> mutations.submit(root, caller, id, command));
    return info(root);
  }

  MacSecretInfo info(GroupReplica root) {
    return calls.readApplied(
        root,
        state ->
            MacSecretInfo.newBuilder()
                .setVersion(
                    state.scan(Secret.of(Secret.Kind.MAC), Integer.MAX_VALUE).getLast().version())
                .setRotating(MacSecrets.rotation(state).isRunning())
                .setRetiresAtMillis(MacSecrets.rotation(state).retiresAtMillis())
                .setOldTokens(
                    (int)
                        MacSecrets.oldTokens(state, mutations.nowMillis()).stream()
                            .filter(row -> !(row instanceof Token token && token.use().isPresent()))
                            .count())
                .build());
  }
}
