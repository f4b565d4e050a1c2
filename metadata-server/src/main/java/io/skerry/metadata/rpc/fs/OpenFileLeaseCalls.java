package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.HeldFile;
import io.skerry.proto.rpc.HoldChunksReply;
import io.skerry.proto.rpc.HoldChunksRequest;
import io.skerry.proto.rpc.HoldFilesReply;
import io.skerry.proto.rpc.HoldFilesRequest;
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

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Replies replies;
  private final ReadHandles handles;

  OpenFileLeaseCalls(
      RequestResolver access, GroupCalls calls, KeyRing keys, CapabilityIssuer grants) {
    this.access = access;
    this.calls = calls;
    this.replies = new Replies(keys, grants);
    this.handles = grants.readHandles();
  }

  HoldFilesReply files(HoldFilesRequest request) {
    if (request.getHandlesCount() > MAX_HANDLES || request.getClosedCount() > MAX_HANDLES) {
      throw RequestMapper.invalid("a request can name at most " + MAX_HANDLES + " files");
    }
    RequestResolver.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    List<Optional<ReadHandles.Opened>> opened = new ArrayList<>(request.getHandlesCount());
    request.getHandlesList().forEach(handle -> opened.add(ifOpened(handle, place, caller)));
    long session = request.getSession();
    OpenFileTable book = place.replica().holds();
    int id = place.namespace().id();
    return calls.read(
        place.replica(),
        view -> {
          requireOwn(view, session, caller);
          request
              .getClosedList()
              .forEach(inode -> book.closed(id, RequestMapper.inode(inode), session));
          HoldFilesReply.Builder reply =
              HoldFilesReply.newBuilder().setHoldMillis((int) book.lifeMillis());
          Holder holder = new Holder(caller, session);
          opened.forEach(
              one ->
                  reply.addFiles(
                      one.map(file -> hold(view, file, book, holder))
                          .orElse(HeldFile.getDefaultInstance())));
          return reply.build();
        });
  }

  record Holder(Caller caller, long session) {}

  /// Returns empty for an invalid handle, such as one signed with an unknown secret, so that it
  /// does not fail the whole request.
  private Optional<ReadHandles.Opened> ifOpened(
      ByteString handle, RequestResolver.Place place, Caller caller) {
    try {
      return Optional.of(opened(handle, place, caller));
    } catch (RpcException e) {
      return Optional.empty();
    }
  }

  private ReadHandles.Opened opened(ByteString handle, RequestResolver.Place place, Caller caller) {
    ReadHandles.Opened opened =
        handles.opened(handle, caller.principal(), access.rows().macSecrets());
    if (opened.namespace() != place.namespace().id()) {
      throw new RpcException(ErrorCode.CAPABILITY_REFUSED, "the read handle is for another namespace");
    }
    return opened;
  }

  /// Renews the lease on one file. An unlinked file whose leases have all expired cannot be leased
  /// again, because it may already be partly purged.
  private HeldFile hold(View view, ReadHandles.Opened opened, OpenFileTable book, Holder holder) {
    Optional<Inode> file =
        view.get(Inode.key(opened.namespace(), opened.inode())).filter(Inode::usable);
    boolean named = file.filter(new PathWalk(view, holder.caller())::named).isPresent();
    boolean lapsed = file.isPresent() && !named && !book.held(opened.namespace(), opened.inode());
    if (file.isEmpty() || lapsed) {
      return HeldFile.getDefaultInstance();
    }
    Inode inode = file.get();
    book.stated(inode.namespace(), inode.id(), holder.session());
    boolean current = inode.keeps(opened.version());
    HeldFile.Builder held =
        HeldFile.newBuilder().setCurrent(current).setLayout(OpenForRead.layout(view, inode));
    if (!named && Permissions.allow(view, holder.caller(), inode, Permissions.READ)) {
      String principal = holder.caller().principal();
      Inode read = current && !opened.writes() ? inode.withVersion(opened.version()) : inode;
      held.setReadHandle(
          handles.give(read, principal, access.rows().macSecrets(), ReadHandles.VALIDITY_MILLIS));
    }
    return held.build();
  }

  HoldChunksReply chunks(HoldChunksRequest request) {
    if (request.getChunksCount() > MAX_CHUNKS) {
      throw RequestMapper.invalid("a request can name at most " + MAX_CHUNKS + " chunks");
    }
    RequestResolver.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    ReadHandles.Opened opened = opened(request.getReadHandle(), place, caller);
    List<ChunkId> chunks = request.getChunksList().stream().map(RequestMapper::chunk).toList();
    handles.requireProven(opened, chunks, request.getChunksProof(), access.rows().macSecrets());
    OpenFileTable book = place.replica().holds();
    return calls.read(
        place.replica(),
        view -> {
          requireOwn(view, request.getSession(), caller);
          requireGone(view, opened, caller);
          book.keep(chunks);
          Replies.Handout handout = replies.kept(view, chunks, caller, access.rows());
          return HoldChunksReply.newBuilder()
              .addAllGrants(handout.grants())
              .addAllNodes(handout.nodes())
              .setHoldMillis((int) book.lifeMillis())
              .build();
        });
  }

  /// Requires that the opened version has been superseded and that the caller may still read the
  /// file. Grants for the current version must come from an open, which checks all permissions.
  private static void requireGone(View view, ReadHandles.Opened opened, Caller caller)
      throws RejectedException {
    Optional<Inode> file =
        view.get(Inode.key(opened.namespace(), opened.inode())).filter(Inode::usable);
    if (file.isEmpty()) {
      return;
    }
    Permissions.require(view, caller, file.get(), Permissions.READ);
    if (file.get().version() == opened.version()) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, "that version is still current; reopen the file");
    }
  }

  /// Rejects the call unless the session is open and belongs to the caller.
  static void requireOwn(StateReader view, long session, Caller caller) {
    boolean own = view.get(Session.key(session)).filter(caller::owns).isPresent();
    if (!own) {
      throw new RpcException(ErrorCode.SESSION_LOST, "session " + session + " has expired or was closed");
    }
  }
}
