package io.skerry.storage.disks;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.IncarnationStore;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The disks of a node. A disk that fails, hangs or cannot be opened is offline. Anti-entropy then
/// detects the missing chunks and repair restores them (ADR 0021). Disks can be added and drained
/// while the store is in use (ADR 0061). Thread-safe.
public final class DiskSet implements IncarnationStore, AutoCloseable {
  private final DiskLifecycle lifecycle;
  private final MultiDiskStore store;
  private final HungDiskMonitor hungDiskMonitor;
  private final AtomicLong incarnation = new AtomicLong();
  private Optional<DiskBalancer> balancer = Optional.empty();
  private boolean closed;

  /// The node's identity and disk configuration.
  ///
  /// @param directories one per disk; at least one
  /// @param capacityBytes capacity per disk, or 0 for the whole disk
  /// @param minFreeBytes reserve per disk, or 0 to derive it from the disk's size
  /// @param timeoutSeconds time after which an unresponsive disk is taken offline, if there are
  ///   several
  /// @param knownDisks the file in which the disks are remembered across restarts
  public record Spec(
      String cluster,
      String node,
      List<Path> directories,
      long capacityBytes,
      long minFreeBytes,
      long timeoutSeconds,
      Optional<Path> knownDisks,
      StoreResources resources) {}

  /// Limits the moves between disks.
  ///
  /// @param bytesPerSecond 0 for unlimited
  /// @param busy whether clients are being served; moves then take at most half of the time
  /// @param spreadPaused whether only draining disks give up chunks
  public record Throttle(long bytesPerSecond, BooleanSupplier busy, BooleanSupplier spreadPaused) {}

  /// The state of one disk. An offline disk has a failure, and no space or chunks.
  ///
  /// @param outgoingChunks the chunks that are waiting to move to other disks
  public record Status(
      Path directory,
      DiskSpace space,
      long storedBytes,
      long chunks,
      long outgoingChunks,
      boolean draining,
      Optional<String> failure) {}

  private DiskSet(DiskLifecycle lifecycle, long timeoutSeconds) {
    this.lifecycle = lifecycle;
    this.store = lifecycle.store();
    this.hungDiskMonitor = new HungDiskMonitor(store::disks, timeoutSeconds);
    hungDiskMonitor.start();
  }

  /// Opens the disks, skipping those that cannot be opened.
  ///
  /// @throws StartRefusedException if none can be opened, or any has an incompatible format
  public static DiskSet open(Spec spec, Clock clock) throws StartRefusedException {
    return new DiskSet(new DiskLifecycle(spec, clock), spec.timeoutSeconds());
  }

  /// Starts draining and spreading chunks in the background. Must be called at most once.
  public synchronized void startMoves(Throttle throttle) {
    balancer = Optional.of(new DiskBalancer(store, throttle));
    balancer.get().start();
  }

  /// Opens the listed directories that are not in use, and drains those in use that are not listed.
  /// A directory that cannot be opened is reported in [#statuses]. May block on a hung disk.
  public synchronized void configure(List<Path> directories) {
    if (!closed && store.failure().isEmpty()) {
      lifecycle.configure(directories);
      balancer.ifPresent(DiskBalancer::onDisksChanged);
    }
  }

  /// Closes the disks that have failed or are drained. Must be called periodically.
  ///
  /// @throws IOException if no disk can record the incarnation
  public synchronized void closeFinished() throws IOException {
    if (!closed && store.disks().size() > 1) {
      raise(newest()); // a new disk must know it before an old one leaves
      if (lifecycle.closeFinished()) {
        balancer.ifPresent(DiskBalancer::onDisksChanged);
      }
    }
  }

  /// Describes why a drain would not resume after a restart, if it would not.
  public Optional<String> drainProblem() {
    return lifecycle.problem();
  }

  /// Returns a store that spans all online disks.
  public ChunkStore store() {
    return store;
  }

  /// Returns the directories in use, oldest first. Never empty.
  public List<DataDirectory> directories() {
    return store.inUse().stream().map(Disk::data).toList();
  }

  /// Sums a metric over the disks in use.
  public long sum(ToLongFunction<RocksChunkStore> metric) {
    return store.inUse().stream().map(Disk::store).mapToLong(metric).sum();
  }

  /// Returns the total capacity and free space of the disks that accept chunks. The chunks of
  /// draining disks count as if they had moved, as far as they fit.
  public DiskSpace space() {
    DiskSpace staying = new DiskSpace(0, 0);
    long incoming = 0;
    for (Disk disk : store.inUse()) {
      if (disk.isDraining()) {
        incoming += disk.space().storedBytes();
      } else {
        staying = staying.plus(disk.space().get());
      }
    }
    long headroom = Math.min(staying.freeBytes(), staying.capacityBytes() / Disk.HEADROOM_DIVISOR);
    return new DiskSpace(
        staying.capacityBytes(), Math.max(staying.freeBytes() - incoming, headroom));
  }

  /// Returns every disk that is listed or in use, ordered by path. Does not access offline disks,
  /// which may hang.
  public List<Status> statuses() {
    Map<Path, Status> all = new TreeMap<>();
    List<Disk> disks = store.disks();
    lifecycle.failures().forEach((path, reason) -> all.put(path, offline(path, reason)));
    disks.forEach(disk -> all.put(disk.path(), status(disk)));
    return List.copyOf(all.values());
  }

  private static Status status(Disk disk) {
    Optional<String> failure = disk.store().failure();
    if (failure.isPresent()) {
      return offline(disk.path(), failure.get());
    }
    boolean draining = disk.isDraining();
    long chunks = disk.store().chunks();
    long outgoing = draining ? chunks : disk.misplaced().get();
    SpaceGauge space = disk.space();
    return new Status(
        disk.path(), space.get(), space.storedBytes(), chunks, outgoing, draining, failure);
  }

  private static Status offline(Path directory, String reason) {
    return new Status(directory, new DiskSpace(0, 0), 0, 0, 0, false, Optional.of(reason));
  }

  /// Describes each offline disk and its failure.
  public List<String> failedDisks() {
    Stream<String> open = describe(store.disks(), RocksChunkStore::failure);
    Stream<String> others =
        lifecycle.failures().entrySet().stream().map(it -> it.getKey() + ": " + it.getValue());
    return Stream.concat(others, open).distinct().toList();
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
        .flatMap(disk ->
            problem.apply(disk.store()).map(reason -> disk.data() + ": " + reason).stream());
  }

  @Override
  public long newest() {
    long stored = store.disks().stream().mapToLong(it -> it.data().newest()).max().orElseThrow();
    return incarnation.accumulateAndGet(stored, Math::max);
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
  public synchronized void close() {
    closed = true;
    balancer.ifPresent(DiskBalancer::close);
    store.close();
    hungDiskMonitor.close();
  }
}
