package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// Batches log entries for one peer, preserving their order. A peer that is not needed for the
/// quorum receives one combined message per interval, so it wakes up and syncs once for many
/// entries (ADR 0002).
final class EntryQueue {
  static final Duration INTERVAL = Duration.ofMillis(25);

  /// Buffer size that triggers an immediate send.
  static final int MAX_BYTES = 256 << 10;

  private final Sender sender;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanoClock;
  private final LongUnaryOperator committed;
  private final List<Append> buffered = new ArrayList<>();
  private long bufferedBytes;
  private long sentNanos;

  /// An AppendEntries request and the callbacks for its response.
  record Append(AppendEntriesRequest request, List<OnceCallback> callbacks, long timeoutMillis) {}

  /// Sends a message without blocking.
  interface Sender {
    void send(Append append) throws RemotingException;
  }

  /// @param timer runs a task on another thread after a delay
  /// @param committed maps a term to an index that its leader knows to be committed
  EntryQueue(
      Sender sender,
      BiConsumer<Duration, Runnable> timer,
      LongSupplier nanoClock,
      LongUnaryOperator committed) {
    this.committed = committed;
    this.sender = sender;
    this.timer = timer;
    this.nanoClock = nanoClock;
    this.sentNanos = nanoClock.getAsLong() - INTERVAL.toNanos();
  }

  /// Sends a request now or at the end of the interval. Send failures are reported to its
  /// callbacks.
  ///
  /// @param deferrable whether the request may be delayed
  synchronized void add(Append append, boolean deferrable) {
    if (!buffered.isEmpty() && !follows(buffered.getLast().request(), append.request())) {
      flush();
    }
    buffered.add(append);
    bufferedBytes += append.request().getData().size();
    Duration left = INTERVAL.minusNanos(nanoClock.getAsLong() - sentNanos);
    boolean probe = append.request().getEntriesCount() == 0;
    if (!deferrable || probe || bufferedBytes >= MAX_BYTES || !left.isPositive()) {
      flush();
    } else if (buffered.size() == 1) {
      timer.accept(left, () -> flushIfStillBuffered(append));
    }
  }

  @SuppressWarnings("ReferenceEquality") // checks whether this request is still buffered
  private synchronized void flushIfStillBuffered(Append first) {
    if (!buffered.isEmpty() && buffered.getFirst() == first) {
      flush();
    }
  }

  private static boolean follows(AppendEntriesRequest previous, AppendEntriesRequest next) {
    return next.getEntriesCount() > 0
        && next.getTerm() == previous.getTerm()
        && next.getPrevLogIndex() == previous.getPrevLogIndex() + previous.getEntriesCount();
  }

  private void flush() {
    Append merged = merge();
    buffered.clear();
    bufferedBytes = 0;
    sentNanos = nanoClock.getAsLong();
    try {
      sender.send(merged);
    } catch (RemotingException e) {
      merged.callbacks().forEach(callback -> callback.fail(e));
    }
  }

  /// Merges the buffered requests into one. It carries the current commit index, which a read
  /// waiting at the peer would otherwise learn only from the next heartbeat.
  private Append merge() {
    AppendEntriesRequest.Builder request = buffered.getFirst().request().toBuilder();
    List<OnceCallback> callbacks = new ArrayList<>(buffered.getFirst().callbacks());
    for (Append next : buffered.subList(1, buffered.size())) {
      request
          .addAllEntries(next.request().getEntriesList())
          .setData(request.getData().concat(next.request().getData()))
          .setCommittedIndex(next.request().getCommittedIndex());
      callbacks.addAll(next.callbacks());
    }
    request.setCommittedIndex(
        Math.max(request.getCommittedIndex(), committed.applyAsLong(request.getTerm())));
    return new Append(request.build(), callbacks, buffered.getLast().timeoutMillis());
  }
}
