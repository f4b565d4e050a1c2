package io.skerry.sync.internal.engine.pair;

import io.skerry.sync.OfflineException;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.MovePlanner;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;

/// The parts of a pair that every stage of a pass uses.
public record PairContext(
    Endpoint local,
    Endpoint remote,
    SyncState state,
    SyncOptions options,
    CancellableParallel parallel,
    OpenFiles openFiles,
    ContentSampler sampler,
    List<RollbackGuard> guards) {
  /// Concurrent requests that hide the latency of a network.
  public static final int NETWORK_THREADS = 16;

  public PairContext(
      Endpoint local,
      Endpoint remote,
      SyncState state,
      SyncOptions options,
      CancellableParallel parallel) {
    this(
        local,
        remote,
        state,
        options,
        parallel,
        new OpenFiles(local, System::nanoTime),
        new ContentSampler(),
        List.of(
            new RollbackGuard(Side.LOCAL, local, state),
            new RollbackGuard(Side.REMOTE, remote, state)));
  }

  public boolean isRolledBack() throws IOException {
    for (RollbackGuard guard : guards) {
      if (guard.isRolledBack()) {
        return true;
      }
    }
    return false;
  }

  /// Must run between reading or changing an endpoint and recording the result in the base.
  public void advancePositions() throws IOException {
    for (RollbackGuard guard : guards) {
      guard.advance();
    }
    if (!guards.isEmpty()) {
      remote.relocatable().ifPresent(tree -> state.seenBy(tree.sequence()));
    }
  }

  public Endpoint on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Returns how many reads of a side should run at once.
  public int threads(Side side) {
    return on(side).isHashing() ? 2 : NETWORK_THREADS;
  }

  public PairContext withState(SyncState other) {
    return new PairContext(local, remote, other, options, parallel);
  }

  /// Returns a pair that neither checks nor stores positions.
  public PairContext withoutGuards() {
    return new PairContext(local, remote, state, options, parallel, openFiles, sampler, List.of());
  }

  /// Returns a rename to a temporary name. A restore can bring back one that was used before.
  public Move aside(Move move) throws IOException {
    Move aside = MovePlanner.aside(move, options.localName());
    for (int attempt = 1; state.base(aside.to().path()).local().isPresent(); attempt++) {
      aside = MovePlanner.aside(move, options.localName() + attempt);
    }
    return aside;
  }

  public void flush() throws IOException {
    local.flush();
    remote.flush();
  }

  /// Applies one operation and makes it durable.
  public Outcome.Applied apply(Side side, String path, Entry expected, Operation.Action action)
      throws IOException {
    Outcome outcome = on(side).apply(List.of(new Operation(path, expected, action))).get(0);
    if (outcome instanceof Outcome.Failed failed) {
      throw failed.cause();
    }
    flush();
    return (Outcome.Applied) outcome;
  }

  /// Returns the message for a failure that affects only `path`, and throws any other failure.
  public String describe(String path, IOException failure) throws IOException {
    parallel.checkCancelled();
    if (failure instanceof OfflineException
        || failure instanceof RollbackGuard.RolledBackException
        || failure instanceof Database.CorruptException) {
      throw failure;
    }
    if (failure instanceof FileSystemException e && e.getReason() != null) {
      return e.getReason();
    }
    if (failure instanceof AccessDeniedException) {
      return "Permission denied";
    }
    return failure instanceof EntryException entry
        ? entry.describeFor(path)
        : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }
}
