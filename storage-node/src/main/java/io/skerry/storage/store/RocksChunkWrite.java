package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/// A chunk write that buffers in memory while the chunk is small and spills to a {@link BulkFile}
/// when it grows.
final class RocksChunkWrite implements ChunkWrite {
  private final RocksChunkStore store;
  private final ChunkKey key;
  private final int blockBytes;
  private final int epoch;
  private List<byte[]> buffered = new ArrayList<>();
  private int appendedBytes;
  private Optional<BulkFile> bulk = Optional.empty();
  private boolean finished;
  private boolean committing;
  private boolean released;

  RocksChunkWrite(RocksChunkStore store, ChunkKey key, int blockBytes, int epoch) {
    this.store = store;
    this.key = key;
    this.blockBytes = blockBytes;
    this.epoch = epoch;
  }

  @Override
  public void append(EncryptedBlock block) {
    if (finished || released) {
      throw new IllegalStateException(key + " is already committed or closed");
    }
    appendedBytes += block.bytes().remaining();
    if (bulk.isEmpty() && appendedBytes <= RocksChunkStore.MAX_SMALL_ENCRYPTED_BYTES) {
      buffered.add(BlockValue.encode(block));
      return;
    }
    if (bulk.isEmpty()) {
      spill();
    }
    bulk.orElseThrow().put(key, block);
  }

  private void spill() {
    BulkFile file = BulkFile.create(store.database(), store.temporaryFile(key));
    bulk = Optional.of(file);
    for (int block = 0; block < buffered.size(); block++) {
      file.put(ChunkKeys.block(key, block), buffered.get(block));
    }
    buffered = List.of();
  }

  @Override
  public CompletableFuture<ChunkRecord> commit(int length, int checksum) {
    if (finished || released) {
      throw new IllegalStateException(key + " is already committed or closed");
    }
    finished = true;
    OptionalInt family =
        bulk.isPresent() ? OptionalInt.of(ingest(bulk.get())) : OptionalInt.empty();
    ChunkRecord chunk =
        new ChunkRecord(key, length, checksum, blockBytes, epoch, family, store.clockMillis());
    List<byte[]> values = buffered;
    committing = true;
    return store
        .commits()
        .submit(
            (handles, batch) -> {
              for (int block = 0; block < values.size(); block++) {
                batch.put(handles.blocks(), ChunkKeys.block(key, block), values.get(block));
              }
              batch.put(handles.chunks(), ChunkKeys.row(key), ChunkRowCodec.encode(chunk));
            },
            totals -> totals.add(chunk))
        .whenComplete((done, failure) -> release())
        .thenApply(done -> chunk);
  }

  private int ingest(BulkFile file) {
    try {
      return file.ingest();
    } catch (ChunkRefusedException e) {
      if (e.code() == ErrorCode.CHECKSUM_MISMATCH) {
        store.suspectNextBulkChunk(key);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    if (!committing) {
      release();
    }
  }

  private synchronized void release() {
    if (released) {
      return;
    }
    released = true;
    try {
      closeFile();
    } finally {
      store.release(key);
    }
  }

  private void closeFile() {
    try {
      bulk.ifPresent(BulkFile::close);
    } catch (ChunkRefusedException e) {

      store.logLeakedFile(e);
    }
  }
}
