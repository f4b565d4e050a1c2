package io.skerry.sync.internal.engine.pair;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Detects that an endpoint has lost changes that the base records, which would otherwise look like
/// deletions and edits. The stored position is never older than the base. Thread-safe.
public final class RollbackGuard {
  private static final String GROUP = "positions";

  private final Side side;
  private final Endpoint endpoint;
  private final SyncState state;
  private final AtomicLong requested = new AtomicLong();

  /// The last request that the stored position covers. Guarded by this.
  private long covered;

  /// The [Endpoint#serverRun] of the current pass. Guarded by this.
  private long serverRun;

  /// Ends a pass whose base has become invalid.
  public static class RolledBackException extends IOException {
    public RolledBackException() {
      super("one side was replaced or restored during the pass; run the sync again");
    }
  }

  /// Ends a pass during which the server has changed. A rollback may have undone what the pass has
  /// seen or written since it last stored a position, and no position would show that.
  public static final class ServerChangedException extends RolledBackException {}

  public RollbackGuard(Side side, Endpoint endpoint, SyncState state) {
    this.side = side;
    this.endpoint = endpoint;
    this.state = state;
  }

  /// Returns the stored position of a side; empty if it has none.
  public static String position(SyncState state, Side side) throws IOException {
    return state.properties(GROUP).getOrDefault(side.name(), "");
  }

  /// Replaces the position of a side whose history has restarted.
  public static void restart(SyncState state, Side side, String position) throws IOException {
    state.setProperty(GROUP, side.name(), position);
  }

  public synchronized void startPass() {
    serverRun = endpoint.serverRun();
  }

  public boolean isRolledBack() throws IOException {
    String stored = stored();
    return !stored.isEmpty() && endpoint.position(stored).isEmpty();
  }

  /// Stores a position that includes everything read or written before this call. Concurrent calls
  /// share a request.
  void advance() throws IOException {
    long request = requested.incrementAndGet();
    synchronized (this) {
      if (covered < request) {
        long latest = requested.get();
        String stored = stored();
        String current = endpoint.position(stored).orElseThrow(RolledBackException::new);
        if (serverRun != 0 && serverRun != endpoint.serverRun()) {
          throw new ServerChangedException();
        }
        serverRun = endpoint.serverRun();
        if (!current.equals(stored)) {
          state.setProperty(GROUP, side.name(), current);
        }
        covered = latest;
      }
    }
  }

  private String stored() throws IOException {
    return position(state, side);
  }
}
