package io.skerry.client;

import static io.skerry.proto.settings.NamespaceSetting.HISTORY_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.HISTORY_ROWS;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_INODES;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_DAILY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_HOURLY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_WEEKLY;
import static io.skerry.proto.settings.NamespaceSetting.TRASH;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS_MAX_AGE;

import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.SnapshotSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A kind of history that the servers delete permanently after a change of namespace settings.
public enum HistoryLoss {
  /// A shorter retention or a lower quota can purge entries from the trash.
  TRASH_ENTRIES,
  /// A schedule keeps fewer snapshots than it has taken.
  SCHEDULED_SNAPSHOTS,
  /// A lower count, age or history limit can delete file versions.
  FILE_VERSIONS;

  /// Predicts what a change would delete, so that the user can be asked first. Changes nothing.
  ///
  /// @param namespace an element of [io.skerry.client.admin.ClusterAdmin#namespaces]
  /// @return the kinds of history at risk, in the order of their declaration
  public static List<HistoryLoss> predict(
      FileSystem files, NamespaceStatus namespace, NamespaceSettings changes) throws IOException {
    List<HistoryLoss> losses = new ArrayList<>();
    if (mayPurgeTrash(files, namespace, changes)) {
      losses.add(TRASH_ENTRIES);
    }
    if (deletesSnapshots(files, namespace, changes)) {
      losses.add(SCHEDULED_SNAPSHOTS);
    }
    if (mayDeleteVersions(namespace, changes)) {
      losses.add(FILE_VERSIONS);
    }
    return List.copyOf(losses);
  }

  private static boolean deletesSnapshots(
      FileSystem files, NamespaceStatus namespace, NamespaceSettings changes) throws IOException {
    Map<SnapshotSource, Integer> lowered = new HashMap<>();
    Map.of(
            SnapshotSource.HOURLY,
            SNAPSHOTS_HOURLY,
            SnapshotSource.DAILY,
            SNAPSHOTS_DAILY,
            SnapshotSource.WEEKLY,
            SNAPSHOTS_WEEKLY)
        .forEach((schedule, setting) -> {
          if (lowers(namespace, changes, setting)) {
            lowered.put(schedule, changes.get(setting));
          }
        });
    if (lowered.isEmpty()) {
      return false;
    }
    List<SnapshotSource> schedules =
        files.snapshots().list(namespace.name()).stream()
            .flatMap(it -> it.schedule().stream())
            .toList();
    return lowered.entrySet().stream()
        .anyMatch(it -> Collections.frequency(schedules, it.getKey()) > it.getValue());
  }

  private static boolean mayDeleteVersions(NamespaceStatus namespace, NamespaceSettings changes) {
    boolean limitsAge =
        !changes.find(VERSIONS_MAX_AGE).orElse(Duration.ZERO).isZero()
            && (namespace.get(VERSIONS_MAX_AGE).isZero()
                || lowers(namespace, changes, VERSIONS_MAX_AGE));
    HistoryPolicy limits =
        new HistoryPolicy(0, 0, 0, changes.get(HISTORY_BYTES), changes.get(HISTORY_ROWS));
    return namespace.get(VERSIONS) > 0
        && namespace.historyRows() > 0
        && (lowers(namespace, changes, VERSIONS)
            || limitsAge
            || limits.isExceededBy(namespace.historyBytes(), namespace.historyRows()));
  }

  private static boolean mayPurgeTrash(
      FileSystem files, NamespaceStatus namespace, NamespaceSettings changes) throws IOException {
    if (namespace.get(TRASH).isZero()) {
      return false;
    }
    boolean purges = lowers(namespace, changes, TRASH);
    if (changes.contains(QUOTA_BYTES) || changes.contains(QUOTA_INODES)) {
      SpaceStatus space = files.space(namespace.name());
      purges |= startsEviction(changes.get(QUOTA_BYTES), space.quotaBytes(), space.contentBytes());
      purges |= startsEviction(changes.get(QUOTA_INODES), space.quotaInodes(), space.inodes());
    }
    return purges && files.trash().list("/" + namespace.name()).iterator().hasNext();
  }

  /// The servers evict from the trash once less than a sixteenth of a quota is left.
  private static boolean startsEviction(long limit, long previousLimit, long used) {
    boolean lowered = limit != 0 && (previousLimit == 0 || limit < previousLimit);
    return lowered && used > limit - limit / 16;
  }

  private static <T extends Comparable<T>> boolean lowers(
      NamespaceStatus namespace, NamespaceSettings changes, NamespaceSetting<T> setting) {
    return changes.find(setting).filter(it -> it.compareTo(namespace.get(setting)) < 0).isPresent();
  }
}
