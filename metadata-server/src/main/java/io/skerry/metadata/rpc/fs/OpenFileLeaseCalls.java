package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.FileLeaseInfo;
import io.skerry.proto.rpc.LeaseChunksReply;
import io.skerry.proto.rpc.LeaseChunksRequest;
import io.skerry.proto.rpc.LeaseFilesReply;
import io.skerry.proto.rpc.LeaseFilesRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Renews the leases that protect open files, and the chunks of superseded versions, from garbage
/// collection. Leases exist only in the leader's memory.
final class OpenFileLeaseCalls {
  private static final int MAX_HANDLES = 1_000;
  private static final int MAX_CHUNKS = 4_096;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Replies replies;
  private final ReadHandles handles;

  OpenFileLeaseCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.replies = new Replies(shared.keys(), shared.capabilities());
    this.handles = shared.capabilities().readHandles();
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(SessionServiceGrpc.getLeaseFilesMethod(), this::renewFiles)
        .unary(SessionServiceGrpc.getLeaseChunksMethod(), this::renewChunks);
  }

  private LeaseFilesReply renewFiles(LeaseFilesRequest request) {
    if (request.getHandlesCount() > MAX_HANDLES || request.getClosedCount() > MAX_HANDLES) {
      throw RpcException.invalid("a request can name at most " + MAX_HANDLES + " files");
    }
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    List<Optional<ReadHandles.VerifiedHandle>> opened = new ArrayList<>(request.getHandlesCount());
    List<Secret> macs = resolver.snapshot().keys().macSecrets();
    request
        .getHandlesList()
        .forEach(handle -> opened.add(tryVerify(handle, location, caller, macs)));
    long session = request.getSession();
    OpenFileTable openFiles = location.replica().openFiles();
    int id = location.namespace().id();
    return calls.read(
        location.replica(),
        view -> {
          requireOwnSession(view, session, caller);
          request
              .getClosedList()
              .forEach(inode -> openFiles.closed(id, RequestMapper.inode(inode), session));
          LeaseFilesReply.Builder reply =
              LeaseFilesReply.newBuilder().setLeaseMillis((int) openFiles.ttlMillis());
          LeaseHolder holder = new LeaseHolder(caller, session);
          for (int i = 0; i < opened.size(); i++) {
            ByteString handle = request.getHandles(i);
            reply.addFiles(
                opened
                    .get(i)
                    .map(file ->
                        renew(view, file, openFiles, holder).toBuilder()
                            .setRenewedHandle(handles.renew(handle, macs)))
                    .orElseGet(() ->
                        FileLeaseInfo.newBuilder()
                            .setHandleRetired(handles.isRetired(handle, macs)))
                    .setProofPrefix(ReadHandles.proofPrefix(KeyRing.signing(macs))));
          }
          renewWriters(view, request, location, caller, opened);

          return reply.build();
        });
  }

  /// Keeps the keys of open writers valid during a re-encryption. The right to commit can replace
  /// the handle's signature, whose secret may have been retired after the same leak.
  private static void renewWriters(
      View view,
      LeaseFilesRequest request,
      RequestResolver.Location location,
      Caller caller,
      List<Optional<ReadHandles.VerifiedHandle>> opened) {
    int namespace = location.namespace().id();
    OpenFileTable openFiles = location.replica().openFiles();
    for (int i = 0; i < Math.min(request.getHandlesCount(), request.getWriteKeysCount()); i++) {
      long key = request.getWriteKeys(i);
      boolean signed = opened.get(i).filter(ReadHandles.VerifiedHandle::writable).isPresent();
      Optional<Inode> file =
          Optional.of(request.getHandles(i))
              .filter(_ -> key != 0)
              .flatMap(ReadHandles::claimedInode)
              .flatMap(inode -> view.get(Inode.key(namespace, inode)))
              .filter(it -> FileKeys.accepts(view, it, key))
              .filter(it -> new PathWalk(view, caller).isInScope(it, signed))
              .filter(it -> signed || CommitFile.isWriter(view, caller, request.getSession(), it))
              .filter(it ->
                  openFiles.isLeased(namespace, it.id())
                      || new PathWalk(view, caller).hasReachableLink(it));
      if (file.isPresent()) {
        openFiles.renew(namespace, file.get().id(), request.getSession());
        if (FileKeys.isOld(view, namespace, key)) {
          openFiles.recordOldKeyWriter(namespace, file.get().id());
        }
      }
    }
  }

  record LeaseHolder(Caller caller, long session) {}

  /// Returns empty for an invalid handle, such as one signed with an unknown secret, so that it
  /// does not fail the whole request.
  private Optional<ReadHandles.VerifiedHandle> tryVerify(
      ByteString handle, RequestResolver.Location location, Caller caller, List<Secret> macs) {
    try {
      return Optional.of(verify(handle, location, caller, macs));
    } catch (RpcException e) {
      return Optional.empty();
    }
  }

  private ReadHandles.VerifiedHandle verify(
      ByteString handle, RequestResolver.Location location, Caller caller, List<Secret> macs) {
    ReadHandles.VerifiedHandle opened = handles.verify(handle, caller.sessionOwner(), macs);
    if (resolver.snapshot().isDeletedNamespace(opened.namespace())) {
      throw RpcException.namespaceDeleted();
    }
    if (opened.namespace() != location.namespace().id()) {
      throw new RpcException(
          ErrorCode.CAPABILITY_REFUSED, "the read handle is for another namespace");
    }
    return opened;
  }

  /// Renews the lease on one file. An unlinked file whose leases have all expired cannot be leased
  /// again, because it may already be partly purged.
  private FileLeaseInfo renew(
      View view, ReadHandles.VerifiedHandle opened, OpenFileTable openFiles, LeaseHolder holder) {
    Optional<Inode> file =
        HistoryView.of(view)
            .get(Inode.key(opened.namespace(), opened.inode()))
            .filter(Inode::isAccessibleById)
            .filter(it -> new PathWalk(view, holder.caller()).isInScope(it, /* open= */ true));
    boolean linked = file.filter(new PathWalk(view, holder.caller())::hasReachableLink).isPresent();
    boolean expired =
        file.isPresent() && !linked && !openFiles.isLeased(opened.namespace(), opened.inode());
    if (file.isEmpty() || expired) {
      return FileLeaseInfo.getDefaultInstance();
    }
    Inode inode = file.get();
    openFiles.renew(inode.namespace(), inode.id(), holder.session());
    boolean current = inode.extendsVersion(opened.version());
    FileLeaseInfo.Builder result =
        FileLeaseInfo.newBuilder()
            .setCurrent(current)
            .setLayoutVersion(OpenForRead.layout(view, inode));
    if (!linked && Permissions.isAllowed(view, holder.caller(), inode, Permissions.READ)) {
      String principal = holder.caller().sessionOwner();
      Inode readable = current && !opened.writable() ? inode.withVersion(opened.version()) : inode;
      result.setReadHandle(
          handles.issue(
              readable,
              principal,
              resolver.snapshot().keys().macSecrets(),
              ReadHandles.TTL_MILLIS));
    }
    return result.build();
  }

  private LeaseChunksReply renewChunks(LeaseChunksRequest request) {
    if (request.getChunksCount() > MAX_CHUNKS) {
      throw RpcException.invalid("a request can name at most " + MAX_CHUNKS + " chunks");
    }
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    List<Secret> macs = resolver.snapshot().keys().macSecrets();
    ReadHandles.VerifiedHandle opened = verify(request.getReadHandle(), location, caller, macs);
    List<ChunkId> chunks = request.getChunksList().stream().map(RequestMapper::chunk).toList();
    handles.verifyChunkProof(opened, chunks, request.getChunksProof(), macs);
    OpenFileTable openFiles = location.replica().openFiles();
    return calls.read(
        location.replica(),
        view -> {
          requireOwnSession(view, request.getSession(), caller);
          requireSuperseded(view, opened, caller);
          openFiles.renewChunks(chunks);
          Replies.ChunkGrants readGrants =
              replies.leasedChunkGrants(
                  view,
                  location.namespace(),
                  chunks,
                  new ReadGrants.Reader(caller, request.getSite()),
                  resolver.snapshot());
          return LeaseChunksReply.newBuilder()
              .setChunksProof(handles.chunkProof(opened, chunks, macs))
              .addAllGrants(readGrants.grants())
              .addAllNodes(readGrants.nodes())
              .setLeaseMillis((int) openFiles.ttlMillis())
              .build();
        });
  }

  /// Requires that the opened version has been superseded and that the caller may still read the
  /// file. Grants for the current version must come from an open, which checks all permissions.
  private static void requireSuperseded(View view, ReadHandles.VerifiedHandle opened, Caller caller)
      throws RejectedException {
    Optional<Inode> file =
        HistoryView.of(view)
            .get(Inode.key(opened.namespace(), opened.inode()))
            .filter(Inode::isAccessibleById);
    if (file.isEmpty()) {
      if (!opened.inode().isLive()) {
        throw RejectedException.stale(opened.inode());
      }
      // History retains the chunks of a deleted file, so its last permissions still apply.
      Optional<Tombstone> deleted = view.get(Tombstone.key(opened.namespace(), opened.inode()));
      if (deleted.isPresent()) {
        requireReadable(view, caller, deleted.get().last());
      }
      Permissions.requireScopeExists(view, caller, opened.namespace());
      return;
    }
    requireReadable(view, caller, file.get());
    if (file.get().version() == opened.version()) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, "that version is still current; reopen the file");
    }
  }

  private static void requireReadable(View view, Caller caller, Inode file)
      throws RejectedException {
    if (!new PathWalk(view, caller).isInScope(file, /* open= */ true)) {
      throw RejectedException.stale(file.id());
    }
    Permissions.require(view, caller, file, Permissions.READ);
  }

  /// Rejects the call unless the session is open and belongs to the caller.
  static void requireOwnSession(StateReader view, long session, Caller caller) {
    boolean owned = view.get(Session.key(session)).filter(caller::owns).isPresent();
    if (!owned) {
      throw new RpcException(
          ErrorCode.SESSION_LOST, "session " + session + " has expired or was closed");
    }
  }
}
