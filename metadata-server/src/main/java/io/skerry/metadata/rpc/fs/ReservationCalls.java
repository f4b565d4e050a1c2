package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.quota.ReserveChunks;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ChunkReservationInfo;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PaceUploadReply;
import io.skerry.proto.rpc.PaceUploadRequest;
import io.skerry.proto.rpc.ReserveChunksReply;
import io.skerry.proto.rpc.ReserveChunksRequest;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Sha256;
import java.util.List;
import java.util.Optional;

/// Implements the calls that charge uploads to quotas and to the bandwidth limit.
record ReservationCalls(HandlerDependencies shared) {

  void bindTo(ServiceBuilder service) {
    service
        .async(NamespaceServiceGrpc.getReserveChunksMethod(), this::reserve)
        .unary(NamespaceServiceGrpc.getPaceUploadMethod(), this::pace);
  }

  void reserve(ReserveChunksRequest request, Responses.PendingCall<ReserveChunksReply> call) {
    if (request.getChunksCount() > CommandSequence.MAX_STEPS) {
      throw RpcException.invalid(
          "a request can reserve at most " + CommandSequence.MAX_STEPS + " chunks");
    }
    RequestResolver.Location location = shared.resolver().locateFiles(request.getNamespace());
    Caller caller = writer(location);
    List<ReserveChunks.Upload> uploads =
        request.getChunksList().stream().map(it -> upload(it, location, caller)).toList();
    awaitBandwidth(location.namespace(), uploads);
    long session = request.getId().getSession();
    var command =
        new ReserveChunks(
            shared.mutations().nowMillis(),
            caller,
            session,
            location.namespace().id(),
            uploads,
            shared.mutations().leases(location.replica())::isSilent);
    List<ChunkId> chunks = uploads.stream().map(ReserveChunks.Upload::chunk).toList();
    shared
        .mutations()
        .submit(
            new Mutations.Mutation(location, caller, request.getId(), command),
            call,
            (_, view) -> {
              var writer = new Replies.Writer(session, shared.resolver().snapshot());
              Replies.ChunkGrants issued =
                  new Replies(shared.keys(), shared.capabilities())
                      .allocationGrants(view, chunks, caller, writer);
              return ReserveChunksReply.newBuilder()
                  .addAllGrants(issued.grants())
                  .addAllNodes(issued.nodes())
                  .build();
            });
  }

  /// A batch pays as a whole, so that the limiter keeps one record for each waiting request. A
  /// single chunk has usually paid in part through [#pace].
  private void awaitBandwidth(Namespace namespace, List<ReserveChunks.Upload> uploads) {
    if (namespace.rates().bandwidth() != 0) {
      List<String> parts = uploads.stream().map(it -> it.chunk() + " " + it.bytes()).toList();
      Object key =
          uploads.size() == 1 ? uploads.getFirst().chunk() : Sha256.hex(String.join(",", parts));
      long bytes = uploads.stream().mapToLong(ReserveChunks.Upload::bytes).sum();
      shared.resolver().load().admitUpload(namespace, key, bytes);
    }
  }

  private PaceUploadReply pace(PaceUploadRequest request) {
    RequestResolver.Location location = shared.resolver().locateFiles(request.getNamespace());
    var _ = writer(location);
    ChunkId chunk = RequestMapper.chunk(request.getChunk());
    shared.resolver().load().admitUpload(location.namespace(), chunk, length(request.getBytes()));
    return PaceUploadReply.getDefaultInstance();
  }

  private Caller writer(RequestResolver.Location location) {
    Caller caller = shared.resolver().caller(location);
    location.requireRoleOrShare(caller, NamespaceRole.WRITER);
    return caller;
  }

  private static ReserveChunks.Upload upload(
      ChunkReservationInfo chunk, RequestResolver.Location location, Caller caller) {
    Optional<FileTarget> file;
    try {
      file = Optional.of(RequestMapper.target(chunk.getFile(), location.namespace(), caller));
    } catch (RpcException e) {
      file = Optional.empty(); // the commit reports an invalid path in its own terms
    }
    return new ReserveChunks.Upload(
        RequestMapper.chunk(chunk.getChunk()),
        length(chunk.getBytes()),
        file,
        RequestMapper.size(chunk.getEnd()));
  }

  private static int length(int bytes) {
    if (bytes < 1 || bytes > BlockLayout.MAX_CHUNK_BYTES) {
      throw RpcException.invalid("a chunk has 1 to " + BlockLayout.MAX_CHUNK_BYTES + " bytes");
    }
    return bytes;
  }
}
