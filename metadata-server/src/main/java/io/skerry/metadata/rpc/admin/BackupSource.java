package io.skerry.metadata.rpc.admin;

import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupScan;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.proto.rpc.ReadBackupReply;
import io.skerry.proto.types.ErrorCode;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/// Produces the pages of a backup for `ReadBackup`.
record BackupSource(BackupScan reading) implements ServerCursors.Source<ReadBackupReply> {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Starts a backup of the current state of all metadata groups. The backup key is wrapped by the
  /// same master key as the secrets inside the backup.
  static BackupSource begin(
      LocalGroups groups, KeyRing keys, ClusterIdentity cluster, Backup backup) {
    List<BackupScan.Source> sources = sources(groups, cluster, backup.id());
    boolean complete = false;
    try {
      View root = sources.get(sources.size() - 1).rows();
      int last = MetadataGroup.last(cluster, root.scan(MetadataGroup.all(), Integer.MAX_VALUE));
      if (last != sources.size() - 1) {
        throw new RpcException(ErrorCode.RETRY, "metadata group " + last + " was created concurrently");
      }
      byte[] key = KeyWrap.newKey(RANDOM);
      BackupHeader head =
          new BackupHeader(
              backup.id(),
              cluster.cluster(),
              cluster.incarnation(),
              last,
              backup.atMillis(),
              keys.master(root.scan(Secret.of(Secret.Kind.MAC), Integer.MAX_VALUE)).wrap(key));
      requireKeys(sources, root);
      complete = true;
      return new BackupSource(new BackupScan(head, key, sources));
    } finally {
      if (!complete) {
        sources.forEach(source -> source.rows().close());
      }
    }
  }

  /// Verifies that the backup contains every namespace key it needs. The root group's view is the
  /// newest, so it may lack a retired key that still wraps file keys in a data group's view.
  private static void requireKeys(List<BackupScan.Source> sources, View root) {
    for (Namespace namespace : root.scan(Namespace.all(), Integer.MAX_VALUE)) {
      if (RewrapFileKeys.lacksKey(root, sources.get(namespace.group() - 1).rows(), namespace)) {
        throw new RpcException(
            ErrorCode.RETRY, "the key of /" + namespace.name() + " is being rotated");
      }
    }
  }

  /// Opens a view of every data group, then of the root group. Each data group must already be
  /// retaining deleted chunks for this backup.
  private static List<BackupScan.Source> sources(
      LocalGroups groups, ClusterIdentity cluster, long backup) {
    List<GroupReplica> ordered = new ArrayList<>(groups.data());
    ordered.add(groups.root());
    List<BackupScan.Source> sources = new ArrayList<>();
    boolean complete = false;
    try {
      for (GroupReplica replica : ordered) {
        GroupIdentity identity =
            new GroupIdentity(cluster.cluster(), replica.group(), cluster.incarnation());
        View view = ServerCursors.view(replica);
        sources.add(new BackupScan.Source(identity, view));
        if (replica.group() != groups.root().group() && !holds(view, backup)) {
          throw new RpcException(
              ErrorCode.RETRY, "metadata group " + replica.group() + " has not imported the backup yet");
        }
      }
      complete = true;
      return sources;
    } finally {
      if (!complete) {
        sources.forEach(source -> source.rows().close());
      }
    }
  }

  private static boolean holds(View view, long backup) {
    return view.get(BackupPins.only()).stream()
        .flatMap(row -> row.holds().stream())
        .anyMatch(hold -> hold.backup() == backup);
  }

  @Override
  public ReadBackupReply next() {
    byte[] part = reading.next();
    return ReadBackupReply.newBuilder()
        .setPart(UnsafeByteOperations.unsafeWrap(part))
        .setLast(reading.ended())
        .build();
  }

  @Override
  public boolean ended() {
    return reading.ended();
  }

  @Override
  public void close() {
    reading.close();
  }
}
