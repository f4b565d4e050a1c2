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
/// disk is abandoned, callers are released and only the I/O threads stay blocked (ADR 0021).
/// Thread-safe.
public final class DiskCalls {
  /// Grows to the number of concurrent callers plus the threads stuck on abandoned disks.
  private static final Executor IO_THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("disk-", 0).daemon().factory());

  /// @param round the monitoring round in which the call started
  private record Call(CompletableFuture<?> result, long round) {}

  private final Set<Call> pending = ConcurrentHashMap.newKeySet();

  private final AtomicLong round = new AtomicLong();
  private volatile boolean offloaded;
  private volatile Optional<String> abandonReason = Optional.empty();

  /// Runs all subsequent calls on I/O threads.
  void enableOffloading() {
    offloaded = true;
  }

  /// Runs an operation and waits for its result.
  ///
  /// @param work may keep running after this method throws, so it must not write to memory that is
  ///   then reused
  /// @throws ChunkRefusedException `NOT_SERVING` if the disk is abandoned before or during the call
  public <T> T call(Supplier<T> work) {
    if (!offloaded) {
      return work.get();
    }
    try {
      return submit(work).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /// Starts an operation on an I/O thread.
  <T> CompletableFuture<T> submit(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Call call = new Call(result, round.get());
    pending.add(call);
    var _ = result.whenComplete((value, failure) -> pending.remove(call));
    abandonReason.ifPresent(reason -> fail(result, reason));
    try {
      return result.isDone() ? result : result.completeAsync(work, IO_THREADS);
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
    return now - pending.stream().mapToLong(Call::round).reduce(now, Math::min);
  }

  /// Fails all pending and future calls.
  public void abandon(String reason) {
    abandonReason = Optional.of(reason);
    pending.forEach(call -> fail(call.result(), reason));
  }

  /// Returns the reason if the disk has been abandoned.
  public Optional<String> abandonReason() {
    return abandonReason;
  }

  private static void fail(CompletableFuture<?> call, String reason) {
    call.completeExceptionally(new ChunkRefusedException(ErrorCode.NOT_SERVING, reason));
  }
}
