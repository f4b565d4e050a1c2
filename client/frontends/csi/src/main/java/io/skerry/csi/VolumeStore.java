package io.skerry.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/// The volumes and snapshots in one namespace. Thread-safe.
///
/// Each is built in a directory below `work` and then renamed, so it exists completely or not at
/// all, even if a controller crashes or two of them run. A copy is cloned from a temporary snapshot
/// of the namespace, which has the name of that directory.
final class VolumeStore {
  static final PosixUser ROOT = new PosixUser(0, 0, List.of());

  private static final String SOURCE = "user.csi.source";
  private static final String ATTEMPT_PREFIX = "csi-temporary.";
  private static final int COPY_THREADS = 16;
  private static final long BYTES_PER_INODE = 4_096;
  private static final long MIN_INODES = 65_536;

  /// The attempts that this process is running.
  private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

  private final Skerry client;
  private final FileSystem files;
  private final String namespace;
  private final String work;

  /// @param source the ID of the volume or snapshot from which it was copied, or empty
  /// @param created for a copy, the time of its contents
  record Stored(VolumeId id, long capacityBytes, String source, Instant created) {}

  VolumeStore(Skerry client, String namespace) {
    this.client = client;
    this.files = client.files().impersonate(ROOT);
    this.namespace = namespace;
    this.work = '/' + namespace + "/work";
  }

