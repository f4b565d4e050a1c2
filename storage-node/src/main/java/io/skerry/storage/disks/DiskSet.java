package io.skerry.storage.disks;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.IncarnationStore;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The disks of a node. One that fails, hangs or cannot be opened is left out until the next start:
/// the node then lacks what it had there, which digests find and repair brings back (ADR 0070).
public final class DiskSet implements IncarnationStore, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DiskSet.class);

  private final List<Disk> disks;
  private final List<String> unopened;
  private final MultiDiskStore store;
  private final HungDiskMonitor hangs;

  /// Whose disks, and how much of each may be used.
  ///
  /// @param directories one on each disk, at least one
  /// @param capacityBytes of each disk; 0: all of it
  /// @param minFreeBytes on each disk; 0: by its size
  /// @param timeoutSeconds after which one of several is given up that does not answer
  /// @param bufferedWrites whether large chunks pass through the page cache
  public record Spec(
      String cluster,
      String node,
      List<Path> directories,
      long capacityBytes,
      long minFreeBytes,
      long timeoutSeconds,
      boolean bufferedWrites) {}

  private DiskSet(List<Disk> disks, List<String> unopened, long timeoutSeconds) {
    this.disks = List.copyOf(disks);
    this.unopened = List.copyOf(unopened);
    this.hangs = new HungDiskMonitor(this.disks, timeoutSeconds);
    if (disks.size() > 1) {
      disks.forEach(disk -> disk.store().isolate(disks.size()));
      hangs.start();
    }
    this.store = new MultiDiskStore(this.disks);
  }

  /// Opens all that can be opened.
  ///
  /// @throws StartRefusedException if none can, or if an incompatible version wrote any of them
  public static DiskSet open(Spec spec, Clock clock) throws StartRefusedException {
    for (Path directory : spec.directories()) {
      DataDirectory.requireCompatible(directory);
    }
    List<Disk> disks = new ArrayList<>();
    List<String> unopened = new ArrayList<>();
    for (Path directory : spec.directories()) {
      try {
        disks.add(Disk.of(open(directory, spec, clock), spec));
      } catch (StartRefusedException e) {
        unopened.add(String.valueOf(e.getMessage()));
      }
    }
    if (disks.isEmpty()) {
      throw new StartRefusedException(String.join("; ", unopened));
    }
    unopened.forEach(reason -> log.atError().addKeyValue("why", reason).log("disk-left-out"));
    return new DiskSet(disks, unopened, spec.timeoutSeconds());
  }

  /// Of several directories none is made: where its disk is not mounted, it would fill the
  /// system's.
  private static DataDirectory open(Path directory, Spec spec, Clock clock)
      throws StartRefusedException {
    if (spec.directories().size() > 1 && !Files.isDirectory(directory)) {
      throw new StartRefusedException(
          "data directory " + directory + " is not there: mount its disk, or make it on a new one");
    }
    DataDirectory data = DataDirectory.open(directory, spec.cluster(), spec.node(), clock);
    if (!spec.bufferedWrites()) {
      var _ = data.tryDirectWrites();
    }
    return data;
  }

  /// The chunks of all disks that are in use.
  public ChunkStore store() {
    return store;
  }

  /// The directories that are in use, never none.
  public List<DataDirectory> directories() {
    return store.inUse().stream().map(Disk::data).toList();
  }

  /// A figure of all disks that are in use together.
  public long sum(ToLongFunction<RocksChunkStore> figure) {
    return store.inUse().stream().map(Disk::store).mapToLong(figure).sum();
  }

  /// Their room.
  public DiskSpace space() {
    return store.inUse().stream()
        .map(disk -> disk.space().get())
        .reduce(DiskSpace::plus)
        .orElseThrow();
  }

  /// For each disk that is left out, which it is and why.
  public List<String> lost() {
    return Stream.concat(unopened.stream(), named(disks, RocksChunkStore::failure)).toList();
  }

  /// Which of the disks in use have damage in their lists of chunks, if any.
  public Optional<String> damage() {
    return named(store.inUse(), RocksChunkStore::listDamage)
        .reduce((one, next) -> one + "; " + next);
  }

  /// That a disk hangs, if so. Threads that all disks share wait until it is given up.
  public Optional<String> silence() {
    return named(store.inUse(), RocksChunkStore::silence).findFirst();
  }

  private static Stream<String> named(
      List<Disk> some, Function<RocksChunkStore, Optional<String>> trouble) {
    return some.stream()
        .flatMap(
            disk ->
                trouble.apply(disk.store()).map(reason -> disk.data() + ": " + reason).stream());
  }

  @Override
  public long newest() {
    return disks.stream().mapToLong(disk -> disk.data().newest()).max().orElseThrow();
  }

  /// On every disk, so that any of them may be lost. One that takes it will do; others are tried
  /// again with the next call.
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
    hangs.close();
  }
}
