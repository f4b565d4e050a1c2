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
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.DeleteTreeRequest;
import io.skerry.proto.rpc.FindQuotaReply;
import io.skerry.proto.rpc.FindQuotaRequest;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.MakeDirectoryRequest;
import io.skerry.proto.rpc.MakeLinkRequest;
import io.skerry.proto.rpc.MakeNodeRequest;
import io.skerry.proto.rpc.MakeSymbolicLinkRequest;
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
import io.skerry.proto.rpc.SumTreeReply;
import io.skerry.proto.rpc.SumTreeRequest;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.rpc.WriteHandleReply;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// gRPC handlers for file and directory operations.
public final class NamespaceHandlers extends NamespaceServiceGrpc.NamespaceServiceImplBase {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;
  private final ContentCalls content;
  private final ReadCalls reading;
  private final NameReads lookups;
  private final TreeRemovals removals;

  public NamespaceHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer grants) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.files = new FileCalls(access, mutations, grants.readHandles());
    this.content = new ContentCalls(access, mutations, keys, grants);
    this.reading = new ReadCalls(access, calls, new Replies(keys, grants), grants.readHandles());
    this.lookups = new NameReads(access, files, calls);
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
  public void sumTree(SumTreeRequest request, StreamObserver<SumTreeReply> observer) {
    Responses.send(observer, "SumTree", () -> lookups.sum(request));
  }

  @Override
  public void findQuota(FindQuotaRequest request, StreamObserver<FindQuotaReply> observer) {
    Responses.send(observer, "FindQuota", () -> lookups.quota(request));
  }

  @Override
  public void setDirectoryQuota(
      SetDirectoryQuotaRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "SetDirectoryQuota",
        new FileCalls.Asked(request.getId(), request.getDirectory()),
        ask ->
            new SetDirectoryQuota(
                ask.caller(),
                ask.target(),
                new Namespace.Quota(request.getBytesMax(), request.getInodesMax())));
  }

  @Override
  public void openFile(OpenFileRequest request, StreamObserver<OpenFileReply> observer) {
    Responses.send(observer, "OpenFile", () -> reading.openFile(request));
  }

  @Override
  public void statFileSystem(
      StatFileSystemRequest request, StreamObserver<StatFileSystemReply> observer) {
    Responses.send(
        observer,
        "StatFileSystem",
        () -> {
          RequestResolver.Place place = access.place(request.getNamespace());
          access.caller();
          FileSystemSpace.Space space = space(request, place);
          return StatFileSystemReply.newBuilder()
              .setCapacityBytes(space.capacityBytes())
              .setFreeBytes(space.freeBytes())
              .setCopies(space.replicas())
              .setInodes(space.inodes())
              .setUsedBytes(space.usedBytes())
              .setQuotaBytes(space.quota().bytes())
              .setQuotaInodes(space.quota().inodes())
              .build();
        });
  }

  private FileSystemSpace.Space space(StatFileSystemRequest request, RequestResolver.Place place) {
    int namespace = place.namespace().id();
    if (!request.hasBelow()) {
      return calls.read(place.replica(), new FileSystemSpace(namespace)::answer);
    }
    FileCalls.Ask ask = files.resolve(request.getBelow());
    DirectorySpace query =
        new DirectorySpace(ask.place().namespace().id(), new FindQuota(ask.caller(), ask.target()));
    return calls.read(ask.place().replica(), query::answer);
  }

  @Override
  public void makeDirectory(MakeDirectoryRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "MakeDirectory",
        new FileCalls.Asked(request.getId(), request.getDirectory()),
        ask ->
            new MakeDirectory(
                mutations.nowNanos(),
                ask.caller(),
                ask.target(),
                RequestMapper.mode(request.getMode(), request.getUmask())));
  }

  @Override
  public void makeSymbolicLink(
      MakeSymbolicLinkRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "MakeSymbolicLink",
        new FileCalls.Asked(request.getId(), request.getLink()),
        ask ->
            new MakeSymbolicLink(
                mutations.nowNanos(),
                ask.caller(),
                ask.target(),
                RequestMapper.linkTarget(request.getTarget())));
  }

  @Override
  public void truncate(TruncateRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "Truncate",
        new FileCalls.Asked(request.getId(), request.getFile()),
        ask ->
            new Truncate(
                mutations.nowNanos(),
                ask.caller(),
                ask.target(),
                RequestMapper.size(request.getSize()),
                request.getId().getSession()));
  }

  @Override
  public void setAttributes(SetAttributesRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "SetAttributes",
        new FileCalls.Asked(request.getId(), request.getFile()),
        ask ->
            new SetAttributes(mutations.nowNanos(), ask.caller(), ask.target(), change(request)));
  }

  private AttributeChange change(SetAttributesRequest request) {
    PosixNames names = new PosixNames(access);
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

  private static Optional<Unlink.Content> only(UnlinkRequest request) {
    return request.getIfInode() == 0
        ? Optional.empty()
        : Optional.of(
            new Unlink.Content(RequestMapper.inode(request.getIfInode()), request.getIfVersion()));
  }

  @Override
  public void unlink(UnlinkRequest request, StreamObserver<MutationReply> observer) {
    files.removed(
        observer,
        "Unlink",
        new FileCalls.Asked(request.getId(), request.getFile()),
        ask -> new Unlink(mutations.nowNanos(), ask.caller(), ask.target(), only(request)));
  }

  @Override
  public void removeDirectory(
      RemoveDirectoryRequest request, StreamObserver<MutationReply> observer) {
    files.removed(
        observer,
        "RemoveDirectory",
        new FileCalls.Asked(request.getId(), request.getDirectory()),
        ask -> new RemoveDirectory(mutations.nowNanos(), ask.caller(), ask.target()));
  }

  @Override
  public void deleteTree(DeleteTreeRequest request, StreamObserver<MutationReply> observer) {
    files.removed(
        observer,
        "DeleteTree",
        new FileCalls.Asked(request.getId(), request.getTree()),
        ask -> removals.command(ask, request.getForGood()));
  }

  @Override
  public void rename(RenameRequest request, StreamObserver<MutationReply> observer) {
    files.removed(
        observer,
        "Rename",
        new FileCalls.Asked(request.getId(), request.getSource()),
        ask -> {
          FileTarget target = files.second(request.getTarget(), request.getSource(), ask);
          return new Rename(
              mutations.nowNanos(), ask.caller(), ask.target(), target, over(request));
        });
  }

  private static Rename.Over over(RenameRequest request) {
    if (request.getNoReplace() && request.getExchange()) {
      throw RequestMapper.invalid("the exchange and no-replace flags are mutually exclusive");
    }
    return request.getExchange()
        ? Rename.Over.EXCHANGE
        : request.getNoReplace() ? Rename.Over.NO_REPLACE : Rename.Over.REPLACE;
  }

  @Override
  public void makeLink(MakeLinkRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "MakeLink",
        new FileCalls.Asked(request.getId(), request.getExisting()),
        ask -> {
          FileTarget link = files.second(request.getLink(), request.getExisting(), ask);
          return new MakeLink(mutations.nowNanos(), ask.caller(), ask.target(), link);
        });
  }

  @Override
  public void makeNode(MakeNodeRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "MakeNode",
        new FileCalls.Asked(request.getId(), request.getFile()),
        ask ->
            new MakeNode(
                mutations.nowNanos(),
                ask.caller(),
                ask.target(),
                RequestMapper.special(request.getType()),
                RequestMapper.mode(request.getMode(), request.getUmask()),
                request.getDevice()));
  }

  @Override
  public void punchHole(PunchHoleRequest request, StreamObserver<StatReply> observer) {
    files.changed(
        observer,
        "PunchHole",
        new FileCalls.Asked(request.getId(), request.getFile()),
        ask ->
            new PunchHole(
                mutations.nowNanos(),
                ask.caller(),
                ask.target(),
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
