package io.skerry.metadata.rpc.admin;

import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupScan;
import io.skerry.metadata.backup.BackupScheduler;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ReadBackupReply;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Produces the pages of a backup for `ReadBackup`.
public record BackupSource(BackupScan scan) implements ServerCursors.Source<ReadBackupReply> {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /// Returns the source of the backups that the server writes, which waits for the data groups as a
  /// client would.
  public static BackupScheduler.Source scheduled(LocalGroups groups, KeyRing keys) {
    return backup -> {
      long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
      ClusterIdentity cluster = groups.root().readApplied(view -> view.clusterIdentity());
      while (true) {
        try {
          return begin(groups, keys, cluster, backup).scan();
        } catch (RpcException e) {
          if (!e.code().retryable()
              || !groups.root().isLeader()
              || System.nanoTime() - deadline > 0) {
            throw e;
          }
          Thread.sleep(RETRY_DELAY);
        }
      }
    };
  }

  /// Starts a backup of the current state of all metadata groups. The backup key is wrapped by the
  /// same master key as the secrets inside the backup.
  static BackupSource begin(
      LocalGroups groups, KeyRing keys, ClusterIdentity cluster, Backup backup) {
    List<BackupScan.Source> sources = openSources(groups, cluster, backup.id());
    boolean success = false;
    try {
      View root = sources.get(sources.size() - 1).rows();
      int lastGroup =
          MetadataGroup.highestNumber(cluster, root.scan(MetadataGroup.all(), Integer.MAX_VALUE));
      if (lastGroup != sources.size() - 1) {
        throw RpcException.retry("metadata group " + lastGroup + " was created concurrently");
      }
      byte[] key = KeyWrap.newKey(RANDOM);
      BackupHeader header =
          new BackupHeader(
              backup.id(),
              cluster.cluster(),
              cluster.incarnation(),
              lastGroup,
              backup.createdAtMillis(),
              keys.activeMasterKey(root.scan(Secret.of(Secret.Kind.MAC), Integer.MAX_VALUE))
                  .wrap(key));
      requireKeys(sources, root);
      success = true;
      return new BackupSource(new BackupScan(header, key, sources));
    } finally {
      if (!success) {
        sources.forEach(source -> source.rows().close());
      }
    }
  }

  /// Verifies that the backup contains every namespace key it needs. The root group's view is the
  /// newest, so it may lack a retired key that still wraps file keys in a data group's view.
  private static void requireKeys(List<BackupScan.Source> sources, View root) {
    for (Namespace namespace : root.scan(Namespace.all(), Integer.MAX_VALUE)) {
      if (RewrapFileKeys.hasMissingVersions(
          root, sources.get(namespace.group() - 1).rows(), namespace)) {
        throw RpcException.retry("the key of /" + namespace.name() + " is being rotated");
      }
    }
  }

  /// Opens a view of every data group, then of the root group. Each data group must already be
  /// retaining deleted chunks for this backup.
  private static List<BackupScan.Source> openSources(
      LocalGroups groups, ClusterIdentity cluster, long backup) {
    List<GroupReplica> ordered = new ArrayList<>(groups.data());
    ordered.add(groups.root());
    List<BackupScan.Source> sources = new ArrayList<>();
    boolean success = false;
    try {
      for (GroupReplica replica : ordered) {
        GroupIdentity identity =
            new GroupIdentity(cluster.cluster(), replica.group(), cluster.incarnation());
        View view = ServerCursors.openView(replica);
        sources.add(new BackupScan.Source(identity, view));
        if (replica.group() != groups.root().group() && !isPinned(view, backup)) {
          throw RpcException.retry(
              "metadata group " + replica.group() + " has not imported the backup yet");
        }
      }
      success = true;
      return sources;
    } finally {
      if (!success) {
        sources.forEach(source -> source.rows().close());
      }
    }
  }

  private static boolean isPinned(View view, long backup) {
    return view.get(BackupPins.singletonKey()).stream()
        .flatMap(row -> row.pins().stream())
        .anyMatch(pin -> pin.backup() == backup && pin.retainsChunks());
  }

  @Override
  public ReadBackupReply next() {
    byte[] part = scan.next();
    return ReadBackupReply.newBuilder()
        .setPart(UnsafeByteOperations.unsafeWrap(part))
        .setLast(scan.isFinished())
        .build();
  }

  @Override
  public boolean isFinished() {
    return scan.isFinished();
  }

  @Override
  public void close() {
    scan.close();
  }
}
