package io.skerry.mirror;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.transfer.restore.RestoreListener;
import io.skerry.transfer.restore.SnapshotRestore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/// Undoes an incomplete round at a PROMOTING side. Copies no data, so it needs no free space.
final class RecoveryPointRestore implements RestoreListener {
  private static final int MAX_LISTED = 50;

  private final Map<String, String> failures = new ConcurrentHashMap<>();
  private volatile Optional<String> safetySnapshot = Optional.empty();

  private final FileSystem files;

  /// The directories with an ACL that were created again, which no share follows.
  private final SortedSet<String> recreated = new ConcurrentSkipListSet<>();

  private RecoveryPointRestore(FileSystem files) {
    this.files = files;
  }

  /// Makes the live tree equal to the recovery point, if there is one.
  ///
  /// @param force whether paths that cannot be restored are only reported to `progress`
  /// @return the snapshot that keeps the previous tree; empty if nothing had to change
  static Optional<String> run(LinkSide side, boolean force, Consumer<String> progress)
      throws IOException {
    Optional<MirrorRecoveryPoint> point = side.row().recoveryPoint();
    if (point.isEmpty() || !side.differsFrom(point.get())) {
      return Optional.empty();
    }
    progress.accept("undoing an incomplete round");
    RecoveryPointRestore result = new RecoveryPointRestore(side.client().files());
    SnapshotRestore restore =
        SnapshotRestore.of(
            side.client(), side.row().namespace(), point.get().snapshot(), List.of());
    restore.run(result);
    if (!result.failures.isEmpty()) {
      // At a quota, a file fits only after the files that the round added have been removed.
      result.failures.clear();
      restore.run(result);
    }
    result.describeLostShares().ifPresent(progress);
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
  public void completed(Action action, String path) {
    try {
      if (action == Action.CREATE) {
        FileStatus entry = files.stat(path, LinkPolicy.NO_FOLLOW);
        if (entry.isDirectory() && entry.hasAcl()) {
          recreated.add(path);
        }
      }
    } catch (SkerryException e) {
      recreated.add(path);
    }
  }

  private Optional<String> describeLostShares() {
    List<String> tops =
        recreated.stream()
            .filter(it -> !recreated.contains(it.substring(0, it.lastIndexOf('/'))))
            .toList();
    return tops.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("warning: %d directories were created again, and have lost any shares in them; check"
                    + " skerry getfacl and repeat skerry share add for: %s")
                .formatted(
                    tops.size(), String.join(", ", tops.stream().limit(MAX_LISTED).toList())));
  }

  @Override
  public void conflict(String path) {
    failures.put(path, path + ": changed during the restore");
  }

  @Override
  public void failed(String path, SkerryException cause) {
    failures.put(path, LinkSession.describe(cause));
  }
}
