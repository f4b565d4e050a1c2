package io.skerry.metadata.rpc.fs;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.query.DirectorySpace;
import io.skerry.metadata.query.FileSystemSpace;
import io.skerry.metadata.query.FindQuota;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.CloneFileRequest;
import io.skerry.proto.rpc.CloneRangeRequest;
import io.skerry.proto.rpc.CloneTreeReply;
import io.skerry.proto.rpc.CloneTreeRequest;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.ConcatenateRequest;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.CreateHardLinkRequest;
import io.skerry.proto.rpc.CreateSpecialFileRequest;
import io.skerry.proto.rpc.CreateSymbolicLinkRequest;
import io.skerry.proto.rpc.DeleteTreeRequest;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenForWriteRequest;
import io.skerry.proto.rpc.PunchHoleRequest;
import io.skerry.proto.rpc.RemoveDirectoryRequest;
import io.skerry.proto.rpc.RenameRequest;
import io.skerry.proto.rpc.SetAttributesRequest;
import io.skerry.proto.rpc.SetDirectoryQuotaRequest;
import io.skerry.proto.rpc.StatFileSystemReply;
import io.skerry.proto.rpc.StatFileSystemRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.SummarizeTreeReply;
import io.skerry.proto.rpc.SummarizeTreeRequest;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.rpc.WriteHandleReply;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// gRPC handlers for file and directory operations.
public final class NamespaceHandlers extends NamespaceServiceGrpc.NamespaceServiceImplBase {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;
  private final ContentCalls content;
  private final ReadCalls readCalls;
  private final MetadataReads lookups;
  private final TreeRemovals removals;

  public NamespaceHandlers(
      RequestResolver resolver,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer capabilities) {
    this.resolver = resolver;
    this.calls = calls;
    this.mutations = mutations;
    this.files = new FileCalls(resolver, mutations, capabilities.readHandles());
    this.content = new ContentCalls(resolver, mutations, keys, capabilities);
    this.readCalls =
        new ReadCalls(resolver, calls, new Replies(keys, capabilities), capabilities.readHandles());
    this.lookups = new MetadataReads(resolver, files, calls);
    this.removals = new TreeRemovals(calls, mutations);
  }

  @Override
  public void stat(StatRequest request, StreamObserver<StatReply> observer) {
    Responses.send(observer, "Stat", () -> lookups.stat(request));
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListReply> observer) {
    Responses.send(observer, "List", () -> lookups.list(request));
  }

  @Override
  public void summarizeTree(
      SummarizeTreeRequest request, StreamObserver<SummarizeTreeReply> observer) {
    Responses.send(observer, "SummarizeTree", () -> lookups.sum(request));
  }

  @Override
  public void findQuota(FindQuotaRequest request, StreamObserver<FindQuotaReply> observer) {
    Responses.send(observer, "FindQuota", () -> lookups.quota(request));
  }

