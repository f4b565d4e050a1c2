package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.proto.rpc.NewChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The chunks of a writer's next commit. Two are under way at most: one being filled, one waiting
/// for receipts. Guarded by the writer.
final class ChunkPipeline {
  /// Keeps a commit within what the metadata service takes as one command.
  private static final int EXTENTS_IN_COMMIT = 2_000;

  private static final long MEMORY_WAIT_MILLIS = 5_000;

  private final MemoryBudget budget;
  private final BooleanSupplier inline;
  private final List<NewChunk> stored = new ArrayList<>();
  private Optional<PendingChunk> filling = Optional.empty();
  private Optional<PendingChunk> waiting = Optional.empty();
  private int extents;

  /// @param inline whether the service would keep the file's bytes itself, as it is now
  ChunkPipeline(MemoryBudget budget, BooleanSupplier inline) {
    this.budget = budget;
    this.inline = inline;
  }

  /// Whether a commit has to come before another chunk.
  boolean full() {
    return extents > EXTENTS_IN_COMMIT;
  }

  /// The one to be filled, when none has room.
  void begin(PendingChunk chunk) {
    filling = Optional.of(chunk);
    extents++;
  }

  /// So many bytes, one at least, come next for another place.
  void moveTo(long place, int length) throws SkerryException, InterruptedException {
    boolean mayJump = filling.isPresent() && !full() && !inline.getAsBoolean();
    if (mayJump && filling.get().jump(place, length)) {
      extents++;
    } else {
      pushFilling();
    }
  }

  /// The chunk that is being filled, unless it can take no more.
  Optional<PendingChunk> withRoom() throws SkerryException, InterruptedException {
    if (filling.isPresent() && filling.get().full()) {
      PendingChunk chunk = filling.get();
      if (!chunk.growable() || !grow(chunk)) {
        pushFilling();
      }
    }
    return filling;
  }

  /// More room, or none: then the chunk ends short. Only who holds no memory waits for some.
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

  /// Sends the chunk on its way, unless the commit takes it along.
  private void end(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (inline.getAsBoolean()) {
      chunk.endInline();
    } else {
      chunk.end();
    }
  }

  /// Others lack the memory of this chunk. An outage costs nothing here.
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

  /// Waits until all are stored, and hands them over for a commit.
  List<NewChunk> takeAll() throws SkerryException, InterruptedException {
    pushFilling();
    settleWaiting();
    List<NewChunk> all = List.copyOf(stored);
    stored.clear();
    extents = 0;
    return all;
  }

  /// Stops those that are under way.
  void abandon() {
    filling.ifPresent(PendingChunk::abandon);
    waiting.ifPresent(PendingChunk::abandon);
    filling = Optional.empty();
    waiting = Optional.empty();
  }
}
