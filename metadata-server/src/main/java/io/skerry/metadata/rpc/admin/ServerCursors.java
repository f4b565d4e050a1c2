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

/// Long answers that callers fetch part by part at their own pace. They are in memory: whoever was
/// reading begins anew when this server is gone. One that nobody goes on with is let go, since the
/// database keeps everything that it shows.
///
/// @param <P> a part
final class ServerCursors<P> implements AutoCloseable {
  /// Each keeps what has been deleted since from being cleaned up.
  private static final int MAX_READINGS = 8;

  private static final Duration MAX_IDLE = Duration.ofMinutes(2);

  /// Of those that have ended so many keep their last part, for a reader that has missed it.
  private static final int MAX_ENDED = 16;

  private static final long VIEW_MILLIS = 4_000;

  private final Map<Long, Open> readings = new ConcurrentHashMap<>();
  private final Deque<Open> retired = new ArrayDeque<>();

  /// What the parts come from.
  interface Source<P> extends AutoCloseable {
    P next();

    /// Whether the last part was given.
    boolean ended();

    @Override
    void close();
  }

  /// One reading, and the part that it gave last.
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
        broken = true; // unless the source gives all of the part, nobody knows where it stands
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
        ErrorCode.PLACE_LOST, "what was being read has been lost with its server; begin again");
  }

  /// The next part, or the last one again.
  ///
  /// @param id drawn by the reader, who begins with part 0
  P part(long id, long number, Supplier<Source<P>> begin) {
    Open known = readings.get(id);
    if (known == null) {
      if (number != 0) {
        throw lost();
      }
      if (readings.values().stream().filter(open -> !open.ended()).count() >= MAX_READINGS) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "too much is being read at the same time; try again in some minutes");
      }
      Open mine = begun(begin.get());
      Open other = readings.putIfAbsent(id, mine);
      if (other == null) {
        watch(id, mine);
        known = mine;
      } else {
        mine.close(); // the reader has asked twice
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

  /// Ends a reading that nobody goes on with.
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

  /// The rows of a group as of now, for as long as the reading takes. Waits.
  static View view(GroupReplica replica) {
    try {
      return replica.linearizableView().get(VIEW_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new RpcException(
          ErrorCode.RETRY, "group " + replica.group() + " has not answered in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(ErrorCode.RETRY, "this metadata server is stopping");
    } catch (ExecutionException e) {
      throw GroupCalls.failure(e);
    }
  }
}
