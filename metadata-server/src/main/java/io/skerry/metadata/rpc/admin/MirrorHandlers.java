package io.skerry.metadata.rpc.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.mirror.AcquireMirror;
import io.skerry.metadata.command.mirror.CopySnapshots;
import io.skerry.metadata.command.mirror.CreateMirror;
import io.skerry.metadata.command.mirror.CreateMirrorSnapshot;
import io.skerry.metadata.command.mirror.DeleteMirror;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.command.mirror.RecordHandover;
import io.skerry.metadata.command.mirror.ReportMirror;
import io.skerry.metadata.command.mirror.RetainMirrorSnapshots;
import io.skerry.metadata.command.mirror.UpdateMirror;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.admin.MirrorSides.Side;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.mirror.MirrorConfigInfo;
import io.skerry.proto.mirror.RecoveryPointInfo;
import io.skerry.proto.mirror.StatementBody;
import io.skerry.proto.rpc.AcquireMirrorRequest;
import io.skerry.proto.rpc.CopyMirrorSnapshotsRequest;
import io.skerry.proto.rpc.CreateMirrorRequest;
import io.skerry.proto.rpc.GetMirrorRequest;
import io.skerry.proto.rpc.ListMirrorsReply;
import io.skerry.proto.rpc.ListMirrorsRequest;
import io.skerry.proto.rpc.MirrorInfo;
import io.skerry.proto.rpc.MirrorMutation;
import io.skerry.proto.rpc.MirrorServiceGrpc;
import io.skerry.proto.rpc.MirrorSnapshotRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReportMirrorRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RetainMirrorSnapshotsRequest;
import io.skerry.proto.rpc.UpdateMirrorRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.SnapshotOriginal;
import io.skerry.proto.wire.MirrorMessages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// gRPC handlers for mirror links. The calls that every round makes are not audited.
public final class MirrorHandlers implements BindableService {
  /// The purpose of a statement that contains a side's configuration.
  private static final String ROLE = "role";

  private final Statements statements;
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final MirrorSides sides;
  private final LaterNamespaceCalls later;

  public MirrorHandlers(HandlerDependencies shared, AdvertisedServers servers) {
    this.later = new LaterNamespaceCalls(shared, servers);
    this.sides = new MirrorSides(shared);
    this.statements = new Statements(shared);
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(MirrorServiceGrpc.getServiceDescriptor())
        .unary(MirrorServiceGrpc.getListMirrorsMethod(), this::list)
        .unary(MirrorServiceGrpc.getGetMirrorMethod(), this::get)
        .unary(MirrorServiceGrpc.getCreateMirrorMethod(), this::create)
        .unary(MirrorServiceGrpc.getUpdateMirrorMethod(), this::update)
        .unary(MirrorServiceGrpc.getAcquireMirrorMethod(), this::acquire)
        .unary(MirrorServiceGrpc.getCreateMirrorSnapshotMethod(), this::createSnapshot)
        .unary(MirrorServiceGrpc.getRetainMirrorSnapshotsMethod(), this::retain)
        .unary(MirrorServiceGrpc.getCopyMirrorSnapshotsMethod(), this::copySnapshots)
        .unary(MirrorServiceGrpc.getReportMirrorMethod(), this::report)
        .unary(MirrorServiceGrpc.getDeleteMirrorMethod(), this::delete)
        .include(later::bindTo)
        .build();
  }

  private ListMirrorsReply list(ListMirrorsRequest request) {
    BlockingPolicy.requireBlockingThread();
    boolean operator = CurrentCall.isOperator();
    Caller caller = operator ? resolver.caller() : sides.caller();
    String only = request.getNamespace();
    var fence = new Mirror.Fence(caller.principal(), request.getMirrorFence());
    RootGroupSnapshot rows = resolver.snapshot();
    List<MirrorInfo> links = new ArrayList<>();
    for (GroupReplica replica :
        only.isEmpty() ? resolver.groups().data() : List.of(resolver.locate(only).replica())) {
      links.addAll(
          calls.read(
              replica,
              view ->
                  view.scanAll(Mirror.all()).stream()
                      .filter(it -> operator || MirrorAccess.mayUse(caller, it))
                      .map(it -> withNotices(sides.info(view, it, fence), it, rows))
                      .filter(it -> only.isEmpty() || it.getNamespace().equals(only))
                      .toList()));
    }
    links.sort(Comparator.comparing(MirrorInfo::getName).thenComparing(MirrorInfo::getNamespace));
    return ListMirrorsReply.newBuilder().addAllLinks(links).build();
  }

  private static MirrorInfo withNotices(MirrorInfo info, Mirror link, RootGroupSnapshot rows) {
    MirrorInfo.Builder result = info.toBuilder();
    AccessExchange exchange = rows.accounts().accessExchange(link.namespace(), link.id());
    exchange.notices().forEach(it -> result.addNotices(it.text()));
    return result.addAllOmissions(exchange.omissions()).build();
  }

  private MirrorInfo get(GetMirrorRequest request) {
    Side side =
        sides.resolve(
            MirrorMutation.newBuilder()
                .setNamespace(request.getNamespace())
                .setLinkId(request.getLinkId())
                .setId(RequestId.newBuilder().setMirrorFence(request.getMirrorFence()))
                .build());
    try {
      MirrorInfo info = calls.read(side.replica(), view -> sides.info(view, side.access()));
      return request.getSignRole()
          ? info.toBuilder()
              .setSignedRole(statements.sign(ROLE, statementSide(side), info.getConfig()))
              .build()
          : info;
    } catch (RpcException e) {
      if (e.code() == ErrorCode.NOT_FOUND) {
        // The local root group may lag behind the revocation that announces a link's deletion.
        var _ = resolver.linearizableSnapshot();
        resolver.authentication().requireNotRevoked();
      }
      throw e;
    }
  }

