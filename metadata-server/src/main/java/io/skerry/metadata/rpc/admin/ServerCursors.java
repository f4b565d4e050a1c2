package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Server-side cursors over large results that clients fetch page by page. Cursors exist only in
/// memory, so a client must start over after a failover. Idle cursors expire because each pins a
/// database snapshot. Thread-safe.
///
/// @param <P> the page type
final class ServerCursors<P> implements AutoCloseable {
  /// Each open cursor prevents compaction of the rows deleted since it was opened.
  private static final int MAX_OPEN_CURSORS = 8;

  private static final Duration MAX_IDLE = Duration.ofMinutes(2);

  /// Number of finished cursors that retain their last page in case the client retries.
  private static final int MAX_FINISHED_CURSORS = 16;

  private static final long VIEW_TIMEOUT_MILLIS = 4_000;

  private final Map<Long, Cursor> cursors = new ConcurrentHashMap<>();
  private final Deque<Cursor> retired = new ArrayDeque<>();

  /// Produces the pages of one cursor.
  interface Source<P> extends AutoCloseable {
    P next();

    /// Returns whether the last page has been produced.
    boolean isFinished();

    @Override
    void close();
  }

  /// A source and its most recent page.
  private final class Cursor {
    private final Source<P> source;
    private P page;
    private long number;
    private long lastUsedNanos = System.nanoTime();
    private boolean broken;

    Cursor(Source<P> source) {
      this.source = source;
      this.page = source.next();
    }

    synchronized P page(long requested) {
      lastUsedNanos = System.nanoTime();
      boolean next = requested == number + 1 && !source.isFinished();
      if (broken || (requested != number && !next)) {
        throw cursorExpired();
      }
      if (requested != number) {
        broken = true; // if next() throws, the source's position is unknown
        page = source.next();
        number = requested;
        broken = false;
      }
      if (source.isFinished()) {
        source.close();
      }
      return page;
    }

    synchronized boolean isIdle() {
      return System.nanoTime() - lastUsedNanos > MAX_IDLE.toNanos();
    }

    synchronized boolean isFinished() {
      return source.isFinished();
    }

    synchronized void close() {
      source.close();
    }
  }

  private static RpcException cursorExpired() {
    return new RpcException(
        ErrorCode.CURSOR_EXPIRED,
        "the cursor expired or was lost in a failover; start the operation again");
  }

  /// Returns the next page, or the previous page again on a retry.
  ///
  /// @param id cursor ID chosen by the client
  /// @param number page number; 0 opens the cursor
  P page(long id, long number, Supplier<Source<P>> openSource) {
    Cursor cursor = cursors.get(id);
    if (cursor == null) {
      if (number != 0) {
        throw cursorExpired();
      }
      if (cursors.values().stream().filter(open -> !open.isFinished()).count()
          >= MAX_OPEN_CURSORS) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "too many backups or checks are in progress; retry in a few minutes");
      }
      Cursor created = openCursor(openSource.get());
      Cursor existing = cursors.putIfAbsent(id, created);
      if (existing == null) {
        scheduleExpiry(id, created);
        cursor = created;
      } else {
        created.close(); // a concurrent retry opened the cursor first
        cursor = existing;
      }
    }
    P page = cursor.page(number);
    if (cursor.isFinished()) {
      retire(cursor);
    }
    return page;
  }

  private synchronized void retire(Cursor open) {
    if (!retired.contains(open)) {
      retired.addLast(open);
    }
    if (retired.size() > MAX_FINISHED_CURSORS) {
      cursors.values().remove(retired.removeFirst());
    }
  }

  private Cursor openCursor(Source<P> source) {
    boolean success = false;
    try {
      Cursor open = new Cursor(source);
      success = true;
      return open;
    } finally {
      if (!success) {
        source.close();
      }
    }
  }

  /// Closes the cursor once it has been idle for too long.
  private void scheduleExpiry(long id, Cursor open) {
    CompletableFuture.delayedExecutor(MAX_IDLE.toSeconds() + 1, TimeUnit.SECONDS)
        .execute(() -> {
          if (!open.isIdle()) {
            scheduleExpiry(id, open);
          } else if (cursors.remove(id, open)) {
            open.close();
          }
        });
  }

  @Override
  public void close() {
    cursors.values().forEach(Cursor::close);
    cursors.clear();
  }

  /// Blocks until a linearizable view of the group is available. The caller must close it.
  static View openView(GroupReplica replica) {
    CompletableFuture<View> pending = replica.linearizableView();
    try {
      return GroupCalls.await(pending, replica, VIEW_TIMEOUT_MILLIS);
    } catch (RuntimeException e) {
      var _ = pending.thenAccept(View::close); // a late view would keep the database open
      throw e;
    }
  }
}
