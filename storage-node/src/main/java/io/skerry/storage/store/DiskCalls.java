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

/// Runs operations that may block on one disk. A thread blocked in the kernel cannot be
/// interrupted, so on a node with several disks, operations run on separate I/O threads. If the
/// disk is abandoned, callers are released and only the I/O threads stay blocked (ADR 0076).
/// Thread-safe.
public final class DiskCalls {
  /// Grows to the number of concurrent callers plus the threads stuck on abandoned disks.
  private static final Executor DEPUTIES =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("disk-", 0).daemon().factory());

  /// @param round the monitoring round in which the call started
  private record Call(CompletableFuture<?> result, long round) {}

  private final Set<Call> waiting = ConcurrentHashMap.newKeySet();

  private final AtomicLong round = new AtomicLong();
  private volatile boolean delegated;
  private volatile Optional<String> givenUp = Optional.empty();

  /// Runs all subsequent calls on I/O threads.
  void delegate() {
    delegated = true;
  }

  /// Runs an operation and waits for its result.
  ///
  /// @param work may keep running after this method throws, so it must not write to memory that is
  ///   then reused
  /// @throws ChunkRefusedException `NOT_SERVING` if the disk is abandoned before or during the call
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

  /// Starts an operation on an I/O thread.
  <T> CompletableFuture<T> begin(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Call call = new Call(result, round.get());
    waiting.add(call);
    var _ = result.whenComplete((value, failure) -> waiting.remove(call));
    givenUp.ifPresent(reason -> refuse(result, reason));
    try {
      return result.isDone() ? result : result.completeAsync(work, DEPUTIES);
    } catch (OutOfMemoryError e) { // a call that never started must not look like a hang
      result.completeExceptionally(
          new ChunkRefusedException(ErrorCode.BUSY, "cannot start a disk I/O thread", e));
      return result;
    }
  }

  /// Starts the next monitoring round. Time is measured in rounds so that a pause of the whole
  /// process is not attributed to the disk.
  ///
  /// @return the age of the oldest pending call, in rounds
  public long nextRound() {
    long now = round.incrementAndGet();
    return now - waiting.stream().mapToLong(Call::round).reduce(now, Math::min);
  }

  /// Fails all pending and future calls.
  public void giveUp(String reason) {
    givenUp = Optional.of(reason);
    waiting.forEach(call -> refuse(call.result(), reason));
  }

  /// Returns the reason if the disk has been abandoned.
  public Optional<String> givenUp() {
    return givenUp;
  }

  private static void refuse(CompletableFuture<?> call, String reason) {
    call.completeExceptionally(new ChunkRefusedException(ErrorCode.NOT_SERVING, reason));
  }
}
