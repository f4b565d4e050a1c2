package io.skerry.storage.store;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Calls that may wait for one disk. A thread that waits in the kernel cannot be called back, so
/// where other disks need the caller, a deputy makes the call; if the disk is given up, only
/// deputies stay behind (ADR 0076).
public final class DiskCalls {
  /// As many as callers wait at once, and those that have stayed behind.
  private static final Executor DEPUTIES =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("disk-", 0).daemon().factory());

  /// @param round in which it began
  private record Call(CompletableFuture<?> result, long round) {}

  private final Set<Call> waiting = ConcurrentHashMap.newKeySet();

  private final AtomicLong round = new AtomicLong();
  private volatile boolean delegated;
  private volatile Optional<String> givenUp = Optional.empty();

  /// From now on deputies make the calls.
  void delegate() {
    delegated = true;
  }

  /// Makes a call and waits for it.
  ///
  /// @param work may go on after this has thrown: it must write to nothing that is used again then
  /// @throws ChunkRefusedException NOT_SERVING if the disk is given up, before or meanwhile
  public <T> T call(Supplier<T> work) {
    if (!delegated) {
      return work.get();
    }
    try {
      return begin(work).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /// Has a deputy make a call.
  <T> CompletableFuture<T> begin(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Call call = new Call(result, round.get());
    waiting.add(call);
    var _ = result.whenComplete((value, failure) -> waiting.remove(call));
    givenUp.ifPresent(reason -> refuse(result, reason));
    try {
      return result.isDone() ? result : result.completeAsync(work, DEPUTIES);
    } catch (OutOfMemoryError e) { // or the disk would be blamed for a call that nobody has made
      result.completeExceptionally(
          new ChunkRefusedException(ErrorCode.BUSY, "no thread can be started", e));
      return result;
    }
  }

  /// Begins the next round. Rounds are counted, not seconds: while the whole process stands still,
  /// the disk is not to blame.
  ///
  /// @return for how many the oldest call has waited
  public long nextRound() {
    long now = round.incrementAndGet();
    return now - waiting.stream().mapToLong(Call::round).reduce(now, Math::min);
  }

  /// Lets all callers go, and refuses those who come.
  public void giveUp(String reason) {
    givenUp = Optional.of(reason);
    waiting.forEach(call -> refuse(call.result(), reason));
  }

  /// Why it was given up, if it was.
  public Optional<String> givenUp() {
    return givenUp;
  }

  private static void refuse(CompletableFuture<?> call, String reason) {
    call.completeExceptionally(new ChunkRefusedException(ErrorCode.NOT_SERVING, reason));
  }
}
