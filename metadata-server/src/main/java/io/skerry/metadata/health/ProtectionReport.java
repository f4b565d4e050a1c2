package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Units;
import io.skerry.store.StoreUrl;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Determines what would be lost with the cluster, and which command prevents that.
///
/// @param ownDiskStores the IDs of the stores that would be lost with a server
/// @param backupInterval the time between scheduled backups; zero without a schedule
record ProtectionReport(
    RootGroupSnapshot snapshot,
    List<NamespaceData> namespaces,
    Set<Integer> ownDiskStores,
    Duration backupInterval,
    Instant now) {
  /// A daily backup may take half a day before it counts as old.
  private static final Duration MAX_AGE = Duration.ofHours(36);

  DataProtection protection() {
    Optional<Backup> last = lastBackup();
    ToLongFunction<NamespaceData> unprotected =
        data ->
            last.map(backup -> data.bytes(tier -> tier.canBeCopiedTo(backup.store())))
                .orElse(data.fileBytes());
    List<NamespaceData> exposed =
        namespaces.stream()
            .filter(it -> !it.mirrored() && unprotected.applyAsLong(it) > 0)
            .toList();
    long bytes = exposed.stream().mapToLong(unprotected).sum();
    String amount =
        ", including %s of files in %s"
            .formatted(Units.formatRoundedSize(bytes), NamespaceData.names(exposed));
    return new DataProtection(
        last.map(it ->
            new DataProtection.CompleteBackup(
                it.id(), store(it).name(), Instant.ofEpochMilli(it.createdAtMillis()), age(it))),
        isSingleMachine(),
        bytes,
        (last.isPresent() ? "all changes since that backup" : "everything")
            + (bytes > 0 ? amount : "")
            + qualifications(last),
        operatorAction());
  }

  private String qualifications(Optional<Backup> last) {
    List<NamespaceData> mirrored = namespaces.stream().filter(NamespaceData::mirrored).toList();
    return (mirrored.isEmpty()
            ? ""
            : ", but not what was mirrored of " + NamespaceData.names(mirrored))
        + (last.filter(it -> StoreUrl.parse(store(it).url()) instanceof StoreUrl.Directory)
                .isPresent()
            ? "; everything if the store's directory is lost too"
            : "");
  }

  Optional<HealthNotice> warning() {
    Subject subject = Subject.of(Subject.Kind.BACKUPS);
    Optional<Backup> last = lastBackup();
    if (last.isEmpty()) {
      return Optional.of(new HealthNotice(NoticeCode.NO_COMPLETE_BACKUP, subject, whyNoBackup()));
    }
    return last.filter(this::isOld)
        .map(it ->
            new HealthNotice(
                NoticeCode.COMPLETE_BACKUP_OLD,
                subject,
                "the last complete backup is " + Units.formatRoundedDuration(age(it)) + " old"));
  }

  private String whyNoBackup() {
    Optional<ExternalStore> onOwnDisk =
        snapshot.backups().stream()
            .filter(it -> ownDiskStores.contains(it.store()))
            .flatMap(it -> snapshot.store(it.store()).stream())
            .findFirst();
    if (storeBackups().findAny().isPresent()) {
      return "the first backup with file data has not finished";
    } else if (onOwnDisk.isPresent()) {
      return "the backups in store %s are on a server's own disk, and would be lost with it"
          .formatted(onOwnDisk.get().name());
    } else if (snapshot.backups().stream().anyMatch(it -> it.phase() == Backup.Phase.DAMAGED)) {
      return "every backup with file data is damaged; see skerry backup list";
    } else if (snapshot.backups().stream().anyMatch(Backup::complete)) {
      return "the backups contain only metadata, so they cannot restore files from a lost disk";
    }
    return namespaces.stream().anyMatch(it -> it.bytes(tier -> !tier.stores().isEmpty()) > 0)
        ? "there is no backup, and the data in stores cannot be read without one"
        : "there is no backup";
  }

  private String operatorAction() {
    Optional<Backup> newest = storeBackups().findFirst();
    List<ExternalStore> stores =
        snapshot.stores().stream().filter(it -> !ownDiskStores.contains(it.id())).toList();
    String name =
        newest
            .map(it -> store(it).name())
            .orElse(stores.size() == 1 ? stores.getFirst().name() : "NAME");
    boolean recent = newest.filter(it -> !it.complete() || !isOld(it)).isPresent();
    return (snapshot.isRestorePending() ? "skerry backup finalize-restore && " : "")
        + (stores.isEmpty() ? "skerry store add NAME URL && " : "")
        + (recent && !snapshot.isRestorePending()
            ? "skerry backup create"
            : "skerry backup schedule")
        + " --store "
        + name
        + (snapshot.isRestorePending() ? "  # never in a rehearsal" : "");
  }

  /// Returns the backups that would survive the servers, newest first.
  private Stream<Backup> storeBackups() {
    return snapshot.backups().reversed().stream()
        .filter(it -> it.phase() != Backup.Phase.DAMAGED && !ownDiskStores.contains(it.store()))
        .filter(it -> snapshot.store(it.store()).filter(store -> !store.removed()).isPresent());
  }

  private Optional<Backup> lastBackup() {
    return storeBackups().filter(Backup::complete).findFirst();
  }

  private ExternalStore store(Backup backup) {
    return snapshot.store(backup.store()).orElseThrow();
  }

  private Duration age(Backup backup) {
    return Duration.ofMillis(Math.max(0, now.toEpochMilli() - backup.createdAtMillis()));
  }

  private boolean isOld(Backup backup) {
    return age(backup).compareTo(MAX_AGE) > 0
        && age(backup).compareTo(backupInterval.multipliedBy(2)) > 0;
  }

  private boolean isSingleMachine() {
    return Stream.concat(
                snapshot.topology().peersIncludingRemoved().stream()
                    .filter(Peer::isActive)
                    .map(Peer::address),
                snapshot.topology().nodes().stream()
                    .filter(it -> it.role() == Role.STORAGE)
                    .map(Node::address))
            .map(address -> address.substring(0, address.lastIndexOf(':') + 1))
            .distinct()
            .count()
        <= 1;
  }
}
