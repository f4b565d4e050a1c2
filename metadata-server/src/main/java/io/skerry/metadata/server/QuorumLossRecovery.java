package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupScan;
import io.skerry.metadata.backup.RecoveredRows;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.RecoveredReplica;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// Builds a backup from the data directories of stopped metadata servers after a permanent loss of
/// quorum (ADR 0026). The source data is not modified.
final class QuorumLossRecovery implements AutoCloseable {
  private final Path scratch;
  private final List<Path> dataDirs;
  private final List<DataLock> locks = new ArrayList<>();
  private final List<RecoveredReplica> opened = new ArrayList<>();
  private final List<View> views = new ArrayList<>();
  private final List<String> report = new ArrayList<>();

  private QuorumLossRecovery(Path scratch, List<Path> dataDirs) {
    this.scratch = scratch;
    this.dataDirs = dataDirs;
  }

  /// @param dataDirs the data directories of the surviving servers
  /// @return a report for the operator of the replica that each group was recovered from
  /// @throws StartRefusedException if no backup was written
  static List<String> run(Path file, Path masterKey, List<Path> dataDirs, InstantSource clock)
      throws StartRefusedException {
    Path dir = Directories.parent(file);
    if (Files.exists(file) || !Files.isDirectory(dir)) {
      throw new StartRefusedException(
          RefusalCode.OUTPUT_REFUSED,
          Subject.localPath(file),
          file + ": specify a new file in an existing directory");
    }
    for (Path data : dataDirs) {
      if (dir.startsWith(data.toAbsolutePath())) {
        throw new StartRefusedException(
            RefusalCode.OUTPUT_REFUSED,
            Subject.localPath(file),
            file + ": specify a file outside " + data);
      }
    }
    try (QuorumLossRecovery recovery =
        new QuorumLossRecovery(Files.createTempDirectory(dir, "salvaging-"), dataDirs)) {
      KeyRing keys = new KeyRing(KeyStore.open(masterKey));
      recovery.lock();
      Files.move(recovery.write(recovery.prepareScan(keys, clock.millis())), file);
      DurableFiles.sync(dir);
      return recovery.report;
    } catch (IOException | KeyServiceException | StoreFailedException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "no backup was written: " + (e instanceof FileSystemException ? e : e.getMessage()),
          e);
    }
  }

  /// An action on the rows of the root group.
  interface RootAction {
    void accept(StateReader root) throws IOException, StartRefusedException;
  }

  /// Runs an action on the root group of a stopped server.
  ///
  /// @param dir the directory in which to create a temporary copy
  static void withRoot(Path data, Path dir, RootAction action)
      throws IOException, StartRefusedException {
    try (QuorumLossRecovery recovery =
        new QuorumLossRecovery(Files.createTempDirectory(dir, "reading-"), List.of(data))) {
      recovery.lock();
      action.accept(recovery.rows(recovery.newest(0)));
    }
  }

  private void lock() throws StartRefusedException {
    for (Path data : dataDirs) {
      if (!DataLock.hasLockFile(data)) {
        throw new StartRefusedException(
            RefusalCode.DIRECTORY_FOREIGN,
            Subject.localPath(data),
            data + " is not an initialized metadata server data directory");
      }
      locks.add(DataLock.acquire(data));
    }
  }

  private BackupScan prepareScan(KeyRing keys, long now) throws IOException, StartRefusedException {
    RecoveredReplica rootReplica = newest(0);
    Overlay root = new Overlay(rows(rootReplica));
    ClusterIdentity cluster = identity(root);
    Replicas.requireFormat(cluster.formatLevel());
    List<Secret> macs = root.scan(Secret.of(Secret.Kind.MAC), Integer.MAX_VALUE);
    if (!keys.canUnwrap(KeyRing.signing(macs).wrapped())) {
      throw new StartRefusedException(
          RefusalCode.MASTER_KEY_WRONG,
          Subject.CLUSTER,
          "the master key does not belong to cluster " + cluster.cluster());
    }
    long id = root.next(Counter.Kind.BACKUP, 0);
    report.add("last known backup: " + (id == 1 ? "none" : Long.toString(id - 1)));
    root.put(new Backup(id, now, now, "quorum-loss-recovery", false));
    BackupPins pins = new BackupPins(List.of(new BackupPins.Pin(id, BackupPins.UNBOUNDED)));

    int last =
        MetadataGroup.highestNumber(cluster, root.scan(MetadataGroup.all(), Integer.MAX_VALUE));
    while (existsOnAnyServer(last + 1)) {
      root.put(MetadataGroup.withDefaults(++last));
    }
    List<BackupScan.Source> sources = new ArrayList<>();
    for (int group = 1; group <= last; group++) {
      RecoveredReplica data =
          group <= cluster.dataGroups() || existsOnAnyServer(group)
              ? newest(group)
              : empty(cluster, group);
      data.apply(List.of(new Change.Put(pins)));
      sources.add(new BackupScan.Source(data.identity(), rows(data)));
    }
    List<View> data = sources.stream().map(BackupScan.Source::rows).toList();
    RecoveredRows.catchUp(root, data);
    RecoveredRows.completeDeletions(root, data, System.currentTimeMillis());
    root.scan(Namespace.all(), Integer.MAX_VALUE)
        .forEach(namespace -> checkNamespace(namespace, root, data.get(namespace.group() - 1)));
    rootReplica.apply(root.changes());
    sources.add(new BackupScan.Source(rootReplica.identity(), rows(rootReplica)));

    byte[] key = KeyWrap.newKey(new SecureRandom());
    byte[] wrapped = keys.activeMasterKey(macs).wrap(key);
    return new BackupScan(
        new BackupHeader(id, cluster.cluster(), cluster.incarnation(), last, now, wrapped),
        key,
        sources);
  }

  private void checkNamespace(Namespace namespace, Overlay root, StateReader data) {
    if (data.get(namespace.key()).isEmpty()) {
      report.add(
          "warning: no metadata found for /" + namespace.name() + "; the namespace will be empty");
    } else if (RecoveredRows.markMissingKeysDestroyed(root, data, namespace)) {
      report.add("warning: a key of /" + namespace.name() + " is missing; files may be unreadable");
    }
  }

  private View rows(RecoveredReplica replica) {
    views.add(replica.rows());
    return views.getLast();
  }

  private boolean existsOnAnyServer(int group) {
    return dataDirs.stream().anyMatch(data -> Files.isDirectory(dir(data, group)));
  }

  private static Path dir(Path data, int group) {
    return data.resolve("group-" + group);
  }

  /// Creates a placeholder for a group so new that no surviving server has it.
  private RecoveredReplica empty(ClusterIdentity cluster, int group) {
    GroupIdentity identity = new GroupIdentity(cluster.cluster(), group, cluster.incarnation());
    opened.add(RecoveredReplica.empty(dir(scratch, group), identity));
    return opened.getLast();
  }

  private RecoveredReplica newest(int group) throws IOException, StartRefusedException {
    List<RecoveredReplica> found = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    for (int i = 0; i < dataDirs.size(); i++) {
      Path source = dir(dataDirs.get(i), group);
      Path copy = scratch.resolve(group + "-" + i);
      // Outside the try block: a space or permission error must not select an older replica.
      Directories.copy(source, copy);
      try {
        found.add(read(source, copy));
        found.getLast().logError().ifPresent(reason -> report.add("warning: " + reason));
      } catch (IOException e) {
        unreadable.add(source + ": " + e.getMessage());
      }
    }
    if (found.isEmpty()) {
      throw new StartRefusedException(
          RefusalCode.METADATA_UNUSABLE,
          Subject.metadataGroup(group),
          "group " + group + " cannot be read: " + String.join("; ", unreadable));
    }
    RecoveredReplica newest = RecoveredReplica.newest(found);
    unreadable.forEach(reason -> report.add("warning: skipped " + reason));
    report.add("group " + group + " from " + newest.describe());
    return newest;
  }

  private RecoveredReplica read(Path source, Path copy) throws IOException, StartRefusedException {
    if (!Files.isDirectory(source)) {
      throw new IOException("directory not found");
    }
    opened.add(RecoveredReplica.read(source, copy));
    GroupIdentity first = opened.getFirst().identity();
    GroupIdentity found = opened.getLast().identity();
    if (!found.cluster().equals(first.cluster()) || found.incarnation() != first.incarnation()) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_FOREIGN,
          Subject.CLUSTER,
          source + " belongs to " + found + ", but the other directories belong to " + first);
    }
    return opened.getLast();
  }

  private Path write(BackupScan scan) throws IOException {
    Path file = Files.createTempFile(scratch, "backup", "");
    try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
      while (!scan.isFinished()) {
        byte[] part = scan.next();
        out.writeInt(part.length);
        out.write(part);
      }
    }
    DurableFiles.sync(file);
    return file;
  }

  @Override
  public void close() throws IOException {
    views.forEach(View::close);
    opened.forEach(RecoveredReplica::close);
    for (DataLock lock : locks) {
      lock.close();
    }
    Directories.delete(scratch);
  }

  private static ClusterIdentity identity(Overlay root) throws StartRefusedException {
    return root.get(ClusterIdentity.singletonKey())
        .orElseThrow(() ->
            new StartRefusedException(
                RefusalCode.OFFLINE_COMMAND_FAILED,
                Subject.CLUSTER,
                "none of these servers has root group data"));
  }
}
