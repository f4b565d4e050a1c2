package io.skerry.storage.disks;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.IncarnationStore;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The disks of a node. A disk that fails, hangs or cannot be opened is offline until the next
/// restart. Anti-entropy then detects the missing chunks and repair restores them (ADR 0021).
public final class DiskSet implements IncarnationStore, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DiskSet.class);

  private final List<Disk> disks;
  private final Map<Path, String> openErrors;
  private final MultiDiskStore store;
  private final HungDiskMonitor hungDiskMonitor;

  /// The node's identity and disk configuration.
  ///
  /// @param directories one per disk; at least one
  /// @param capacityBytes capacity per disk, or 0 for the whole disk
  /// @param minFreeBytes reserve per disk, or 0 to derive it from the disk's size
  /// @param timeoutSeconds time after which an unresponsive disk is taken offline, if there are
  ///   several
  /// @param bufferedWrites whether large chunks are written through the page cache
  public record Spec(
      String cluster,
      String node,
      List<Path> directories,
      long capacityBytes,
      long minFreeBytes,
      long timeoutSeconds,
      boolean bufferedWrites,
      StoreResources resources) {}

  /// The state of one configured disk. An offline disk has a failure and no space.
  public record Status(
      Path directory, DiskSpace space, long storedBytes, Optional<String> failure) {}

  private DiskSet(List<Disk> disks, Map<Path, String> openErrors, long timeoutSeconds) {
    this.disks = List.copyOf(disks);
    this.openErrors = openErrors;
    this.hungDiskMonitor = new HungDiskMonitor(this.disks, timeoutSeconds);
    if (disks.size() > 1) {
      disks.forEach(disk -> disk.store().isolate(disks.size()));
      hungDiskMonitor.start();
    }
    this.store = new MultiDiskStore(this.disks);
  }

  /// Opens the disks, skipping those that cannot be opened.
  ///
  /// @throws StartRefusedException if none can be opened, or any has an incompatible format
  public static DiskSet open(Spec spec, Clock clock) throws StartRefusedException {
    for (Path directory : spec.directories()) {
      DataDirectory.requireCompatible(directory);
    }
    List<Disk> disks = new ArrayList<>();
    Map<Path, String> openErrors = new LinkedHashMap<>();
    List<StartRefusedException> refusals = new ArrayList<>();
    for (Path directory : spec.directories()) {
      try {
        disks.add(Disk.of(open(directory, spec, clock), spec));
      } catch (StartRefusedException e) {
        openErrors.put(directory, String.valueOf(e.getMessage()));
        refusals.add(e);
      }
    }
    if (disks.isEmpty()) {
      StartRefusedException first = refusals.getFirst();
      throw new StartRefusedException(
          first.code(), first.subject(), String.join("; ", openErrors.values()));
    }
    openErrors
        .values()
        .forEach(reason -> log.atError().addKeyValue("error", reason).log("disk taken offline"));
    return new DiskSet(disks, openErrors, spec.timeoutSeconds());
  }

  /// With several disks, a missing directory is not created: if its disk is not mounted, chunks
  /// would fill the root file system.
  private static DataDirectory open(Path directory, Spec spec, Clock clock)
      throws StartRefusedException {
    if (spec.directories().size() > 1 && !Files.isDirectory(directory)) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(directory),
          "data directory "
              + directory
              + " does not exist; mount its disk, or create the directory on a replacement disk");
    }
    DataDirectory data =
        DataDirectory.open(directory, spec.cluster(), spec.node(), clock, spec.resources());
    if (spec.bufferedWrites()) {
      data.store().shareAllSegments();
    } else {
      var _ = data.tryDirectWrites();
    }
    return data;
  }

  /// Returns a store that spans all online disks.
  public ChunkStore store() {
    return store;
  }

  /// Returns the directories in use. Never empty.
  public List<DataDirectory> directories() {
    return store.inUse().stream().map(Disk::data).toList();
  }

  /// Sums a metric over the disks in use.
  public long sum(ToLongFunction<RocksChunkStore> metric) {
    return store.inUse().stream().map(Disk::store).mapToLong(metric).sum();
  }

  /// Returns the total capacity and free space of the disks in use.
  public DiskSpace space() {
    return store.inUse().stream()
        .map(disk -> disk.space().get())
        .reduce(DiskSpace::plus)
        .orElseThrow();
  }

  /// Returns every configured disk, ordered by path. Does not access offline disks, which may hang.
  public List<Status> statuses() {
    DiskSpace none = new DiskSpace(0, 0);
    List<Status> all = new ArrayList<>();
    for (Disk disk : disks) {
      Optional<String> failure = disk.store().failure();
      Path directory = disk.data().directory();
      all.add(
          failure.isEmpty()
              ? new Status(directory, disk.space().get(), disk.store().bytes(), failure)
              : new Status(directory, none, 0, failure));
    }
    openErrors.forEach((path, reason) -> all.add(new Status(path, none, 0, Optional.of(reason))));
    all.sort(Comparator.comparing(Status::directory));
    return all;
  }

  /// Describes each offline disk and its failure.
  public List<String> failedDisks() {
    return Stream.concat(openErrors.values().stream(), describe(disks, RocksChunkStore::failure))
        .toList();
  }

  /// Describes any corruption in the chunk indexes of the disks in use.
  public Optional<String> indexCorruption() {
    return describe(store.inUse(), RocksChunkStore::indexCorruption)
        .reduce((one, next) -> one + "; " + next);
  }

  /// Describes a hung disk, if any. It can block threads shared by all disks until it is taken
  /// offline.
  public Optional<String> hungDisk() {
    return describe(store.inUse(), RocksChunkStore::stall).findFirst();
  }

  private static Stream<String> describe(
      List<Disk> candidates, Function<RocksChunkStore, Optional<String>> problem) {
    return candidates.stream()
        .flatMap(
            disk ->
                problem.apply(disk.store()).map(reason -> disk.data() + ": " + reason).stream());
  }

  @Override
  public long newest() {
    return disks.stream().mapToLong(disk -> disk.data().newest()).max().orElseThrow();
  }

  /// Writes the incarnation to every disk so that it survives the loss of any. Succeeds if at least
  /// one write does; the others are retried on the next call.
  @Override
  public void raise(long newest) throws IOException {
    List<DataDirectory> all = directories();
    int failures = 0;
    for (DataDirectory data : all) {
      try {
        data.raise(newest);
      } catch (IOException e) {
        if (++failures == all.size()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    store.close();
    hungDiskMonitor.close();
  }
}
