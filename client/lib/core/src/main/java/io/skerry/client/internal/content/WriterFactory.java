package io.skerry.client.internal.content;

import io.grpc.MethodDescriptor;
import io.skerry.client.CreateOptions;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenForWriteRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StageFileReply;
import io.skerry.proto.rpc.StageFileRequest;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.function.BiFunction;

/// Opens a file for writing and obtains its first chunk.
record WriterFactory(MetadataCalls calls, SpareChunkPool spares) {
  private static final int ATTEMPTS = 16;

  /// Creates the file, or opens an existing one if the options allow it.
  WriteHandle open(RemotePath path, CreateOptions options) throws SkerryException {
    if (options.mustExist() && options.mayExist()) {
      return openExisting(path, options.links());
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return create(path, options);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.ALREADY_EXISTS || !options.mayExist()) {
          throw e;
        }
      }
      try {
        return openExisting(path, options.links());
      } catch (SkerryException e) {
        // Retry if the file was deleted between the two requests.
        if (e.errorCode() != ErrorCode.NOT_FOUND || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private WriteHandle create(RemotePath path, CreateOptions options) throws SkerryException {
    return send(
        path,
        NamespaceServiceGrpc.getCreateFileMethod(),
        (id, chunks) ->
            CreateFileRequest.newBuilder()
                .setId(id)
                .setFile(
                    path.reference(options.mayExist() ? options.links() : LinkPolicy.NO_FOLLOW))
                .setMode(options.mode())
                .setUmask(options.umask())
                .setUnnamed(options.ifExists() == CreateOptions.IfExists.IGNORE)
                .setChunks(chunks)
                .build(),
        /* created= */ true);
  }

  ContentCalls.Staged stage(RemotePath path, String tag, boolean resume) throws SkerryException {
    var request =
        StageFileRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.NO_FOLLOW))
            .setTag(tag)
            .setResume(resume);
    return stage(
        path,
        NamespaceServiceGrpc.getStageFileMethod(),
        (id, chunks) -> request.setId(id).setChunks(chunks).build());
  }

  /// @param request builds the request from its ID and the number of chunks to allocate
  <Q> ContentCalls.Staged stage(
      RemotePath path,
      MethodDescriptor<Q, StageFileReply> method,
      BiFunction<RequestId, Integer, Q> request)
      throws SkerryException {
    SpareChunkPool.Checkout checkout = spares.checkout(path.namespace());
    StageFileReply reply = allocate(path, method, request, checkout);
    return new ContentCalls.Staged(
        handle(path, reply.getHandle(), checkout, /* created= */ false), reply.getStaged());
  }

  private WriteHandle openExisting(RemotePath path, LinkPolicy links) throws SkerryException {
    return send(
        path,
        NamespaceServiceGrpc.getOpenForWriteMethod(),
        (id, chunks) ->
            OpenForWriteRequest.newBuilder()
                .setId(id)
                .setFile(path.reference(links))
                .setChunks(chunks)
                .build(),
        /* created= */ false);
  }

  /// @param request builds the request from its ID and the number of chunks to allocate
  private <Q> WriteHandle send(
      RemotePath path,
      MethodDescriptor<Q, WriteHandleReply> method,
      BiFunction<RequestId, Integer, Q> request,
      boolean created)
      throws SkerryException {
    SpareChunkPool.Checkout checkout = spares.checkout(path.namespace());
    return handle(path, allocate(path, method, request, checkout), checkout, created);
  }

  private <Q, R> R allocate(
      RemotePath path,
      MethodDescriptor<Q, R> method,
      BiFunction<RequestId, Integer, Q> request,
      SpareChunkPool.Checkout checkout)
      throws SkerryException {
    try {
      return calls.allocate(path, method, id -> request.apply(id, checkout.chunksToAllocate(id)));
    } catch (SkerryException e) {
      checkout.cancel();
      throw e;
    }
  }

  private static WriteHandle handle(
      RemotePath path, WriteHandleReply reply, SpareChunkPool.Checkout checkout, boolean created) {
    List<LocatedChunk> granted =
        LocatedChunk.of(checkout.session(), reply.getGrantsList(), reply.getNodesList());
    return WriteHandle.of(
        FileStatusMapper.status(path, reply.getAttributes()),
        reply,
        checkout.with(granted),
        created,
        checkout.session());
  }
}
