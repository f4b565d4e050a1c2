package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A device with a simulated disk that runs the real engine against a simulated cluster.
final class SimulatedClient implements SyncListener, AutoCloseable {
  /// Ends a pass as the death of the process does.
  static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  final MemoryTree disk;
  final MemoryEndpoint local;
  final MemoryEndpoint remote;
  final List<String> notices = new ArrayList<>();
  SyncOptions options;
  SyncState state = SyncState.inMemory();
  SyncPair pair;

  SimulatedClient(String name, MemoryTree disk, MemoryTree cluster) throws IOException {
    this.disk = disk;
    local = new MemoryEndpoint(disk);
    remote = new MemoryEndpoint(cluster);
    options = SyncOptions.defaults(name).withConcurrent(false);
    pair = newPair();
  }

  @Override
  public void notice(String message) {
    notices.add(message);
  }

  /// Returns whether a notice has named a path or one of its ancestors.
  boolean wasWarned(String path) {
    return notices.stream()
        .anyMatch(notice ->
            notice.contains(": ")
                && TreePath.isWithin(path, notice.substring(0, notice.indexOf(": "))));
  }

  /// Discards everything that the engine holds in memory.
  void restart(SyncOptions newOptions) {
    options = newOptions;
    pair = newPair();
  }

  /// Tiny rounds make every scenario defer directories.
  private SyncPair newPair() {
    SyncPair created = new SyncPair(local, remote, state, options, this);
    created.setNewEntriesPerRound(2);
    return created;
  }

  void replaceState(SyncState newState) throws IOException {
    state.close();
    state = newState;
    restart(options);
  }

  /// Runs a pass that may leave problems.
  SyncReport trySync() throws IOException {
    return pair.sync(Scan.RETRY);
  }

  /// Runs a pass that must leave no problems.
  SyncReport sync() throws IOException {
    SyncReport report = trySync();
    assertEquals(List.of(), report.problems());
    return report;
  }

  @Override
  public void close() throws IOException {
    state.close();
  }
}
