package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.backup.BackupFile;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupRetention;
import io.skerry.metadata.backup.RestoredRows;
import io.skerry.metadata.raft.RestoredSnapshot;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Makes the first metadata servers of a cluster out of a backup of another, lost life of it:
/// folders as {@link ClusterInit} makes them, with the state of every group as the snapshot that
/// its log begins with. Overwrites nothing, and takes back what it has made when it fails.
final class ClusterRestore {
  private final SecureRandom random = new SecureRandom();
  private final ServerDirectories dirs;
  private final InstantSource clock;
  private final InitSpec spec;

  ClusterRestore(InstantSource clock, InitSpec spec) {
    this.dirs = new ServerDirectories(random, clock);
    this.clock = clock;
    this.spec = spec;
  }

  /// @throws StartRefusedException if the specification cannot be met, or the backup is damaged or
  ///   of another master key; nothing is left then
  ClusterInit.Made run(Path file) throws StartRefusedException {
    ServerDirectories.refuseExisting(spec, List.of());
    Path scratch = spec.metadata().get(0).directory().resolve("data").resolve("restoring");
    boolean done = false;
    try {
      KeyStore masters = KeyStore.open(spec.masterKey());
      try (BackupFile backup = BackupFile.open(file, masters)) {
        ClusterInit.Made made = restore(backup, new KeyRing(masters), scratch);
        done = true;
        return made;
      }
    } catch (IOException | KeyServiceException e) {
      throw new StartRefusedException(String.valueOf(e.getMessage()), e);
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          "the authority in the backup cannot be used: " + e.getMessage(), e);
    } finally {
      delete(scratch);
      if (!done) {
        for (InitSpec.Server server : spec.metadata()) {
          delete(server.directory().resolve("data"));
          delete(server.directory().resolve("conf"));
        }
      }
    }
  }

  private ClusterInit.Made restore(BackupFile backup, KeyRing keys, Path scratch)
      throws IOException, GeneralSecurityException, StartRefusedException {
    BackupHeader head = backup.head();
    // A clock that is behind must not make the new life look like an older one.
    long incarnation = Math.max(dirs.newIncarnation(), head.incarnation() + (1L << 16));
    ServerDirectories.Cluster cluster =
        new ServerDirectories.Cluster(
            head.cluster(), incarnation, head.dataGroups(), Optional.empty());
    List<MetadataConfig> configs = ServerDirectories.configs(spec, cluster);
    RestoredRoot root = new RestoredRoot(spec, keys, random);
    RestoredRows rule =
        new RestoredRows(
            incarnation, head.id(), clock.millis() + BackupRetention.COMPLETE.toMillis());
    try (RestoredStates states = new RestoredStates(scratch, cluster, root, rule)) {
      states.take(backup);
      CertificateAuthority authority = root.authority();
      List<String> voters =
          configs.get(0).initialPeers().stream().map(voter -> voter.address().toString()).toList();
      for (int i = 0; i < configs.size(); i++) {
        Path data = spec.metadata().get(i).directory().resolve("data");
        for (int group = 0; group <= head.dataGroups(); group++) {
          MetadataStore state = states.of(group);
          RestoredSnapshot.write(data.resolve("group-" + group), voters, state);
        }
      }
      for (int i = 0; i < configs.size(); i++) {
        dirs.writeServer(spec.metadata().get(i), configs.get(i), authority);
      }
      PeerIdentity admin = new PeerIdentity(head.cluster(), Role.ADMIN, spec.admin().name());
      dirs.writeIdentity(spec.admin().directory(), admin, authority, List.of());
    }
    return new ClusterInit.Made(head.cluster(), incarnation);
  }

  private static void delete(Path tree) throws StartRefusedException {
    try {
      Directories.delete(tree);
    } catch (IOException e) {
      throw new StartRefusedException(
          tree + " is left behind and cannot be removed: " + e.getMessage(), e);
    }
  }
}
