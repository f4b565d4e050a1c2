package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.proto.rpc.NewChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Collects the chunks for a writer's next commit. At most two are in flight: one being filled and
/// one awaiting receipts. Guarded by the writer's lock.
final class ChunkPipeline {
  /// Keeps a commit within the server's limit for one command.
  private static final int EXTENTS_IN_COMMIT = 2_000;

  private static final long MEMORY_WAIT_MILLIS = 5_000;

  private final MemoryBudget budget;
  private final BooleanSupplier inline;
  private final List<NewChunk> stored = new ArrayList<>();
  private Optional<PendingChunk> filling = Optional.empty();
  private Optional<PendingChunk> waiting = Optional.empty();
  private int extents;

  /// @param inline tests whether the file is currently small enough to store inline
  ChunkPipeline(MemoryBudget budget, BooleanSupplier inline) {
    this.budget = budget;
    this.inline = inline;
  }

  /// Returns whether a commit is required before another chunk is started.
  boolean full() {
    return extents > EXTENTS_IN_COMMIT;
  }

  /// Starts filling a new chunk.
  void begin(PendingChunk chunk) {
    filling = Optional.of(chunk);
    extents++;
  }

  /// Prepares for a write of `length` bytes, at least one, at a non-contiguous offset.
  void moveTo(long place, int length) throws SkerryException, InterruptedException {
    boolean mayJump = filling.isPresent() && !full() && !inline.getAsBoolean();
    if (mayJump && filling.get().jump(place, length)) {
      extents++;
    } else {
      pushFilling();
    }
  }

  /// Returns the chunk being filled, unless it is full and cannot grow.
  Optional<PendingChunk> withRoom() throws SkerryException, InterruptedException {
    if (filling.isPresent() && filling.get().full()) {
      PendingChunk chunk = filling.get();
      if (!chunk.growable() || !grow(chunk)) {
        pushFilling();
      }
    }
    return filling;
  }

  /// Tries to reserve more memory; otherwise the chunk ends short. Waits only while holding no
  /// reservation.
  private boolean grow(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (waiting.filter(PendingChunk::received).isPresent()) {
      settleWaiting();
    }
    if (chunk.tryGrow()) {
      return true;
    }
    budget.reclaim();
    settleWaiting();
    return chunk.memory().held() ? chunk.tryGrow() : chunk.growWithin(MEMORY_WAIT_MILLIS);
  }

  private void pushFilling() throws SkerryException, InterruptedException {
    if (filling.isPresent()) {
      end(filling.get());
      settleWaiting();
      waiting = filling;
      filling = Optional.empty();
    }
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
  void storeIdle(PendingChunk chunk) throws SkerryException, InterruptedException {
    boolean idle = chunk.memory().held() && chunk.memory().idle();
    if (idle && storeWaiting() && filling.equals(Optional.of(chunk))) {
      pushFilling();
      storeWaiting();
    }
  }

  private boolean storeWaiting() throws SkerryException, InterruptedException {
    if (waiting.isPresent() && waiting.get().tryStore()) {
      settleWaiting();
    }
    return waiting.isEmpty();
  }

  private void settleWaiting() throws SkerryException, InterruptedException {
    if (waiting.isPresent()) {
      PendingChunk chunk = waiting.get();
      waiting = Optional.empty();
      stored.add(chunk.settle());
    }
  }

  /// Waits until all chunks are stored, then removes and returns them for a commit.
  List<NewChunk> takeAll() throws SkerryException, InterruptedException {
    pushFilling();
    settleWaiting();
    List<NewChunk> all = List.copyOf(stored);
    stored.clear();
    extents = 0;
    return all;
  }

  /// Cancels the chunks in flight.
  void abandon() {
    filling.ifPresent(PendingChunk::abandon);
    waiting.ifPresent(PendingChunk::abandon);
    filling = Optional.empty();
    waiting = Optional.empty();
  }
}