  @Override
  public void setDirectoryQuota(
      SetDirectoryQuotaRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "SetDirectoryQuota",
        new FileCalls.FileRequest(request.getId(), request.getDirectory()),
        resolved ->
            new SetDirectoryQuota(
                resolved.caller(),
                resolved.target(),
                new Namespace.Quota(request.getMaxBytes(), request.getMaxInodes())));
  }

  @Override
  public void openFile(OpenFileRequest request, StreamObserver<OpenFileReply> observer) {
    Responses.send(observer, "OpenFile", () -> readCalls.openFile(request));
  }

  @Override
  public void statFileSystem(
      StatFileSystemRequest request, StreamObserver<StatFileSystemReply> observer) {
    Responses.send(
        observer,
        "StatFileSystem",
        () -> {
          RequestResolver.Location location = resolver.locate(request.getNamespace());
          resolver.caller();
          FileSystemSpace.Space space = space(request, location);
          return StatFileSystemReply.newBuilder()
              .setCapacityBytes(space.capacityBytes())
              .setFreeBytes(space.freeBytes())
              .setReplicas(space.replicas())
              .setInodes(space.inodes())
              .setUsedBytes(space.usedBytes())
              .setQuotaBytes(space.quota().bytes())
              .setQuotaInodes(space.quota().inodes())
              .build();
        });
  }

  private FileSystemSpace.Space space(
      StatFileSystemRequest request, RequestResolver.Location location) {
    int namespace = location.namespace().id();
    if (!request.hasBelow()) {
      return calls.read(location.replica(), new FileSystemSpace(namespace)::execute);
    }
    FileCalls.ResolvedFile resolved = files.resolve(request.getBelow());
    DirectorySpace query =
        new DirectorySpace(
            resolved.location().namespace().id(),
            new FindQuota(resolved.caller(), resolved.target()));
    return calls.read(resolved.location().replica(), query::execute);
  }

  @Override
  public void createDirectory(CreateDirectoryRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "CreateDirectory",
        new FileCalls.FileRequest(request.getId(), request.getDirectory()),
        resolved ->
            new MakeDirectory(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                RequestMapper.mode(request.getMode(), request.getUmask())));
  }

  @Override
  public void createSymbolicLink(
      CreateSymbolicLinkRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "CreateSymbolicLink",
        new FileCalls.FileRequest(request.getId(), request.getLink()),
        resolved ->
            new MakeSymbolicLink(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                RequestMapper.linkTarget(request.getTarget())));
  }

  @Override
  public void truncate(TruncateRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "Truncate",
        new FileCalls.FileRequest(request.getId(), request.getFile()),
        resolved ->
            new Truncate(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                RequestMapper.size(request.getSize()),
                request.getId().getSession()));
  }

  @Override
  public void setAttributes(SetAttributesRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "SetAttributes",
        new FileCalls.FileRequest(request.getId(), request.getFile()),
        resolved ->
            new SetAttributes(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                attributeChange(request)));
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

  @Override
  public void unlink(UnlinkRequest request, StreamObserver<MutationReply> observer) {
    files.mutate(
        observer,
        "Unlink",
        new FileCalls.FileRequest(request.getId(), request.getFile()),
        resolved ->
            new Unlink(
                mutations.nowNanos(), resolved.caller(), resolved.target(), precondition(request)));
  }

  @Override
  public void removeDirectory(
      RemoveDirectoryRequest request, StreamObserver<MutationReply> observer) {
    files.mutate(
        observer,
        "RemoveDirectory",
        new FileCalls.FileRequest(request.getId(), request.getDirectory()),
        resolved ->
            new RemoveDirectory(mutations.nowNanos(), resolved.caller(), resolved.target()));
  }

  @Override
  public void deleteTree(DeleteTreeRequest request, StreamObserver<MutationReply> observer) {
    files.mutate(
        observer,
        "DeleteTree",
        new FileCalls.FileRequest(request.getId(), request.getTree()),
        resolved -> removals.prepareCommand(resolved, request.getSkipTrash()));
  }

  @Override
  public void rename(RenameRequest request, StreamObserver<MutationReply> observer) {
    files.mutate(
        observer,
        "Rename",
        new FileCalls.FileRequest(request.getId(), request.getSource()),
        resolved -> {
          FileTarget target =
              files.resolveSecond(request.getTarget(), request.getSource(), resolved);
          return new Rename(
              mutations.nowNanos(),
              resolved.caller(),
              resolved.target(),
              target,
              renameMode(request));
        });
  }

  private static Rename.RenameMode renameMode(RenameRequest request) {
    if (request.getNoReplace() && request.getExchange()) {
      throw RequestMapper.invalid("the exchange and no-replace flags are mutually exclusive");
    }
    return request.getExchange()
        ? Rename.RenameMode.EXCHANGE
        : request.getNoReplace() ? Rename.RenameMode.NO_REPLACE : Rename.RenameMode.REPLACE;
  }

  @Override
  public void createHardLink(CreateHardLinkRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "CreateHardLink",
        new FileCalls.FileRequest(request.getId(), request.getExisting()),
        resolved -> {
          FileTarget link = files.resolveSecond(request.getLink(), request.getExisting(), resolved);
          return new MakeLink(mutations.nowNanos(), resolved.caller(), resolved.target(), link);
        });
  }

  @Override
  public void createSpecialFile(
      CreateSpecialFileRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "CreateSpecialFile",
        new FileCalls.FileRequest(request.getId(), request.getFile()),
        resolved ->
            new MakeNode(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                RequestMapper.specialFileType(request.getType()),
                RequestMapper.mode(request.getMode(), request.getUmask()),
                request.getDevice()));
  }

  @Override
  public void punchHole(PunchHoleRequest request, StreamObserver<StatReply> observer) {
    files.mutateAndStat(
        observer,
        "PunchHole",
        new FileCalls.FileRequest(request.getId(), request.getFile()),
        resolved ->
            new PunchHole(
                mutations.nowNanos(),
                resolved.caller(),
                resolved.target(),
                RequestMapper.size(request.getOffset()),
                RequestMapper.size(request.getLength()),
                request.getId().getSession(),
                request.getExtend()));
  }

  @Override
  public void createFile(CreateFileRequest request, StreamObserver<WriteHandleReply> observer) {
    Responses.begin(observer, "CreateFile", call -> content.createFile(request, call));
  }

  @Override
  public void openForWrite(OpenForWriteRequest request, StreamObserver<WriteHandleReply> observer) {
    Responses.begin(observer, "OpenForWrite", call -> content.openForWrite(request, call));
  }

  @Override
  public void allocateChunks(
      AllocateChunksRequest request, StreamObserver<AllocateChunksReply> observer) {
    Responses.begin(observer, "AllocateChunks", call -> content.allocateChunks(request, call));
  }

  @Override
  public void commitFile(CommitFileRequest request, StreamObserver<StatReply> observer) {
    Responses.begin(observer, "CommitFile", call -> content.commitFile(request, call));
  }

  @Override
  public void cloneFile(CloneFileRequest request, StreamObserver<StatReply> observer) {
    Responses.begin(observer, "CloneFile", call -> content.cloneFile(request, call));
  }

  @Override
  public void cloneTree(CloneTreeRequest request, StreamObserver<CloneTreeReply> observer) {
    Responses.begin(observer, "CloneTree", call -> content.cloneTree(request, call));
  }

  @Override
  public void cloneRange(CloneRangeRequest request, StreamObserver<StatReply> observer) {
    Responses.begin(observer, "CloneRange", call -> content.cloneRange(request, call));
  }

  @Override
  public void concatenate(ConcatenateRequest request, StreamObserver<StatReply> observer) {
    Responses.begin(observer, "Concatenate", call -> content.concatenate(request, call));
  }
}
