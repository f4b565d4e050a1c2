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
/// entries (ADR 0099).
final class EntryQueue {
  static final Duration INTERVAL = Duration.ofMillis(25);

  /// Buffer size that triggers an immediate send.
  static final int MAX_BYTES = 256 << 10;

  private final Line line;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanoClock;
  private final LongUnaryOperator committed;
  private final List<Append> held = new ArrayList<>();
  private long heldBytes;
  private long sentNanos;

  /// An AppendEntries request and the callbacks for its response.
  record Append(AppendEntriesRequest request, List<OnceCallback> responses, long timeoutMillis) {}

  /// Sends a message without blocking.
  interface Line {
    void send(Append append) throws RemotingException;
  }

  /// @param timer runs a task on another thread after a delay
  /// @param committed maps a term to an index that its leader knows to be committed
  EntryQueue(
      Line line,
      BiConsumer<Duration, Runnable> timer,
      LongSupplier nanoClock,
      LongUnaryOperator committed) {
    this.committed = committed;
    this.line = line;
    this.timer = timer;
    this.nanoClock = nanoClock;
    this.sentNanos = nanoClock.getAsLong() - INTERVAL.toNanos();
  }

  /// Sends a request now or at the end of the interval. Send failures are reported to its
  /// callbacks.
  ///
  /// @param deferrable whether the request may be delayed
  synchronized void add(Append append, boolean spare) {
    if (!held.isEmpty() && !follows(held.getLast().request(), append.request())) {
      flush();
    }
    held.add(append);
    heldBytes += append.request().getData().size();
    Duration left = INTERVAL.minusNanos(nanoClock.getAsLong() - sentNanos);
    boolean probe = append.request().getEntriesCount() == 0;
    if (!spare || probe || heldBytes >= MAX_BYTES || !left.isPositive()) {
      flush();
    } else if (held.size() == 1) {
      timer.accept(left, () -> due(append));
    }
  }

  @SuppressWarnings("ReferenceEquality") // checks whether this request is still buffered
  private synchronized void due(Append first) {
    if (!held.isEmpty() && held.getFirst() == first) {
      flush();
    }
  }

  private static boolean follows(AppendEntriesRequest one, AppendEntriesRequest next) {
    return next.getEntriesCount() > 0
        && next.getTerm() == one.getTerm()
        && next.getPrevLogIndex() == one.getPrevLogIndex() + one.getEntriesCount();
  }

  private void flush() {
    Append all = joined();
    held.clear();
    heldBytes = 0;
    sentNanos = nanoClock.getAsLong();
    try {
      line.send(all);
    } catch (RemotingException e) {
      all.responses().forEach(response -> response.fail(e));
    }
  }

  /// Merges the buffered requests into one. It carries the current commit index, which a read
  /// waiting at the peer would otherwise learn only from the next heartbeat.
  private Append joined() {
    AppendEntriesRequest.Builder request = held.getFirst().request().toBuilder();
    List<OnceCallback> responses = new ArrayList<>(held.getFirst().responses());
    for (Append next : held.subList(1, held.size())) {
      request
          .addAllEntries(next.request().getEntriesList())
          .setData(request.getData().concat(next.request().getData()))
          .setCommittedIndex(next.request().getCommittedIndex());
      responses.addAll(next.responses());
    }
    request.setCommittedIndex(
        Math.max(request.getCommittedIndex(), committed.applyAsLong(request.getTerm())));
    return new Append(request.build(), responses, held.getLast().timeoutMillis());
  }
}
