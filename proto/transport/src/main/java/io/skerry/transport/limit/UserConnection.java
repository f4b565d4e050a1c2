package io.skerry.transport.limit;

import io.netty.channel.Channel;
import io.skerry.transport.net.Sockets;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/// A connection that is subject to per-user limits, and the memory held on its behalf. Thread-safe.
final class UserConnection implements FairShareLimit.Holder {
  /// Estimated heap cost of tracking one buffer, whatever its size.
  static final int BUFFER_OVERHEAD_BYTES = 256;

  /// Usage is rounded down to a multiple of this, so that small calls rarely take the shared lock.
  private static final long QUANTUM_BYTES = 16 << 10;

  private final Channel channel;
  private final String user;
  private final FairShareLimit memory;
  private final AtomicLong bytes = new AtomicLong();
  private volatile Optional<String> refusal = Optional.empty();
  private volatile boolean evicted;

  UserConnection(Channel channel, String user, FairShareLimit memory) {
    this.channel = channel;
    this.user = user;
    this.memory = memory;
  }

  @Override
  public String user() {
    return user;
  }

  /// @param delta bytes of heap or direct memory; negative to release them
  void charge(long delta) {
    long after = bytes.addAndGet(delta);
    long quanta = after / QUANTUM_BYTES - (after - delta) / QUANTUM_BYTES;
    if (quanta != 0) {
      memory.add(this, quanta * QUANTUM_BYTES);
    }
  }

  /// Charges bytes until the event loop has run the tasks that are queued now.
  void chargeWhileQueued(long count) {
    charge(count);
    onEventLoop(() -> charge(-count));
  }

  void refuseCalls(String reason) {
    refusal = Optional.of(reason);
  }

  /// Returns why no call may start now, if that is so.
  Optional<String> refusal() {
    return refusal.isPresent() || (!evicted && memory.admits(user))
        ? refusal
        : Optional.of(memory.refusal(user));
  }

  boolean isEvicted() {
    return evicted;
  }

  @Override
  public void evict() {
    evicted = true;
    onEventLoop(() -> Sockets.forceClose(channel));
  }

  private void onEventLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      // The server has stopped and closed the connection.
    }
  }
}
