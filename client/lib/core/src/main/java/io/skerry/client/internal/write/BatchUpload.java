package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.rpc.NewChunk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// The data of one file in a [FileBatch], from the allocation of its key to its commit.
final class BatchUpload {
  private static final int COPY_BYTES = 256 << 10;

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final long session;
  private final boolean inline;
  private final ChunkPreallocator allocator;
  private final ChunkPipeline chunks;
  private Optional<ChunkUpload> unsent = Optional.empty();
  private List<NewChunk> stored = List.of();

  /// @param session the session that owns the handle's key
  BatchUpload(
      DataContext context, RemotePath path, WriteHandle handle, long session, boolean inline) {
    this.context = context;
    this.path = path;
    this.handle = handle;
    this.session = session;
    this.inline = inline;
    this.allocator = new ChunkPreallocator(context, path, handle);
    this.chunks = new ChunkPipeline(context.budget(), () -> inline);
  }

  boolean isInline() {
    return inline;
  }

  /// Returns the upload that [#start] left for a batch, if any. Otherwise [#await] sends it.
  Optional<ChunkUpload> unsent() {
    return unsent;
  }

  /// Encrypts the data and streams it unless it is small. Does not wait for the last receipts.
  void start(ByteBuffer content) throws SkerryException, InterruptedException {
    int length = content.remaining();
    byte[] piece = new byte[Math.min(length, COPY_BYTES)];
    for (int done = 0; done < length; ) {
      PendingChunk chunk = chunks.writableChunk().orElse(null);
      if (chunk == null) {
        chunk = new PendingChunk(context, path, handle, allocator, done);
        chunk.limitLength(length - done);
        chunks.begin(chunk);
      }
      int count = Math.min(piece.length, length - done);
      content.get(content.position() + done, piece, 0, count);
      done += chunk.append(piece, 0, count);
    }
    unsent = chunks.finishUnsent();
  }

  /// Waits until the data can be committed.
  InitialFileData await() throws SkerryException, InterruptedException {
    stored = chunks.takeAll();
    return InitialFileData.newBuilder().setKey(handle.keyId()).addAllChunks(stored).build();
  }

  /// Releases the memory and all allocations that were not committed.
  void release(boolean committed) {
    chunks.abandon();
    if (committed) {
      allocator.recordCommitted(stored);
    } else {
      context.allocationReleaser().addKey(path.namespace(), session, handle.keyId());
    }
    allocator.releaseUnused();
    allocator.clear();
  }
}
