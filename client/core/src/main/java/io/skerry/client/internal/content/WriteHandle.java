package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.FileStatus;
import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.storage.UploadRequirements;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.WriteHandleReply;
import java.util.List;
import java.util.Optional;

/// What a writer got when it opened a file, or before it makes one.
///
/// @param status empty: the file is made by the first commit
/// @param version of the content that was there; of a new file the first one, even if somebody has
///   written to it before the answer was made
/// @param created whether the file was made by this open
/// @param inlineBytes size up to which the metadata service keeps a file's bytes itself; 0: never
/// @param compressor of what is written now
/// @param allReceipts whether a chunk waits for every member of its group
/// @param hold says to the service what is open; empty for a file that is still to be made
/// @param holdMillis how long the service keeps what it is not told again
/// @param countedIn the session that has counted this open and is to be told of its end; 0: none
public record WriteHandle(
    Optional<FileStatus> status,
    boolean created,
    long version,
    long keyId,
    ContentKey key,
    List<LocatedChunk> chunks,
    int blockBytes,
    int chunkBytes,
    int minReplicas,
    int inlineBytes,
    BlockCompressor compressor,
    boolean allReceipts,
    ByteString hold,
    int holdMillis,
    long countedIn) {

  /// Of a file without content.
  static final long FIRST_VERSION = 1;

  /// @param chunks to begin with
  static WriteHandle of(
      FileStatus status,
      WriteHandleReply reply,
      List<LocatedChunk> chunks,
      boolean created,
      long session) {
    return new WriteHandle(
        Optional.of(status),
        created,
        created ? FIRST_VERSION : reply.getAttributes().getVersion(),
        reply.getKey().getId(),
        new ContentKey(reply.getKey().getKey()),
        chunks,
        reply.getBlockBytes(),
        reply.getChunkBytes(),
        Math.max(1, reply.getMinCopies()),
        reply.getInlineBytes(),
        new BlockCompressor(reply.getCompression()),
        /* allReceipts= */ false,
        reply.getHoldHandle(),
        reply.getHoldMillis(),
        reply.getCounted() ? session : 0);
  }

  /// A file that is still to be made.
  ///
  /// @param chunks to begin with
  public static WriteHandle unnamed(
      FileKey key, List<LocatedChunk> chunks, AllocateChunksReply reply) {
    return new WriteHandle(
        Optional.empty(),
        /* created= */ true,
        0,
        key.getId(),
        new ContentKey(key.getKey()),
        chunks,
        reply.getBlockBytes(),
        reply.getChunkBytes(),
        Math.max(1, reply.getMinCopies()),
        reply.getInlineBytes(),
        new BlockCompressor(reply.getCompression()),
        /* allReceipts= */ false,
        ByteString.EMPTY,
        /* holdMillis= */ 0,
        /* countedIn= */ 0);
  }

  /// The write quorum may have been raised since the file was opened.
  public UploadRequirements terms(LocatedChunk chunk) {
    return new UploadRequirements(
        blockBytes, Math.max(minReplicas, chunk.writeQuorum()), allReceipts);
  }

  /// The inode, once the file has one.
  public long inode() {
    return status.orElseThrow().inode();
  }

  /// The same with a writer that waits for every copy.
  public WriteHandle waitingForAll() {
    return new WriteHandle(
        status,
        created,
        version,
        keyId,
        key,
        chunks,
        blockBytes,
        chunkBytes,
        minReplicas,
        inlineBytes,
        compressor,
        /* allReceipts= */ true,
        hold,
        holdMillis,
        countedIn);
  }
}