  private MirrorInfo create(CreateMirrorRequest request) {
    Side side = sides.resolve(request.getLink());
    if (hasPaired(side)) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED, "creating a link requires a new mirror token");
    }
    MirrorConfig config = config(request.getConfig());
    CreateMirror command =
        new CreateMirror(
            mutations.nowMillis(),
            side.access(),
            request.getName(),
            config,
            request.getLeaf(),
            request.getAllowLeavingSites());
    sides.requireUniqueInOtherGroups(side, command);
    return Audit.recordChange(
        "CreateMirror " + side.describe() + MirrorSides.describe(config),
        () -> sides.apply(side, command));
  }

  private MirrorInfo update(UpdateMirrorRequest request) {
    Side side = sides.resolve(request.getLink());
    MirrorConfig config = config(request.getConfig());
    ClientCommand command =
        new RecordHandover(
            mutations.nowNanos(),
            new UpdateMirror(
                side.access(), request.getRevision(), config, partnerRole(side, request)));
    return Audit.recordChange(
        "UpdateMirror " + side.describe() + MirrorSides.describe(config),
        () -> sides.apply(side, command));
  }

  private Optional<MirrorConfig> partnerRole(Side side, UpdateMirrorRequest request) {
    if (!request.hasPartnerRole()) {
      return Optional.empty();
    }
    StatementBody body = Statements.verify(ROLE, statementSide(side), request.getPartnerRole());
    try {
      return Optional.of(config(MirrorConfigInfo.parseFrom(body.getPayload())));
    } catch (InvalidProtocolBufferException e) {
      throw RpcException.invalid("the partner's statement is malformed");
    }
  }

  private Statements.Side statementSide(Side side) {
    return calls.read(side.replica(), view -> Statements.Side.of(view, side.access().find(view)));
  }

  private MirrorInfo acquire(AcquireMirrorRequest request) {
    Side side = sides.resolve(request.getLink());
    if (hasPaired(side)
        && !MirrorAccess.mayUse(
            side.access().caller(), calls.read(side.replica(), side.access()::find))) {
      throw new RpcException(ErrorCode.FENCED, "the link is paired with another identity");
    }
    return Audit.recordChange(
        "AcquireMirror " + side.describe(),
        () -> sides.apply(side, new AcquireMirror(side.access(), request.getService())));
  }

  private RecoveryPointInfo createSnapshot(MirrorSnapshotRequest request) {
    Side side = sides.resolve(request.getLink());
    GroupCalls.Applied applied =
        sides.submit(
            side,
            new CreateMirrorSnapshot(
                mutations.nowNanos(), side.access(), request.getRetainedList()));
    Mirror link = calls.readApplied(side.replica(), side.access()::find);
    var own = resolver.snapshot().cluster().orElseThrow(RpcException::bootstrapping);
    return MirrorMessages.message(CreateMirrorSnapshot.result(link, applied.outcome(), own));
  }

  private MirrorInfo retain(RetainMirrorSnapshotsRequest request) {
    Side side = sides.resolve(request.getLink());
    Optional<MirrorRecoveryPoint> point =
        request.hasRecoveryPoint()
            ? Optional.of(MirrorMessages.point(request.getRecoveryPoint()))
            : Optional.empty();
    return sides.apply(
        side,
        new RetainMirrorSnapshots(
            mutations.nowNanos(), side.access(), point, request.getRetainedList()));
  }

  private MutationReply copySnapshots(CopyMirrorSnapshotsRequest request) {
    Side side = sides.resolve(request.getLink());
    List<SnapshotOriginal> originals =
        request.getOriginalsList().stream()
            .map(it ->
                new SnapshotOriginal(
                    it.getName(),
                    it.getCreatedNanos(),
                    it.getSchedule(),
                    it.getLockedUntilMillis()))
            .toList();
    var command =
        new CopySnapshots(mutations.nowNanos(), side.access(), originals, request.getComplete());
    return Audit.recordChange(
        "CopyMirrorSnapshots %s count=%d complete=%s"
            .formatted(side.describe(), originals.size(), request.getComplete()),
        () -> sides.submit(side, command).toReply());
  }

  private MirrorInfo report(ReportMirrorRequest request) {
    Side side = sides.resolve(request.getLink());
    MirrorReport report = MirrorMessages.report(request.getReport());
    return sides.apply(side, new ReportMirror(mutations.nowMillis(), side.access(), report));
  }

  private MutationReply delete(MirrorMutation request) {
    Side side = sides.resolve(request);
    return Audit.recordChange(
        "DeleteMirror " + side.describe(),
        () -> sides.submit(side, new DeleteMirror(side.access(), !hasPaired(side))).toReply());
  }

  /// Returns whether the caller is a mirror identity that can no longer obtain a link.
  private boolean hasPaired(Side side) {
    return side.access().caller().isMirror()
        && !resolver.authorization().isPairing(mutations.nowMillis());
  }

  private static MirrorConfig config(MirrorConfigInfo info) {
    try {
      return MirrorMessages.config(info);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid("unknown mirror role, freeze reason or request");
    }
  }
}
