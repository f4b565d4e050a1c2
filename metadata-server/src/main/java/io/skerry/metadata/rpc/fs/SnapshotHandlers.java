package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.DeleteSnapshot;
import io.skerry.metadata.command.snapshot.LockSnapshot;
import io.skerry.metadata.command.snapshot.RenameSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.query.ListSnapshots;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListSnapshotsReply;
import io.skerry.proto.rpc.ListSnapshotsRequest;
import io.skerry.proto.rpc.LockSnapshotRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.RenameSnapshotRequest;
import io.skerry.proto.rpc.SnapshotInfo;
import io.skerry.proto.rpc.SnapshotRequest;
import io.skerry.proto.rpc.SnapshotServiceGrpc;
import io.skerry.proto.rpc.WireSnapshotSource;
import io.skerry.proto.types.Labeled;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SnapshotSource;
import io.skerry.proto.wire.WireEnum;

/// gRPC handlers that create, delete, rename, lock and list snapshots.
public final class SnapshotHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;
  private final DiffCalls diffs;

  public SnapshotHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
    this.diffs = new DiffCalls(shared, files);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(SnapshotServiceGrpc.getServiceDescriptor())
        .async(SnapshotServiceGrpc.getCreateSnapshotMethod(), this::create)
        .async(SnapshotServiceGrpc.getDeleteSnapshotMethod(), this::delete)
        .async(SnapshotServiceGrpc.getRenameSnapshotMethod(), this::rename)
        .async(SnapshotServiceGrpc.getLockSnapshotMethod(), this::lock)
        .unary(SnapshotServiceGrpc.getListSnapshotsMethod(), this::list)
        .include(diffs::bindTo)
        .build();
  }

  private void create(SnapshotRequest request, Responses.PendingCall<SnapshotInfo> call) {
    FileCalls.ResolvedFile root = resolveAsOwner(request.getNamespace());
    Name name = RequestMapper.name(request.getName());
    ClientCommand command =
        new CreateSnapshot(mutations.nowNanos(), root.caller(), root.target().namespace(), name);
    // The response uses only the outcome, because the snapshot may be gone when a retry arrives.
    files.submit(
        root,
        request.getId(),
        command,
        call,
        (applied, _) ->
            SnapshotInfo.newBuilder()
                .setName(name.value())
                .setGeneration(applied.id())
                .setCreatedNanos(applied.outcome().ids().get(1))
                .setLastInode(applied.outcome().ids().get(2))
                .setCreator(root.caller().principal())
                .build());
  }

  private void delete(SnapshotRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile root = resolveAsOwner(request.getNamespace());
    Name name = RequestMapper.name(request.getName());
    ClientCommand command = new DeleteSnapshot(root.caller(), root.target().namespace(), name);
    files.submitForIndex(root, request.getId(), command, call);
  }

  private void rename(RenameSnapshotRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile root = resolveAsOwner(request.getNamespace());
    Name name = RequestMapper.name(request.getName());
    Name target = RequestMapper.name(request.getTarget());
    ClientCommand command =
        new RenameSnapshot(root.caller(), root.target().namespace(), name, target);
    files.submitForIndex(root, request.getId(), command, call);
  }

  private void lock(LockSnapshotRequest request, Responses.PendingCall<MutationReply> call) {
    Caller admin = resolver.authorization().requireAdmin();
    FileCalls.ResolvedFile root = resolveAsOwner(request.getNamespace());
    Name name = RequestMapper.name(request.getName());
    ClientCommand command =
        new LockSnapshot(
            mutations.nowMillis(),
            admin,
            root.target().namespace(),
            name,
            request.getUntilMillis());
    files.submitForIndex(root, request.getId(), command, call);
  }

  /// Checks the role in the root group, which learns of a revocation before the data group does.
  private FileCalls.ResolvedFile resolveAsOwner(String namespace) {
    FileCalls.ResolvedFile root =
        files.resolve(FileRef.newBuilder().setNamespace(namespace).build());
    root.location().requireRole(root.caller(), NamespaceRole.OWNER);
    return root;
  }

  private ListSnapshotsReply list(ListSnapshotsRequest request) {
    BlockingPolicy.requireBlockingThread();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    ListSnapshots query = new ListSnapshots(resolver.caller(), location.namespace().id());
    ListSnapshotsReply.Builder reply = ListSnapshotsReply.newBuilder();
    for (Snapshot snapshot : calls.scan(location.replica(), query::execute)) {
      reply.addSnapshots(
          SnapshotInfo.newBuilder()
              .setName(snapshot.name().value())
              .setGeneration(snapshot.generation())
              .setCreatedNanos(snapshot.createdNanos())
              .setCreator(snapshot.creator())
              .setLastInode(snapshot.lastInode())
              .setLockedUntilMillis(snapshot.lockedUntilMillis())
              .setSchedule(
                  Labeled.parse(SnapshotSource.class, snapshot.schedule())
                      .map(WireEnum.SNAPSHOT_SOURCE::encode)
                      .orElse(WireSnapshotSource.SNAPSHOT_SOURCE_UNSPECIFIED)));
    }
    return reply.build();
  }
}
