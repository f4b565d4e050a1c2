package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.deletion.PurgeNamespaceRows;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Plans the bounded steps that remove what [InodePurger], [VersionExpiry] and [HistoryReclaimer]
/// leave of a deleted namespace. Its positions only save work, so a new leader starts again. Not
/// thread-safe.
public final class NamespacePurgePlanner {
  private final int namespace;
  private final Map<Table, RowRange<Row>> positions = new EnumMap<>(Table.class);

  public NamespacePurgePlanner(int namespace) {
    this.namespace = namespace;
  }

  /// Returns whether a table's rows outlive the files and history of their namespace. The keys of
  /// such a table must start with the namespace. A new table does not compile until it is listed.
  private static boolean needsSweep(Table table) {
    return switch (table) {
      case FEED_TIMELINE, COMPACTION_CANDIDATE, QUOTA_SCAN, PENDING_REENCRYPTION -> true;
      case RELOCATION, BUCKET_NAME, MENTIONED_ID -> true;
      case MIRROR_PARTNER, HANDOVERS -> true;
      // Removed by a step of their own.
      case MULTIPART_UPLOAD, UPLOAD_PART, DELETE_MARKER -> false;
      case TRASH, STAGED, FEED, COUNTER, REENCRYPTION, NAMESPACE, MIRROR -> false;
      // Removed with the inodes.
      case INODE, DENTRY, EXTENT, LINK_NAME, EXTENDED_ATTRIBUTE, DETACHED, DIRECTORY_QUOTA -> false;
      // Removed with their last reference.
      case ACL, FILE_KEY, CHUNK, INLINE_BYTES, MISSING_REPLICA, GARBAGE, RETAINED_CHUNK -> false;
      // Removed with the rows from which they are derived.
      case PLACED_CHUNK, PLACEMENT_GROUP_TOTAL, ERASURE_INDEX -> false;
      case EXTERNAL_STORE, PACK, TIER_INDEX, TIER_TOTAL, PACKED_CHUNK, PACK_USAGE -> false;
      case PENDING_DELETION, MEMBER_BACKLOG, SHARE_INDEX -> false;
      // Removed with the snapshots and file versions.
      case SNAPSHOT, FILE_VERSION, RESTORE_POINT_INDEX, DELETED_RESTORE_POINT, SUCCESSOR -> false;
      case HISTORY, HISTORY_INDEX, TOMBSTONE, DELETED_DIRECTORY, DELETED_DENTRY -> false;
      // Removed with their session.
      case SESSION, OUTCOME, ALLOCATION, LOCK, LOCK_FENCE, WRITE_DELEGATIONS, USED_INODES -> false;
      case RESERVED_BYTES -> false;
      // Removed or revoked by UnregisterNamespace.
      case RETIRED_KEY, CREDENTIAL, TOKEN, USER, ACCESS_EXCHANGE -> false;
      // Not part of a namespace.
      case LINKED_ACCOUNT, MENTION_SCAN -> false;
      case CLUSTER, MAP_VERSION, METADATA_GROUP, NODE, PEER, PLACEMENT_GROUP, SWEEP -> false;
      case SITE_NAME, WITHDRAWAL, WITHDRAWAL_INDEX, WITHDRAWAL_MARK -> false;
      case INCONSISTENCY, BACKUP, BACKUP_PINS, JOB_PAUSE, SYNC_JOB, ACTIVITY, USER_GROUP -> false;
      case TIMELINE, RECENT_REVOCATIONS, ROLLBACK, PARTNER_TOKEN -> false;
      case SECRET, MASTER_KEY, MAC_ROTATION, ISSUED_CREDENTIAL, REVOKED_CREDENTIAL -> false;
      case DELETED_NAMESPACE,
          DELETED_ACCOUNT,
          IDENTITY_PROVIDER,
          PROVIDER_ACCOUNT,
          REVOCATION_HISTORY,
          IMPORTED_PROVIDER_ACCOUNT ->
          false;
    };
  }

  /// Returns the next step, or empty if none is left or garbage collection must advance first.
  public Optional<Command> next(StateReader state, long nowNanos, int maxRows) {
    if (!Namespaces.isDeleted(state, namespace) || state.get(Namespace.key(namespace)).isEmpty()) {
      return Optional.empty();
    }
    if (!TrashEviction.isTrashEmpty(state, namespace)) {
      return Optional.of(new ExpireTrash(nowNanos, namespace, Long.MAX_VALUE, maxRows));
    }
    if (state.counter(Counter.Kind.FEED, namespace)
        > state.counter(Counter.Kind.FEED_TRIMMED, namespace)) {
      return Optional.of(new TrimFeed(namespace, Long.MAX_VALUE));
    }
    List<RowKey<?>> keys = owners(state, maxRows);
    if (keys.isEmpty() && isCollected(state)) {
      keys = remainder(state, maxRows);
    }
    return keys.isEmpty() ? Optional.empty() : Optional.of(new PurgeNamespaceRows(nowNanos, keys));
  }

  /// Returns rows that keep inodes or deleted directories from being collected.
  private List<RowKey<?>> owners(StateReader state, int maxRows) {
    return Stream.of(Table.STAGED, Table.UPLOAD_PART, Table.MULTIPART_UPLOAD, Table.DELETE_MARKER)
        .map(table -> page(state, table, maxRows))
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private boolean isCollected(StateReader state) {
    return Stream.of(
                Counter.Kind.INODES_LIVE,
                Counter.Kind.FILE_VERSIONS,
                Counter.Kind.DELETED_RESTORE_POINTS)
            .allMatch(kind -> state.counter(kind, namespace) == 0)
        && page(state, Table.DELETED_DIRECTORY, 1).isEmpty();
  }

  /// The namespace's own row is last, because it marks the purge as unfinished.
  private List<RowKey<?>> remainder(StateReader state, int maxRows) {
    for (Table table : Table.values()) {
      List<RowKey<?>> keys = needsSweep(table) ? page(state, table, maxRows) : List.of();
      if (!keys.isEmpty()) {
        return keys;
      }
    }
    if (!sessions(state, namespace).isEmpty()) {
      return List.of();
    }
    List<RowKey<?>> last =
        new ArrayList<>(List.of(Reencryption.key(namespace), Namespace.key(namespace)));
    Stream.of(Counter.Kind.values()).forEach(kind -> last.add(Counter.key(kind, namespace)));
    return last;
  }

  private List<RowKey<?>> page(StateReader state, Table table, int maxRows) {
    RowRange<Row> range = positions.getOrDefault(table, RowRange.inNamespace(table, namespace));
    List<RowKey<?>> keys = state.scan(range, maxRows).stream().<RowKey<?>>map(Row::key).toList();
    if (!keys.isEmpty()) {
      positions.put(table, new RowRange<>(table, range.prefix(), keys.getFirst().bytes()));
    }
    return keys;
  }

  /// Returns the sessions that hold allocations, locks or write delegations in a namespace.
  public static Set<Long> sessions(StateReader state, int namespace) {
    Set<Long> sessions = new TreeSet<>();
    RepairState.rows(state, Allocation.all(), Allocation::key)
        .filter(it -> it.namespace() == namespace)
        .forEach(it -> sessions.add(it.session()));
    RepairState.rows(state, RowRange.<LockFence>all(Table.LOCK_FENCE), LockFence::key)
        .filter(it -> it.namespace() == namespace)
        .forEach(it -> sessions.add(it.session()));
    state.writeDelegations(namespace).forEach(it -> sessions.add(it.session()));
    return sessions;
  }
}