  /// Returns empty also for a directory that the driver did not create.
  Optional<Stored> find(VolumeId id) throws SkerryException {
    try {
      String source = new String(files.attributes().get(id.path(), SOURCE), UTF_8);
      long bytes =
          files
              .quotas()
              .lookup(id.path() + VolumeId.DATA)
              .map(DirectoryQuotaStatus::quotaBytes)
              .orElse(0L);
      return Optional.of(new Stored(id, bytes, source, files.stat(id.path()).mtime()));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.NO_DATA) {
        return Optional.empty();
      }
      throw e;
    }
  }

  Stored require(VolumeId id) throws SkerryException {
    return find(id).orElseThrow(() -> VolumeId.notFound(id.text()));
  }

  /// Creates a volume or snapshot. Returns what another controller has created, if that was faster.
  Stored create(VolumeId id, long bytes, Optional<VolumeId> source) throws IOException {
    for (String parent : List.of(work, '/' + namespace + '/' + id.kind())) {
      files.createDirectories(parent, 0700);
      requireOwn(files.stat(parent));
    }
    removeAttempts(attemptPrefix(id));
    String attempt = attemptPrefix(id) + UUID.randomUUID();
    RUNNING.add(attempt);
    try {
      String directory = work + '/' + attempt;
      files.createDirectory(directory, 0700);
      files.createDirectory(directory + VolumeId.DATA, 0777);
      setQuota(directory, bytes);
      byte[] origin = source.map(VolumeId::text).orElse("").getBytes(UTF_8);
      files.attributes().set(directory, SOURCE, origin, FileAttributes.SetMode.ANY);
      if (source.isPresent()) {
        SnapshotStatus snapshot = files.snapshots().create(namespace, attempt);
        String parent = snapshot.path() + '/' + source.get().kind();
        String from = parent + '/' + source.get().name();
        requireOwn(files.stat(parent));
        requireOwn(files.stat(from));
        copy(from + VolumeId.DATA, directory + VolumeId.DATA);
        files.setTimes(directory, Optional.empty(), Optional.of(snapshot.created()));
        // Fails if the snapshot has disappeared during the copy.
        files.snapshots().delete(namespace, attempt);
      }
      files.rename(directory, id.path(), /* replace= */ false);
    } catch (SkerryException e) {
      RUNNING.remove(attempt);
      removeAttempts(attempt);
      if (find(id).isEmpty()) {
        throw e.errorCode() == ErrorCode.NOT_FOUND
            ? new SkerryException(ErrorCode.RETRY, "", "interrupted: " + e.getMessage(), e)
            : e;
      }
    } finally {
      RUNNING.remove(attempt);
    }
    return require(id);
  }

  /// Refuses what another user of the namespace has put in place of a directory of the driver. That
  /// user could otherwise receive a pod's data, or have another volume copied through a link.
  static void requireOwn(FileStatus status) throws SkerryException {
    if (!status.isDirectory() || status.uid() != ROOT.uid()) {
      throw SkerryException.of(
          ErrorCode.PERMISSION_DENIED,
          status.path(),
          "must be a directory of uid 0; move it away, or give the driver its own namespace");
    }
  }

  private void copy(String from, String to) throws IOException {
    AtomicReference<Throwable> failure = new AtomicReference<>();
    var settings =
        new TransferSettings(
            COPY_THREADS,
            PathFilter.ALL,
            Set.of(Flag.CLONE, Flag.OWNERS, Flag.NUMERIC_IDS, Flag.TRUST_REPOSITORIES));
    ClusterStore store = new ClusterStore(client, files);
    EntryAttributes top = ClusterStore.attributes(files, from, files.stat(from));
    try (Transfer transfer =
        new Transfer(store, store, settings, it -> failure.compareAndSet(null, it))) {
      transfer.copyContents(store.resolve(from).orElseThrow(), Location.of(to));
    }
    Throwable first = failure.get();
    if (first != null) {
      throw first instanceof SkerryException e
          ? e
          : new SkerryException(ErrorCode.INTERNAL, from, "cannot copy: " + first, first);
    }
    Optional<SkerryException> refused =
        files.attributes().setAll(List.of(Map.entry(to, top))).getFirst();
    if (refused.isPresent()) {
      throw refused.get();
    }
  }

  void resize(VolumeId id, long bytes) throws SkerryException {
    setQuota(id.path(), bytes);
  }

  /// Limits inodes too, because empty files would otherwise use metadata without a bound.
  private void setQuota(String directory, long bytes) throws SkerryException {
    long inodes = Math.max(MIN_INODES, bytes / BYTES_PER_INODE);
    files.quotas().set(directory + VolumeId.DATA, bytes, inodes);
  }

  /// Moves a volume to the [DeletedVolumes], and deletes a snapshot.
  void delete(VolumeId id) throws SkerryException {
    removeAttempts(attemptPrefix(id));
    if (find(id).isEmpty()) {
      return;
    }
    if (id.kind().equals(VolumeId.VOLUMES)) {
      deleted().add(id, Instant.now());
    } else {
      unlessMissing(() -> files.deleteTree(id.path()));
    }
  }

  DeletedVolumes deleted() {
    return new DeletedVolumes(files, '/' + namespace + "/deleted");
  }

  /// Removes what crashed controllers have left. Another running controller has to start again.
  void removeAttempts() throws SkerryException {
    removeAttempts(ATTEMPT_PREFIX);
  }

  private void removeAttempts(String prefix) throws SkerryException {
    Predicate<String> abandoned = it -> it.startsWith(prefix) && !RUNNING.contains(it);
    for (SnapshotStatus snapshot : files.snapshots().list(namespace)) {
      if (abandoned.test(snapshot.name())) {
        unlessMissing(() -> files.snapshots().delete(namespace, snapshot.name()));
      }
    }
    for (FileStatus entry :
        files.exists(work) ? files.list(work).toList() : List.<FileStatus>of()) {
      if (abandoned.test(entry.name())) {
        unlessMissing(() -> files.deleteTreePermanently(entry.path()));
      }
    }
  }

  private static String attemptPrefix(VolumeId id) {
    return ATTEMPT_PREFIX + id.kind() + '.' + id.name() + '.';
  }

  interface Removal {
    void run() throws SkerryException;
  }

  static void unlessMissing(Removal removal) throws SkerryException {
    try {
      removal.run();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }
}
