package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// Log entries for one peer. While no commit waits for the peer it gets one message in each
/// interval, with all that has come meanwhile: so it wakes and syncs once for many entries (ADR
/// 0099). The order is kept.
final class EntryQueue {
  static final Duration INTERVAL = Duration.ofMillis(25);

  /// So many bytes are worth a message.
  static final int MAX_BYTES = 256 << 10;

  private final Line line;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanoClock;
  private final LongUnaryOperator committed;
  private final List<Append> held = new ArrayList<>();
  private long heldBytes;
  private long sentNanos;

  /// A request of Raft, and who waits for its answer.
  record Append(AppendEntriesRequest request, List<OnceCallback> responses, long timeoutMillis) {}

  /// Where messages go. Does not wait.
  interface Line {
    void send(Append append) throws RemotingException;
  }

  /// @param timer runs a task after a time, on another thread
  /// @param committed gives for a term an index that its leader knows to be committed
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

  /// Sends it now, or at the end of the interval. A failure to send is its answer.
  ///
  /// @param spare whether it may wait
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

  @SuppressWarnings("ReferenceEquality") // this very one, which may have left meanwhile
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

  /// The message that Raft would have made, had all these entries come at once. It tells what is
  /// committed by now: a read that waits at the peer would learn that from the next heartbeat only.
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
