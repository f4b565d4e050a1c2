package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.mirror.CreateMirror;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.MirrorInfo;
import io.skerry.proto.rpc.MirrorMutation;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.wire.MirrorMessages;

/// Finds this cluster's side of a mirror link for a request, changes it and describes it.
final class MirrorSides {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;

  MirrorSides(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  void requireUniqueInOtherGroups(Side side, CreateMirror command) {
    for (GroupReplica other : resolver.groups().data()) {
      if (other.group() != side.replica().group()) {
        calls.read(
            other,
            view -> {
              command.requireUnique(view);
              return true;
            });
      }
    }
  }

  record Side(MirrorMutation request, GroupReplica replica, MirrorAccess access) {
    String describe() {
      return "/" + request.getNamespace() + ' ' + RequestMapper.sanitize(access.id());
    }
  }

  Side resolve(MirrorMutation request) {
    Caller caller = caller();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    return new Side(
        request,
        location.replica(),
        new MirrorAccess(
            caller,
            request.getId().getMirrorFence(),
            location.namespace().id(),
            request.getLinkId()));
  }

  Caller caller() {
    BlockingPolicy.requireBlockingThread();
    return resolver.authorization().requireMirrorOrAdmin();
  }

  GroupCalls.Applied submit(Side side, ClientCommand command) {
    return mutations.submit(
        side.replica(), side.access().caller(), side.request().getId(), command);
  }

  MirrorInfo apply(Side side, ClientCommand command) {
    submit(side, command);
    return calls.readApplied(side.replica(), view -> info(view, side.access()));
  }

  static String describe(MirrorConfig config) {
    return " role=%s epoch=%d paused=%s request=%s principal=%s peer=%s"
        .formatted(
            config.role(),
            config.epoch(),
            config.settings().paused(),
            config.request().map(it -> it.kind() + ":" + it.state()).orElse("none"),
            RequestMapper.sanitize(config.principal()),
            RequestMapper.sanitize(config.peer().describe()));
  }

  MirrorInfo info(StateReader view, MirrorAccess access) throws RejectedException {
    return info(
        view, access.find(view), new Mirror.Fence(access.caller().principal(), access.token()));
  }

  MirrorInfo info(StateReader view, Mirror link, Mirror.Fence fence) {
    long now = mutations.nowMillis();
    MirrorInfo.Builder info =
        MirrorInfo.newBuilder()
            .setNamespace(view.get(Namespace.key(link.namespace())).orElseThrow().name())
            .setLinkId(link.id())
            .setName(link.name())
            .setRevision(link.revision())
            .setConfig(MirrorMessages.message(link.config()))
            .setPromoted(link.promotion().promoted())
            .setHeld(link.fence().equals(fence))
            .setReport(
                MirrorMessages.message(link.report()).toBuilder().setLagMillis(link.lagMillis(now)))
            .setService(link.status().service())
            .setSilent(link.isSilent(now));
    link.snapshots()
        .recoveryPoint()
        .ifPresent(it -> info.setRecoveryPoint(MirrorMessages.message(it)));
    view.get(MirrorPartner.key(link))
        .ifPresent(
            it -> info.setPartnerNamespaces(it.namespaces()).setPairedMillis(it.pairedMillis()));
    link.status().report().ifPresent(_ -> info.setReportAgeMillis(link.reportAgeMillis(now)));
    return info.build();
  }
}
