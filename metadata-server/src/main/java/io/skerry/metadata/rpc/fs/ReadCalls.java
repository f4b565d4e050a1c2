package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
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
  private static final int DEFAULT_PAGE_EXTENTS = 1_024;

  private final RequestResolver resolver;
  private final DelegatedReads reads;
  private final Replies replies;
  private final ReadHandles handles;
  private final FileCalls files;
  private final InlineRecovery inline;

  ReadCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.reads = new DelegatedReads(shared.calls());
    this.replies = new Replies(shared.keys(), shared.capabilities());
    this.handles = shared.capabilities().readHandles();
    this.files = new FileCalls(shared);
    this.inline = shared.inline();
  }

  OpenFileReply openFile(OpenFileRequest request) {
    Optional<Duration> staleness = staleness(request);
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile(), staleness);
    return inline.read(
        resolved.location().replica(), source -> openFile(request, resolved, staleness, source));
  }

  private OpenFileReply openFile(
      OpenFileRequest request,
      FileCalls.ResolvedFile resolved,
      Optional<Duration> staleness,
      OpenForRead.InlineSource source) {
    RequestResolver.Location location = resolved.location();
    Caller caller = resolved.caller();
    FileTarget target = resolved.target();
    boolean hasHandle = !request.getReadHandle().isEmpty();
    int requestedExtents = request.getMaxExtents();
    OpenForRead query =
        new OpenForRead(
            caller,
            target,
            hasHandle,
            RequestMapper.size(request.getFromOffset()),
            requestedExtents <= 0
                ? DEFAULT_PAGE_EXTENTS
                : Math.min(requestedExtents, OpenForRead.MAX_EXTENTS),
            hasHandle ? handleVersion(request, target, caller) : request.getExpectedVersion());
    OpenFileLeaseCalls.LeaseHolder holder =
        new OpenFileLeaseCalls.LeaseHolder(caller, request.getSession());
    ReadGrants.Reader reader = new ReadGrants.Reader(caller, request.getSite());
    return reads.read(
        DelegatedReads.ReadContext.of(resolved, request.getDelegationLease(), staleness),
        (rows, index) -> {
          OpenForRead.Content content = query.execute(rows, source);
          startLease(rows, location, content, holder);
          // The handle and proof refer to the opened version, even if data was appended since.
          long version = query.expectedVersion();
          Inode opened = version == 0 ? content.inode() : content.inode().withVersion(version);
          OpenFileReply reply =
              replies.open(rows, content, reader, resolver.snapshot(), index).toBuilder()
                  .setChunksProof(proof(opened, content))
                  .setOpenFileLeaseMillis((int) location.replica().openFiles().ttlMillis())
                  .build();
          if (hasHandle) {
            return reply;
          }
          // A stale read checks old permissions, so its staleness counts against the handle's TTL.
          long ttlMillis =
              request.getFile().getHandle().isEmpty()
                  ? ReadHandles.TTL_MILLIS - staleness.orElse(Duration.ZERO).toMillis()
                  : ReadHandles.ttlMillis(rows, caller, content.inode());
          return withHandle(reply, opened, caller, ttlMillis);
        },
        (reply, granted) -> reply.toBuilder().setDelegation(granted).build());
  }

  /// Opens a file that the caller has reached by another request, in the same view.
  OpenFileReply openAuthorized(
      View view,
      FileCalls.ResolvedFile resolved,
      Inode file,
      String site,
      OpenForRead.InlineSource source)
      throws RejectedException {
    Caller caller = resolved.caller();
    FileTarget target = new FileTarget(file.namespace(), file.id(), List.of());
    OpenForRead.Content content =
        new OpenForRead(caller, target, /* alreadyOpen= */ true, 0, DEFAULT_PAGE_EXTENTS, 0)
            .execute(view, source);
    OpenFileReply reply =
        replies
            .open(
                view,
                content,
                new ReadGrants.Reader(caller, site),
                resolver.snapshot(),
                view.index())
            .toBuilder()
            .setChunksProof(proof(file, content))
            .setOpenFileLeaseMillis((int) resolved.location().replica().openFiles().ttlMillis())
            .build();
    return withHandle(reply, file, caller, ReadHandles.TTL_MILLIS);
  }

  /// Allows stale reads only for a plain open by path, because only the leader tracks open-file
  /// leases.
  private static Optional<Duration> staleness(OpenFileRequest request) {
    Optional<Duration> staleness =
        RequestMapper.staleness(request.hasStalenessMillis(), request.getStalenessMillis());
    boolean byPath =
        request.getSession() == 0
            && request.getReadHandle().isEmpty()
            && request.getFile().getHandle().isEmpty();
    if (staleness.isPresent() && !byPath) {
      throw RpcException.invalid("a stale read cannot use a session or a handle");
    }
    return staleness;
  }

  /// Starts an open-file lease if the request names a session.
  private static void startLease(
      StateReader view,
      RequestResolver.Location location,
      OpenForRead.Content content,
      OpenFileLeaseCalls.LeaseHolder holder) {
    if (holder.session() != 0) {
      OpenFileLeaseCalls.requireOwnSession(view, holder.session(), holder.caller());
      Inode file = content.inode();
      location.replica().openFiles().recordOpen(file.namespace(), file.id(), holder.session());
    }
  }

  /// Returns the version in the request's read handle, which must match the expected version.
  private long handleVersion(OpenFileRequest request, FileTarget target, Caller caller) {
    if (!target.names().isEmpty()) {
      throw RpcException.invalid(
          "a request with a read handle must identify the file by inode, not by path");
    }
    long version =
        handles.version(
            request.getReadHandle(),
            new ReadHandles.Subject(caller.sessionOwner(), target.namespace(), target.base()),
            resolver.snapshot().keys().macSecrets());
    if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != version) {
      throw new RpcException(
          ErrorCode.CAPABILITY_REFUSED, "the read handle is for another version");
    }
    return version;
  }

  private ByteString proof(Inode opened, OpenForRead.Content content) {
    List<ChunkId> chunks = content.chunks().stream().map(Chunk::id).toList();
    return handles.chunkProof(opened, chunks, resolver.snapshot().keys().macSecrets());
  }

  private OpenFileReply withHandle(
      OpenFileReply reply, Inode opened, Caller caller, long ttlMillis) {
    return reply.toBuilder()
        .setReadHandle(
            handles.issue(
                opened, caller.sessionOwner(), resolver.snapshot().keys().macSecrets(), ttlMillis))
        .setReadHandleTtlMillis((int) ttlMillis)
        .build();
  }
}
