package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.backup.BackupFile;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupRetention;
import io.skerry.metadata.backup.RestoredRows;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.raft.RestoredSnapshot;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Creates the initial metadata servers of a new cluster incarnation from a backup. Writes the same
/// directories as {@link ClusterInit}, plus each group's restored state as its initial Raft
/// snapshot. Never overwrites existing files, and cleans up on failure.
final class ClusterRestore {
  private final SecureRandom random = new SecureRandom();
  private final ServerDirectories dirs;
  private final InstantSource clock;
  private final InitSpec spec;

  /// Opens the backup to restore.
  interface Source {
    BackupFile open(KeyStore masterKeys) throws IOException;
  }

  /// Builds the transformation of the backup's rows from the one that every restore needs.
  interface Transformation {
    Function<Row, Optional<Row>> extending(RestoredRows common);
  }

  ClusterRestore(InstantSource clock, InitSpec spec) {
    this.dirs = new ServerDirectories(random, clock);
    this.clock = clock;
    this.spec = spec;
  }

  /// Restores a file that contains only metadata.
  ClusterInit.Result run(Path file) throws StartRefusedException {
    return run(masterKeys -> BackupFile.open(file, masterKeys), common -> common::transform);
  }

  /// @throws StartRefusedException if the specification is invalid, or the backup is corrupt or
  ///   needs another master key; partial output is removed
  ClusterInit.Result run(Source source, Transformation rows) throws StartRefusedException {
    Path scratch = spec.metadata().get(0).directory().resolve("data").resolve("restoring");
    if (Files.exists(scratch)
        && spec.metadata().stream().noneMatch(it -> Files.exists(it.directory().resolve("conf")))) {
      deleteOutput(); // of an interrupted restore
    }
    ServerDirectories.refuseExisting(spec);
    boolean done = false;
    try {
      KeyStore masterKeys = KeyStore.open(spec.masterKey());
      try (BackupFile backup = source.open(masterKeys)) {
        ClusterInit.Result result = restore(backup, new KeyRing(masterKeys), rows, scratch);
        done = true;
        return result;
      }
    } catch (IOException | KeyServiceException e) {
      throw failure(e);
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.CLUSTER,
          "cannot load the CA from the backup: " + e.getMessage(),
          e);
    } finally {
      delete(scratch);
      if (!done) {
        deleteOutput();
      }
    }
  }

  static StartRefusedException failure(Exception cause) {
    return new StartRefusedException(
        RefusalCode.OFFLINE_COMMAND_FAILED,
        Subject.CLUSTER,
        String.valueOf(cause.getMessage()),
        cause);
  }

  private void deleteOutput() throws StartRefusedException {
    for (InitSpec.Server server : spec.metadata()) {
      delete(server.directory().resolve("data"));
      delete(server.directory().resolve("conf"));
    }
  }

  private ClusterInit.Result restore(
      BackupFile backup, KeyRing keys, Transformation rows, Path scratch)
      throws IOException, GeneralSecurityException, StartRefusedException {
    BackupHeader header = backup.header();
    // The new incarnation must exceed the old one even if the clock is behind.
    long incarnation = Math.max(dirs.newIncarnation(), header.incarnation() + (1L << 16));
    ServerDirectories.Cluster cluster =
        new ServerDirectories.Cluster(
            header.cluster(), incarnation, header.dataGroups(), Optional.empty());
    List<MetadataConfig> configs = ServerDirectories.configs(spec, cluster);
    RestoredRoot root = new RestoredRoot(spec, keys, random);
    RestoredRows common =
        new RestoredRows(
            incarnation, header.id(), clock.millis() + BackupRetention.COMPLETE.toMillis());
    try (RestoredStates states =
        new RestoredStates(scratch, cluster, root, rows.extending(common))) {
      states.load(backup);
      CertificateAuthority ca = root.ca();
      List<String> voters =
          configs.get(0).initialPeers().stream().map(voter -> voter.address().toString()).toList();
      for (int i = 0; i < configs.size(); i++) {
        Path data = spec.metadata().get(i).directory().resolve("data");
        for (int group = 0; group <= header.dataGroups(); group++) {
          MetadataStore state = states.store(group);
          RestoredSnapshot.write(data.resolve("group-" + group), voters, state);
        }
      }
      for (int i = 0; i < configs.size(); i++) {
        dirs.writeServer(spec.metadata().get(i), configs.get(i), ca);
      }
      PeerIdentity admin = new PeerIdentity(header.cluster(), Role.ADMIN, spec.admin().name());
      dirs.writeIdentity(spec.admin().directory(), admin, ca, List.of());
    }
    return new ClusterInit.Result(header.cluster(), incarnation);
  }

  private static void delete(Path tree) throws StartRefusedException {
    try {
      Directories.delete(tree);
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.OFFLINE_COMMAND_FAILED,
          Subject.localPath(tree),
          tree + " could not be cleaned up: " + e.getMessage(),
          e);
    }
  }
}
