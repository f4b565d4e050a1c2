package io.skerry.metadata.rpc.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.access.RecordExchange;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.AccessLink;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The side of a link that a call names, which the caller may use.
///
/// @param data the local replica of the namespace's metadata group
record LinkContext(Caller caller, Namespace namespace, GroupReplica data, Statements.Side side) {
  /// Identifies access documents among signed statements.
  static final String PURPOSE = "access";

  static LinkContext resolve(HandlerDependencies shared, AccessLink request) {
    BlockingPolicy.requireBlockingThread();
    RequestResolver resolver = shared.resolver();
    Caller caller = resolver.authorization().requireMirrorOrAdmin();
    String name = request.getNamespace();
    Optional<String> own = CurrentCall.mirrorNamespace();
    if (own.filter(it -> !it.equals(name)).isPresent()) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "the mirror identity is restricted to namespace \"" + own.get() + '"');
    }
    Namespace namespace =
        resolver
            .find(rows -> rows.namespace(name))
            .orElseThrow(() ->
                RpcException.notFound("unknown namespace \"" + RequestMapper.sanitize(name) + '"'));
    GroupReplica data = resolver.replica(namespace.group());
    var access = new MirrorAccess(caller, 0, namespace.id(), request.getLinkId());
    Statements.Side side =
        shared.calls().read(data, view -> Statements.Side.of(view, access.findUsable(view)));
    return new LinkContext(caller, namespace, data, side);
  }

  Mirror link() {
    return side.link();
  }

  String partner() {
    return link().config().peer().clusterId();
  }

  /// Returns whether both sides are namespaces of one cluster, and so share their accounts.
  boolean isLocal(RootGroupSnapshot rows) {
    return partner().equals(rows.clusterId());
  }

  AccessExchange exchange(RootGroupSnapshot rows) {
    return rows.accounts().accessExchange(namespace.id(), link().id());
  }

  Command record(UnaryOperator<AccessExchange> change) {
    return new RecordExchange(namespace.id(), link().id(), change);
  }
}
