package io.skerry.mirror.rounds;

import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkSide;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.transfer.restore.RestoreListener;
import io.skerry.transfer.restore.SnapshotRestore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Undoes an incomplete round at a PROMOTING side. Copies no data, so it needs no free space.
public final class RecoveryPointRestore implements RestoreListener {
  private final Map<String, String> failures = new ConcurrentHashMap<>();
  private volatile Optional<String> safetySnapshot = Optional.empty();

  private RecoveryPointRestore() {}

  /// Makes the live tree equal to the recovery point, if there is one.
  ///
  /// @param force whether paths that cannot be restored are only reported to `progress`
  /// @return the snapshot that keeps the previous tree; empty if nothing had to change
  public static Optional<String> run(LinkSide side, boolean force, Consumer<String> progress)
      throws IOException {
    Optional<MirrorRecoveryPoint> point = side.row().recoveryPoint();
    if (point.isEmpty() || !side.differsFrom(point.get())) {
      return Optional.empty();
    }
    progress.accept("undoing an incomplete round");
    RecoveryPointRestore result = new RecoveryPointRestore();
    SnapshotRestore restore =
        SnapshotRestore.of(side.client(), side.row().namespace(), point.get().snapshot(), List.of())
            .with(SnapshotRestore.Access.SHARING);
    restore.run(result);
    if (!result.failures.isEmpty()) {
      // At a quota, a file fits only after the files that the round added have been removed.
      result.failures.clear();
      restore.run(result);
    }
    if (!result.failures.isEmpty()) {
      String message =
          "%d paths cannot return to the recovery point, such as %s"
              .formatted(result.failures.size(), result.failures.values().iterator().next());
      if (!force) {
        throw new IOException(
            message + "; correct that and repeat the command, or accept it with --force");
      }
      progress.accept(message);
    }
    return result.safetySnapshot;
  }

  @Override
  public void started(SnapshotStatus safety) {
    if (safetySnapshot.isEmpty()) {
      safetySnapshot = Optional.of(safety.name());
    }
  }

  @Override
  public void completed(Action action, String path) {}

  @Override
  public void conflict(String path) {
    failures.put(path, path + ": changed during the restore");
  }

  @Override
  public void failed(String path, SkerryException cause) {
    failures.put(path, LinkFailures.describe(cause));
  }
}
