package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.RenameWithWhiteout;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.DirectorySpace;
import io.skerry.metadata.query.FileSystemSpace;
import io.skerry.metadata.query.FindQuota;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.CreateHardLinkRequest;
import io.skerry.proto.rpc.CreateSpecialFileRequest;
import io.skerry.proto.rpc.CreateSymbolicLinkRequest;
import io.skerry.proto.rpc.DeleteTreeRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PunchHoleRequest;
import io.skerry.proto.rpc.RemoveDirectoryRequest;
import io.skerry.proto.rpc.RenameRequest;
import io.skerry.proto.rpc.SetAttributesRequest;
import io.skerry.proto.rpc.SetDirectoryQuotaRequest;
import io.skerry.proto.rpc.StatFileSystemReply;
import io.skerry.proto.rpc.StatFileSystemRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// gRPC handlers for file and directory operations.
public final class NamespaceHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final WriteDelegationCalls writeDelegations;
  private final FileCalls files;
  private final ContentCalls content;
  private final ReservationCalls reservations;
  private final StagingCalls staging;
  private final BatchCalls batches;
  private final ReadCalls readCalls;
  private final MetadataReads lookups;
  private final TreeRemovals removals;
  private final DataLocationCalls locations;

  public NamespaceHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.writeDelegations = new WriteDelegationCalls(shared);
    this.files = new FileCalls(shared);
    this.content = new ContentCalls(shared);
    this.reservations = new ReservationCalls(shared);
    this.staging = new StagingCalls(shared, content);
    this.batches = new BatchCalls(shared, content);
    this.readCalls = new ReadCalls(shared);
    this.lookups = new MetadataReads(resolver, files, calls);
    this.removals = new TreeRemovals(calls, mutations);
    this.locations = new DataLocationCalls(shared, files);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(NamespaceServiceGrpc.getServiceDescriptor())
        .include(lookups::bindTo)
        .include(locations::bindTo)
        .async(NamespaceServiceGrpc.getSetDirectoryQuotaMethod(), this::setDirectoryQuota)
        .unary(NamespaceServiceGrpc.getOpenFileMethod(), readCalls::openFile)
        .unary(
            NamespaceServiceGrpc.getOpenFilesMethod(),
            new BatchOpen(readCalls::openFile, System::nanoTime)::open)
        .unary(NamespaceServiceGrpc.getStatFileSystemMethod(), this::statFileSystem)
        .async(NamespaceServiceGrpc.getCreateDirectoryMethod(), this::createDirectory)
        .async(NamespaceServiceGrpc.getCreateSymbolicLinkMethod(), this::createSymbolicLink)
        .async(NamespaceServiceGrpc.getTruncateMethod(), this::truncate)
        .async(NamespaceServiceGrpc.getSetAttributesMethod(), this::setAttributes)
        .async(NamespaceServiceGrpc.getUnlinkMethod(), this::unlink)
        .async(NamespaceServiceGrpc.getRemoveDirectoryMethod(), this::removeDirectory)
        .async(NamespaceServiceGrpc.getDeleteTreeMethod(), this::deleteTree)
        .async(NamespaceServiceGrpc.getRenameMethod(), this::rename)
        .async(NamespaceServiceGrpc.getCreateHardLinkMethod(), this::createHardLink)
        .async(NamespaceServiceGrpc.getCreateSpecialFileMethod(), this::createSpecialFile)
        .async(NamespaceServiceGrpc.getApplyBatchMethod(), batches::apply)
        .async(NamespaceServiceGrpc.getReserveInodesMethod(), writeDelegations::reserve)
        .async(NamespaceServiceGrpc.getPunchHoleMethod(), this::punchHole)
        .include(content::bindTo)
        .include(reservations::bindTo)
        .include(staging::bindTo)
        .build();
  }

  private void setDirectoryQuota(
      SetDirectoryQuotaRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getDirectory());
    ClientCommand command =
        new SetDirectoryQuota(
            resolved.caller(),
            resolved.target(),
            new Namespace.Quota(request.getMaxBytes(), request.getMaxInodes()));
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private StatFileSystemReply statFileSystem(StatFileSystemRequest request) {
    if (request.hasBelow() && CurrentCall.isOperator()) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "an operator sees only the usage of whole namespaces");
    }
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    FileSystemSpace.Space space = space(request, location, resolver.caller());
    return StatFileSystemReply.newBuilder()
        .setCapacityBytes(space.capacityBytes())
        .setFreeBytes(space.freeBytes())
        .setReplicas(space.replicas())
        .setInodes(space.inodes())
        .setUsedBytes(space.usedBytes())
        .setHistoryBytes(space.historyBytes())
        .setQuotaBytes(space.quota().bytes())
        .setQuotaInodes(space.quota().inodes())
        .build();
  }

  private FileSystemSpace.Space space(
      StatFileSystemRequest request, RequestResolver.Location location, Caller caller) {
    int namespace = location.namespace().id();
    if (!request.hasBelow()) {
      return calls.read(
          location.replica(),
          view -> {
            Permissions.requireScopeExists(view, caller, namespace);
            return new FileSystemSpace(namespace).execute(view);
          });
    }
    FileCalls.ResolvedFile resolved = files.resolve(request.getBelow());
    DirectorySpace query =
        new DirectorySpace(
            resolved.location().namespace().id(),
            new FindQuota(resolved.caller(), resolved.target()));
    return calls.read(resolved.location().replica(), query::execute);
  }

  private void createDirectory(
      CreateDirectoryRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getDirectory());
    ClientCommand command =
        new MakeDirectory(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.mode(request.getMode(), request.getUmask()));
    files.submitForStat(
        resolved,
        request.getId(),
        WriteDelegationCalls.delegated(request.getId(), resolved, request.getInode(), command),
        call);
  }

  private void createSymbolicLink(
      CreateSymbolicLinkRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getLink());
    ClientCommand command =
        new MakeSymbolicLink(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.linkTarget(request.getTarget()));
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void truncate(TruncateRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new Truncate(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.size(request.getSize()),
            request.getId().getSession());
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void setAttributes(SetAttributesRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new SetAttributes(
            mutations.nowNanos(), resolved.caller(), resolved.target(), attributeChange(request));
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private AttributeChange attributeChange(SetAttributesRequest request) {
    PosixNames names = new PosixNames(resolver);
    return new AttributeChange(
        request.hasMode()
            ? OptionalInt.of(RequestMapper.mode(request.getMode()))
            : OptionalInt.empty(),
        request.hasOwner() ? OptionalInt.of(names.uid(request.getOwner())) : OptionalInt.empty(),
        request.hasGroup() ? OptionalInt.of(names.gid(request.getGroup())) : OptionalInt.empty(),
        request.hasAtimeNanos() ? OptionalLong.of(request.getAtimeNanos()) : OptionalLong.empty(),
        request.hasMtimeNanos() ? OptionalLong.of(request.getMtimeNanos()) : OptionalLong.empty(),
        request.getAtimeNow(),
        request.getMtimeNow());
  }

  private static Optional<Unlink.ExpectedVersion> precondition(UnlinkRequest request) {
    return request.getIfInode() == 0
        ? Optional.empty()
        : Optional.of(
            new Unlink.ExpectedVersion(
                RequestMapper.inode(request.getIfInode()), request.getIfVersion()));
  }

  private void unlink(UnlinkRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new Unlink(
            mutations.nowNanos(), resolved.caller(), resolved.target(), precondition(request));
    files.submitForIndex(
        resolved,
        request.getId(),
        files.fenceIfConditional(resolved, resolved.target(), command),
        call);
  }

  private void removeDirectory(
      RemoveDirectoryRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getDirectory());
    ClientCommand command =
        new RemoveDirectory(mutations.nowNanos(), resolved.caller(), resolved.target());
    files.submitForIndex(resolved, request.getId(), command, call);
  }

  private void deleteTree(DeleteTreeRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getTree());
    ClientCommand command = removals.prepareCommand(resolved, request.getSkipTrash());
    files.submitForIndex(resolved, request.getId(), command, call);
  }

  private void rename(RenameRequest request, Responses.PendingCall<MutationReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getSource());
    FileTarget target = files.resolveSecond(request.getTarget(), request.getSource(), resolved);
    Rename rename =
        new Rename(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            target,
            renameMode(request));
    ClientCommand command = request.getWhiteout() ? new RenameWithWhiteout(rename) : rename;
    files.submitForIndex(resolved, request.getId(), command, call);
  }

  private static Rename.RenameMode renameMode(RenameRequest request) {
    if (request.getExchange() && (request.getNoReplace() || request.getWhiteout())) {
      throw RpcException.invalid("the exchange flag excludes the no-replace and whiteout flags");
    }
    return request.getExchange()
        ? Rename.RenameMode.EXCHANGE
        : request.getNoReplace() ? Rename.RenameMode.NO_REPLACE : Rename.RenameMode.REPLACE;
  }

  private void createHardLink(
      CreateHardLinkRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getExisting());
    FileTarget link = files.resolveSecond(request.getLink(), request.getExisting(), resolved);
    ClientCommand command =
        new MakeLink(mutations.nowNanos(), resolved.caller(), resolved.target(), link);
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void createSpecialFile(
      CreateSpecialFileRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new MakeNode(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.specialFileType(request.getType()),
            RequestMapper.mode(request.getMode(), request.getUmask()),
            request.getDevice());
    files.submitForStat(resolved, request.getId(), command, call);
  }

  private void punchHole(PunchHoleRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new PunchHole(
            mutations.nowNanos(),
            resolved.caller(),
            resolved.target(),
            RequestMapper.size(request.getOffset()),
            RequestMapper.size(request.getLength()),
            request.getId().getSession(),
            request.getExtend());
    files.submitForStat(resolved, request.getId(), command, call);
  }
}
