package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Implements `OpenFile`. The first call opens a file by path and returns a read handle; later
/// calls use the inode ID and that handle.
final class ReadCalls {
  private static final int EXTENTS_DEFAULT = 1_024;

  private final RequestResolver access;
  private final DelegatedReads reads;
  private final Replies replies;
  private final ReadHandles handles;
  private final TargetResolver targets;

  ReadCalls(RequestResolver access, GroupCalls calls, Replies replies, ReadHandles handles) {
    this.access = access;
    this.reads = new DelegatedReads(calls);
    this.replies = replies;
    this.handles = handles;
    this.targets = new TargetResolver(access, handles);
  }

  OpenFileReply openFile(OpenFileRequest request) {
    Optional<Duration> staleness = staleness(request);
    RequestResolver.Place place = access.place(request.getFile().getNamespace(), staleness);
    Caller caller = access.caller();
    FileTarget target = targets.of(request.getFile(), place, caller);
    boolean held = !request.getReadHandle().isEmpty();
    int asked = request.getExtentsMax();
    OpenForRead query =
        new OpenForRead(
            caller,
            target,
            held,
            RequestMapper.size(request.getFromOffset()),
            asked <= 0 ? EXTENTS_DEFAULT : Math.min(asked, OpenForRead.MAX_EXTENTS),
            held ? heldVersion(request, target, caller) : request.getExpectedVersion());
    OpenFileLeaseCalls.Holder holder = new OpenFileLeaseCalls.Holder(caller, request.getSession());
    return reads.read(
        new DelegatedReads.Asked(
            place.replica(), caller.sessionOwner(), request.getDelegationLease(), staleness),
        (rows, index) -> {
          OpenForRead.Content content = query.answer(rows);
          hold(rows, place, content, holder);
          // The handle and proof refer to the opened version, even if data was appended since.
          long version = query.expectedVersion();
          Inode opened = version == 0 ? content.inode() : content.inode().withVersion(version);
          OpenFileReply reply =
              replies.open(content, caller, access.rows(), index).toBuilder()
                  .setChunksProof(proof(opened, content))
                  .setHoldMillis((int) place.replica().holds().lifeMillis())
                  .build();
          if (held) {
            return reply;
          }
          // A stale read checks old permissions, so its staleness counts against the handle's TTL.
          long lifeMillis =
              request.getFile().getHandle().isEmpty()
                  ? ReadHandles.VALIDITY_MILLIS - staleness.orElse(Duration.ZERO).toMillis()
                  : ReadHandles.lifeMillis(rows, caller, content.inode());
          return withHandle(reply, opened, caller, lifeMillis);
        },
        (reply, granted) -> reply.toBuilder().setDelegated(granted).build());
  }

  /// Allows stale reads only for a plain open by path, because only the leader tracks open-file
  /// leases.
  private static Optional<Duration> staleness(OpenFileRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    boolean named =
        request.getSession() == 0
            && request.getReadHandle().isEmpty()
            && request.getFile().getHandle().isEmpty();
    if (staleness.isPresent() && !named) {
      throw RequestMapper.invalid("a stale read cannot use a session or a handle");
    }
    return staleness;
  }

  /// Starts an open-file lease if the request names a session.
  private static void hold(
      StateReader view,
      RequestResolver.Place place,
      OpenForRead.Content content,
      OpenFileLeaseCalls.Holder holder) {
    if (holder.session() != 0) {
      OpenFileLeaseCalls.requireOwn(view, holder.session(), holder.caller());
      Inode file = content.inode();
      place.replica().holds().opened(file.namespace(), file.id(), holder.session());
    }
  }

  /// Returns the version in the request's read handle, which must match the expected version.
  private long heldVersion(OpenFileRequest request, FileTarget target, Caller caller) {
    if (!target.names().isEmpty()) {
      throw RequestMapper.invalid("a request with a read handle must identify the file by inode, not by path");
    }
    long version =
        handles.version(
            request.getReadHandle(),
            new ReadHandles.Shown(caller.principal(), target.namespace(), target.base()),
            access.rows().macSecrets());
    if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != version) {
      throw new RpcException(
          ErrorCode.CAPABILITY_REFUSED, "the read handle is for another version");
    }
    return version;
  }

  private ByteString proof(Inode opened, OpenForRead.Content content) {
    List<ChunkId> chunks = content.chunks().stream().map(Chunk::id).toList();
    return handles.proof(opened, chunks, access.rows().macSecrets());
  }

  private OpenFileReply withHandle(
      OpenFileReply reply, Inode opened, Caller caller, long lifeMillis) {
    return reply.toBuilder()
        .setReadHandle(
            handles.give(opened, caller.principal(), access.rows().macSecrets(), lifeMillis))
        .setReadHandleMillis((int) lifeMillis)
        .build();
  }
}
