package io.skerry.metadata.server;

import io.skerry.daemon.config.SharedKeys;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.backup.BackupFile;
import io.skerry.metadata.backup.BackupHeader;
import io.skerry.metadata.backup.BackupOverview;
import io.skerry.metadata.backup.StandaloneTarget;
import io.skerry.metadata.backup.StoreRestoredRows;
import io.skerry.metadata.backup.StoredBackups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyStore;
import io.skerry.proto.types.Role;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectStores;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys.BackupKey;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.ObjectMapper;

/// Finds a backup in an external store and restores it. Only reads the store.
final class StoreRestore {
  private final StoreRestoreSpec spec;
  private final StoreDescriptor location;
  private final KeyStore masterKeys;

  /// @param all the cluster's backups in the store, oldest first
  private record Selection(BackupHeader header, List<BackupKey> all, BackupOverview overview) {
    BackupKey key() {
      return new BackupKey(header.incarnation(), header.id());
    }
  }

  private StoreRestore(StoreRestoreSpec spec) throws IOException {
    this.spec = spec;
    try {
      this.location = spec.store();
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    this.masterKeys = KeyStore.open(spec.masterKey());
  }

  /// Returns what the caller needs to plan the new servers, as JSON.
  static String describe(StoreRestoreSpec spec) throws StartRefusedException {
    try {
      Selection backup = new StoreRestore(spec).select();
      return new ObjectMapper()
          .writeValueAsString(
              Map.of(
                  "cluster", backup.header().cluster(),
                  "id", backup.header().id(),
                  "createdMillis", backup.header().createdMillis(),
                  "otherIds",
                      backup.all().stream()
                          .filter(it -> !it.equals(backup.key()))
                          .map(BackupKey::id)
                          .toList(),
                  "servers",
                      backup.overview().peers().stream()
                          .filter(Peer::isActive)
                          .sorted(Comparator.comparing(Peer::tieBreaker))
                          .map(StoreRestore::describe)
                          .toList(),
                  "storageName", backup.overview().reusableName(Role.STORAGE),
                  "workerName", backup.overview().reusableName(Role.WORKER)));
    } catch (IOException | KeyServiceException e) {
      boolean denied =
          e instanceof StoreException store && store.kind() == StoreException.Kind.DENIED;
      throw ClusterRestore.failure(
          denied && spec.url().startsWith("s3:")
              ? new IOException(e.getMessage() + "; --credentials FILE sets the credentials", e)
              : e);
    }
  }

  private static Map<String, String> describe(Peer peer) {
    String site = peer.location().site(); // unknown until the server's first heartbeat
    return Map.of(
        "name", peer.name(),
        "address", peer.address(),
        "site", site.isEmpty() ? SharedKeys.DEFAULT_SITE : site);
  }

  /// Writes the directories of the new metadata servers.
  ///
  /// @return a warning for each namespace whose settings the servers cannot satisfy
  static List<String> run(StoreRestoreSpec spec, InitSpec servers, InstantSource clock)
      throws StartRefusedException {
    try {
      return new StoreRestore(spec).restore(servers, clock);
    } catch (IOException | KeyServiceException e) {
      throw ClusterRestore.failure(e);
    }
  }

  private List<String> restore(InitSpec servers, InstantSource clock)
      throws IOException, StartRefusedException {
    Selection backup = select();
    BackupOverview overview = backup.overview();
    ExternalStore store = relocated(overview.store());
    Set<String> nodes =
        Set.of(overview.reusableName(Role.STORAGE), overview.reusableName(Role.WORKER));
    Optional<StandaloneTarget> standalone =
        Optional.of(new StandaloneTarget(servers.metadata().getFirst().site(), nodes))
            .filter(_ -> spec.standalone());
    // The store's name selects the credentials that the servers will use.
    StoreDescriptor named = RootGroupSnapshot.info(store);
    try (ObjectStore objects =
        ObjectStores.open(named, backup.header().cluster(), spec.credentials())) {
      new ClusterRestore(clock, servers)
          .run(
              keys -> new StoredBackups(objects).open(backup.key(), keys),
              common ->
                  new StoreRestoredRows(common, store, Set.copyOf(backup.all()), standalone)
                      ::transform);
    }
    return overview.namespaces().stream()
        .flatMap(namespace -> standalone.flatMap(it -> it.warning(namespace)).stream())
        .toList();
  }

  /// The store may have been copied, or mounted elsewhere.
  private ExternalStore relocated(ExternalStore row) {
    boolean moved =
        !row.url().equals(location.url()) || !row.endpoint().equals(location.endpoint());
    String region = spec.region().orElse(moved ? "" : row.region());
    return new ExternalStore(
        row.id(),
        row.name(),
        location.url(),
        location.endpoint(),
        region,
        row.site(),
        /* removed= */ false);
  }

  private Selection select() throws IOException {
    List<String> clusters = ObjectStores.clusters(location, spec.credentials());
    if (clusters.isEmpty()) {
      throw failure(
          "no cluster's directory is directly below this URL; specify exactly the URL that was"
              + " given to skerry store add, with its prefix and without the cluster's name");
    }
    if (spec.cluster().filter(it -> !clusters.contains(it)).isPresent()) {
      throw failure(
          "it has no cluster " + spec.cluster().get() + ", only " + String.join(", ", clusters));
    }
    if (spec.cluster().isPresent() || clusters.size() == 1) {
      return select(spec.cluster().orElse(clusters.getFirst()));
    }
    List<Selection> readable = new ArrayList<>();
    for (String cluster : clusters) {
      try {
        readable.add(select(cluster));
      } catch (StoreException e) {
        throw e;
      } catch (IOException e) {
        // It has no such backup, or another master key.
      }
    }
    if (readable.size() != 1) {
      throw failure(
          ("it holds the clusters %s, and %s of them have a backup that this master key"
                  + " decrypts; select one with --cluster NAME")
              .formatted(
                  String.join(", ", clusters), readable.isEmpty() ? "none" : readable.size()));
    }
    return readable.getFirst();
  }

  private Selection select(String cluster) throws IOException {
    try (ObjectStore objects = ObjectStores.open(location, cluster, spec.credentials())) {
      StoredBackups backups = new StoredBackups(objects);
      List<BackupKey> all = backups.list();
      if (all.isEmpty()) {
        throw failure(
            "cluster "
                + cluster
                + " has no complete backup there; only skerry backup create --store and"
                + " skerry backup schedule --store write one");
      }
      String ids = all.stream().map(it -> Long.toString(it.id())).collect(Collectors.joining(", "));
      BackupKey key =
          all.reversed().stream()
              .filter(it -> spec.backup().orElse(it.id()) == it.id())
              .findFirst()
              .orElseThrow(() ->
                  failure("it has no backup " + spec.backup().orElseThrow() + ", only " + ids));
      try (BackupFile backup = backups.open(key, masterKeys)) {
        return new Selection(backup.header(), all, BackupOverview.read(backup));
      } catch (IOException e) {
        if (all.size() == 1 || (e instanceof StoreException store && !store.isDamage())) {
          throw e;
        }
        throw new IOException(e.getMessage() + "; the values for --backup are " + ids, e);
      }
    }
  }

  private IOException failure(String reason) {
    return new IOException(location.describe() + ": " + reason);
  }
}
