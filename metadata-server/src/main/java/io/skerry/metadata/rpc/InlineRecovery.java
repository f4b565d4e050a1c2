package io.skerry.metadata.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.query.OpenForRead.InlineSource;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.proto.rpc.ReadInlineReply;
import io.skerry.proto.rpc.ReadInlineRequest;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads inline data from another metadata server if the local copy is corrupt. Inline chunks are
/// immutable, so any copy with the committed checksum is current. Thread-safe.
public final class InlineRecovery {
  private static final long PEER_TIMEOUT_MILLIS = 2_000;

  private final LocalGroups groups;
  private final Supplier<List<Channel>> peers;

  /// @param peers supplies connections to the other metadata servers
  public InlineRecovery(LocalGroups groups, Supplier<List<Channel>> peers) {
    this.groups = groups;
    this.peers = peers;
  }

  /// Runs a read, and repeats it after fetching each chunk that it found corrupt. Fetching happens
  /// between attempts, because the threads that read the database must not wait for the network.
  ///
  /// @param read must have no side effects before its last use of the source
  /// @throws RpcException `CHECKSUM_MISMATCH` if no server has a good copy, or `UNAVAILABLE` if one
  ///   that did not respond might
  public <R> R read(GroupReplica replica, Function<InlineSource, R> read) {
    Map<ChunkId, InlineBytes> fetched = new HashMap<>();
    InlineSource source =
        (state, chunk) ->
            Optional.ofNullable(fetched.get(chunk.id()))
                .or(() -> readLocal(replica, state, chunk))
                .orElseThrow(() -> new CorruptChunkException(chunk));
    while (true) {
      try {
        return read.apply(source);
      } catch (CorruptChunkException e) {
        BlockingPolicy.requireBlockingThread();
        fetched.put(e.chunk.id(), fetch(replica.group(), e.chunk));
      }
    }
  }

  private static Optional<InlineBytes> readLocal(
      GroupReplica replica, StateReader state, Chunk chunk) {
    Optional<InlineBytes> row;
    try {
      row = state.get(InlineBytes.key(chunk.id())).filter(it -> isIntact(it.encrypted(), chunk));
    } catch (StoreFailedException e) {
      if (replica.corruption().isEmpty()) {
        throw e; // a transient failure, such as a lack of file descriptors
      }
      return Optional.empty();
    }
    if (row.isEmpty()) {
      replica.reportCorruption("inline chunk " + chunk.id() + " does not match its checksum");
    }
    return row;
  }

  private static boolean isIntact(byte[] encrypted, Chunk chunk) {
    return encrypted.length > 0 && BlockLayout.checksum(encrypted) == chunk.checksum();
  }

  private InlineBytes fetch(int group, Chunk chunk) {
    ReadInlineRequest request =
        ReadInlineRequest.newBuilder()
            .setGroup(group)
            .setChunk(RequestMapper.chunk(chunk.id()))
            .build();
    boolean allResponded = true;
    for (Channel peer : peers.get()) {
      try {
        byte[] encrypted =
            PeerServiceGrpc.newBlockingStub(peer)
                .withDeadlineAfter(PEER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .readInline(request)
                .getEncrypted()
                .toByteArray();
        if (isIntact(encrypted, chunk)) {
          return new InlineBytes(chunk.id(), encrypted);
        }
      } catch (StatusRuntimeException e) {
        allResponded = false;
      }
    }
    throw allResponded
        ? new RpcException(
            ErrorCode.CHECKSUM_MISMATCH,
            "the file's data is corrupt on every metadata server; upload it again or restore a"
                + " backup")
        : new RpcException(
            ErrorCode.UNAVAILABLE,
            "the file's data is corrupt on the metadata servers that responded; start the others");
  }

  /// Gives this server's copy to another.
  public ReadInlineReply serve(ReadInlineRequest request) {
    GroupReplica replica =
        groups.group(request.getGroup()).orElseThrow(RpcException::bootstrapping);
    return replica.readApplied(view -> {
      Chunk chunk =
          view.get(Chunk.key(RequestMapper.chunk(request.getChunk())))
              .filter(Chunk::isInline)
              .orElseThrow(() -> RpcException.retry("the chunk was deleted or is not applied yet"));
      ReadInlineReply.Builder reply = ReadInlineReply.newBuilder();
      readLocal(replica, view, chunk)
          .ifPresent(row -> reply.setEncrypted(ByteString.copyFrom(row.encrypted())));
      return reply.build();
    });
  }

  private static final class CorruptChunkException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Chunk chunk;

    CorruptChunkException(Chunk chunk) {
      this.chunk = chunk;
    }
  }
}
