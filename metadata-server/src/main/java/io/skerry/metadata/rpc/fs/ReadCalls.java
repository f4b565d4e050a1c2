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

/// The call behind reading a file: the first time by its path, then, with the handle that this
/// gives, by its number.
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
          // Handle and proof stay those of the version that is open, whatever was appended.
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
          // The way was open when the rows were new, which may be a while ago.
          long lifeMillis =
              request.getFile().getHandle().isEmpty()
                  ? ReadHandles.VALIDITY_MILLIS - staleness.orElse(Duration.ZERO).toMillis()
                  : ReadHandles.lifeMillis(rows, caller, content.inode());
          return withHandle(reply, opened, caller, lifeMillis);
        },
        (reply, granted) -> reply.toBuilder().setDelegated(granted).build());
  }

  /// Only the leader knows what is held and by whom.
  private static Optional<Duration> staleness(OpenFileRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    boolean named =
        request.getSession() == 0
            && request.getReadHandle().isEmpty()
            && request.getFile().getHandle().isEmpty();
    if (staleness.isPresent() && !named) {
      throw RequestMapper.invalid("what is open already is read as it is now, not a little older");
    }
    return staleness;
  }

  /// Of a session that is named the file is held from now on.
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

  /// The version that the shown handle opens, which must be the expected one.
  private long heldVersion(OpenFileRequest request, FileTarget target, Caller caller) {
    if (!target.names().isEmpty()) {
      throw RequestMapper.invalid("with a read handle a file is named by its inode alone");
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
