package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.proto.rpc.NewChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Collects the chunks for a writer's next commit. At most two are in flight: one being filled and
/// one awaiting receipts. Guarded by the writer's lock. A call that fails keeps all data and can be
/// repeated.
final class ChunkPipeline {
  /// Keeps a commit within the server's limit for one command.
  private static final int MAX_EXTENTS_PER_COMMIT = 2_000;

  private static final long MEMORY_WAIT_MILLIS = 5_000;

  private final MemoryBudget budget;
  private final BooleanSupplier inline;
  private final List<NewChunk> stored = new ArrayList<>();
  private Optional<PendingChunk> filling = Optional.empty();
  private Optional<PendingChunk> uploading = Optional.empty();
  private int extents;

  /// @param inline tests whether the file is currently small enough to store inline
  ChunkPipeline(MemoryBudget budget, BooleanSupplier inline) {
    this.budget = budget;
    this.inline = inline;
  }

  /// Returns whether a commit is required before another chunk is started.
  boolean isFull() {
    return extents > MAX_EXTENTS_PER_COMMIT;
  }

  /// Starts filling a new chunk.
  void begin(PendingChunk chunk) {
    filling = Optional.of(chunk);
    extents++;
  }

  /// Prepares for a write of `length` bytes, at least one, at a non-contiguous offset.
  void moveTo(long fileOffset, int length) throws SkerryException, InterruptedException {
    boolean mayShareChunk = filling.isPresent() && !isFull() && !inline.getAsBoolean();
    if (mayShareChunk && filling.get().tryStartExtent(fileOffset, length)) {
      extents++;
    } else {
      finishFilling();
    }
  }

  /// Like [#moveTo], for ranges that will not be overwritten and can therefore fill a whole chunk.
  void skipTo(long fileOffset) throws SkerryException, InterruptedException {
    if (!isFull() && writableChunk().isPresent()) {
      filling.orElseThrow().startPackedExtent(fileOffset);
      extents++;
    } else {
      finishFilling();
    }
  }

  /// Returns the chunk being filled, unless it is full and cannot grow.
  Optional<PendingChunk> writableChunk() throws SkerryException, InterruptedException {
    if (filling.isPresent() && filling.get().isFull()) {
      PendingChunk chunk = filling.get();
      if (!chunk.canGrow() || !grow(chunk)) {
        finishFilling();
      }
    }
    return filling;
  }

  /// Tries to reserve more memory; otherwise the chunk ends short. Waits only while holding no
  /// reservation.
  private boolean grow(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (uploading.filter(PendingChunk::hasAllReceipts).isPresent()) {
      awaitUploading();
    }
    if (chunk.tryGrow()) {
      return true;
    }
    budget.flushIdleWriters();
    awaitUploading();
    return chunk.memory().isReserved() ? chunk.tryGrow() : chunk.growWithin(MEMORY_WAIT_MILLIS);
  }

  /// Sends the rest of the current chunk without waiting for its receipts.
  void finishFilling() throws SkerryException, InterruptedException {
    if (filling.isPresent()) {
      end(filling.get());
      awaitUploading();
      uploading = filling;
      filling = Optional.empty();
    }
  }

  /// Ends the current chunk, and returns its upload if it can be sent together with others.
  Optional<ChunkUpload> finishUnsent() throws SkerryException, InterruptedException {
    return filling.isEmpty() || inline.getAsBoolean()
        ? Optional.empty()
        : filling.get().endUnsent();
  }

  /// Finishes a chunk by uploading it or preparing it for inline storage.
  private void end(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (inline.getAsBoolean()) {
      chunk.endInline();
    } else {
      chunk.end();
    }
  }

  /// Flushes an idle chunk under memory pressure. If the upload fails, the data stays buffered for
  /// a retry.
  void flushIdle(PendingChunk chunk) throws SkerryException, InterruptedException {
    boolean idle = chunk.memory().isReserved() && chunk.memory().isIdle();
    if (idle && tryStoreUploading() && filling.equals(Optional.of(chunk))) {
      finishFilling();
      tryStoreUploading();
    }
  }

  private boolean tryStoreUploading() throws InterruptedException {
    try {
      awaitUploading();
      return true;
    } catch (SkerryException e) {
      return false; // the writer's next call retries and reports the error
    }
  }

  private void awaitUploading() throws SkerryException, InterruptedException {
    if (uploading.isPresent()) {
      PendingChunk chunk = uploading.get();
      chunk.storeOrKeep();
      uploading = Optional.empty();
      stored.add(chunk.awaitStored());
    }
  }

  /// Waits until all chunks are stored, then removes and returns them for a commit.
  List<NewChunk> takeAll() throws SkerryException, InterruptedException {
    finishFilling();
    awaitUploading();
    List<NewChunk> all = List.copyOf(stored);
    stored.clear();
    extents = 0;
    return all;
  }

  long storedBytes() {
    return stored.stream().mapToLong(NewChunk::getLength).sum();
  }

  /// Removes and returns the stored chunks, which precede all chunks in flight. Does not wait.
  List<NewChunk> takeStored() {
    List<NewChunk> taken = List.copyOf(stored);
    stored.clear();
    extents -= taken.stream().mapToInt(chunk -> 1 + chunk.getMappingsCount()).sum();
    return taken;
  }

  /// Cancels the chunks in flight.
  void abandon() {
    filling.ifPresent(PendingChunk::abandon);
    uploading.ifPresent(PendingChunk::abandon);
    filling = Optional.empty();
    uploading = Optional.empty();
  }
}
