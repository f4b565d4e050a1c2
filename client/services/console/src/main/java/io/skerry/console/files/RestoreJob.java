package io.skerry.console.files;

import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.transfer.restore.RestoreListener;
import io.skerry.transfer.restore.SnapshotRestore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One snapshot restore or dry run, with a bounded record of its progress. Thread-safe.
final class RestoreJob extends Job implements RestoreListener {
  private static final int MAX_LISTED = 200;

  /// @param path the live path to restore
  record Request(String snapshot, String path, boolean dryRun) {}

  record Change(Action action, String path) {}

  /// @param changes the first changes of a dry run
  /// @param problems the first of `problemCount` messages
  record Status(
      String id,
      Request request,
      Instant started,
      State state,
      Optional<String> safetySnapshot,
      Map<Action, Long> counts,
      List<Change> changes,
      long problemCount,
      List<String> problems) {}

  private final Instant started = Instant.now();
  private final Map<Action, Long> counts = new EnumMap<>(Action.class);
  private final List<Change> changes = new ArrayList<>();
  private final Request request;
  private final SnapshotRestore restore;
  private Optional<String> safetySnapshot = Optional.empty();

  /// Looks up the path in the snapshot and changes nothing.
  RestoreJob(Skerry skerry, Request request) throws SkerryException {
    List<String> names = ClusterPath.parse(request.path()).names();
    this.request = request;
    this.restore =
        SnapshotRestore.of(
            skerry, names.getFirst(), request.snapshot(), names.subList(1, names.size()));
  }

  boolean changes(String namespace) {
    return !request.dryRun() && ClusterPath.parse(request.path()).namespace().equals(namespace);
  }

  synchronized Status status() {
    return new Status(
        id(),
        request,
        started,
        state(),
        safetySnapshot,
        Map.copyOf(counts),
        List.copyOf(changes),
        problemCount(),
        problems());
  }

  @Override
  void execute() throws IOException {
    if (request.dryRun()) {
      restore.dryRun(this);
    } else {
      restore.run(this);
    }
  }

  @Override
  public synchronized void started(SnapshotStatus safety) {
    safetySnapshot = Optional.of(safety.name());
  }

  @Override
  public synchronized void completed(Action action, String path) {
    counts.merge(action, 1L, Long::sum);
    if (request.dryRun() && action != Action.UNCHANGED && changes.size() < MAX_LISTED) {
      changes.add(new Change(action, path));
    }
  }

  @Override
  public void conflict(String path) {
    addProblem(path + ": kept, because it changed during the restore");
  }

  @Override
  public void failed(String path, SkerryException cause) {
    addProblem(String.valueOf(cause.getMessage()));
  }
}
