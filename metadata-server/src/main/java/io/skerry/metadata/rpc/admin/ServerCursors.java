package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Server-side cursors over large results that clients fetch page by page. Cursors exist only in
/// memory, so a client must start over after a failover. Idle cursors expire because each pins a
/// database snapshot. Thread-safe.
///
/// @param <P> the page type
final class ServerCursors<P> implements AutoCloseable {
  /// Each open cursor prevents compaction of the rows deleted since it was opened.
  private static final int MAX_READINGS = 8;

  private static final Duration MAX_IDLE = Duration.ofMinutes(2);

  /// Number of finished cursors that retain their last page in case the client retries.
  private static final int MAX_ENDED = 16;

  private static final long VIEW_MILLIS = 4_000;

  private final Map<Long, Open> readings = new ConcurrentHashMap<>();
  private final Deque<Open> retired = new ArrayDeque<>();

  /// Produces the pages of one cursor.
  interface Source<P> extends AutoCloseable {
    P next();

    /// Returns whether the last page has been produced.
    boolean ended();

    @Override
    void close();
  }

  /// A source and its most recent page.
  private final class Open {
    private final Source<P> source;
    private P part;
    private long number;
    private long usedNanos = System.nanoTime();
    private boolean broken;

    Open(Source<P> source) {
      this.source = source;
      this.part = source.next();
    }

    synchronized P part(long wanted) {
      usedNanos = System.nanoTime();
      boolean next = wanted == number + 1 && !source.ended();
      if (broken || (wanted != number && !next)) {
        throw lost();
      }
      if (wanted != number) {
        broken = true; // if next() throws, the source's position is unknown
        part = source.next();
        number = wanted;
        broken = false;
      }
      if (source.ended()) {
        source.close();
      }
      return part;
    }

    synchronized boolean idle() {
      return System.nanoTime() - usedNanos > MAX_IDLE.toNanos();
    }

    synchronized boolean ended() {
      return source.ended();
    }

    synchronized void close() {
      source.close();
    }
  }

  private static RpcException lost() {
    return new RpcException(
        ErrorCode.PLACE_LOST, "the cursor expired or was lost in a failover; start the operation again");
  }

  /// Returns the next page, or the previous page again on a retry.
  ///
  /// @param id cursor ID chosen by the client
  /// @param number page number; 0 opens the cursor
  P part(long id, long number, Supplier<Source<P>> begin) {
    Open known = readings.get(id);
    if (known == null) {
      if (number != 0) {
        throw lost();
      }
      if (readings.values().stream().filter(open -> !open.ended()).count() >= MAX_READINGS) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "too many backups or checks are in progress; retry in a few minutes");
      }
      Open mine = begun(begin.get());
      Open other = readings.putIfAbsent(id, mine);
      if (other == null) {
        watch(id, mine);
        known = mine;
      } else {
        mine.close(); // a concurrent retry opened the cursor first
        known = other;
      }
    }
    P part = known.part(number);
    if (known.ended()) {
      retire(known);
    }
    return part;
  }

  private synchronized void retire(Open open) {
    if (!retired.contains(open)) {
      retired.addLast(open);
    }
    if (retired.size() > MAX_ENDED) {
      readings.values().remove(retired.removeFirst());
    }
  }

  private Open begun(Source<P> source) {
    boolean begun = false;
    try {
      Open open = new Open(source);
      begun = true;
      return open;
    } finally {
      if (!begun) {
        source.close();
      }
    }
  }

  /// Closes the cursor once it has been idle for too long.
  private void watch(long id, Open open) {
    CompletableFuture.delayedExecutor(MAX_IDLE.toSeconds() + 1, TimeUnit.SECONDS)
        .execute(
            () -> {
              if (!open.idle()) {
                watch(id, open);
              } else if (readings.remove(id, open)) {
                open.close();
              }
            });
  }

  @Override
  public void close() {
    readings.values().forEach(Open::close);
    readings.clear();
  }

  /// Blocks until a linearizable view of the group is available. The caller must close it.
  static View view(GroupReplica replica) {
    try {
      return replica.linearizableView().get(VIEW_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new RpcException(
          ErrorCode.RETRY, "metadata group " + replica.group() + " did not respond in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(ErrorCode.RETRY, "this metadata server is stopping");
    } catch (ExecutionException e) {
      throw GroupCalls.failure(e);
    }
  }
}
