package io.skerry.storage.disks;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.storage.store.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens, drains and closes disks so that they follow the configured list (ADR 0061). A disk that
/// is in use but not listed is drained, and closed once it is empty. Queries are thread-safe; one
/// thread at a time may call the other methods.
final class DiskLifecycle {
  private static final Logger log = LoggerFactory.getLogger(DiskLifecycle.class);

  private final DiskSet.Spec spec;
  private final Clock clock;
  private final KnownDisks known;
  private final MultiDiskStore store;

  /// Why each offline disk is offline.
  private final Map<Path, String> failures = new ConcurrentSkipListMap<>();

  /// The IDs of the unlisted disks that went offline before they were drained.
  private final Map<Path, String> lost = new LinkedHashMap<>();

  /// The directories whose database is being closed, or can never be because the disk hangs.
  private final Set<Path> closing = ConcurrentHashMap.newKeySet();

  private List<Path> listed;
  private volatile Optional<String> problem = Optional.empty();

  /// @throws StartRefusedException if no listed disk can be opened, or any has an incompatible
  ///   format
  DiskLifecycle(DiskSet.Spec spec, Clock clock) throws StartRefusedException {
    this.spec = spec;
    this.clock = clock;
    this.listed = normalize(spec.directories());
    for (Path directory : listed) {
      DataDirectory.requireCompatible(directory);
    }
    this.known = new KnownDisks(spec.knownDisks());
    Map<Path, String> previous = known.read();
    List<Disk> disks = openListed(listed.size() == 1 && listed.containsAll(previous.keySet()));
    previous.forEach((path, id) -> {
      if (!listed.contains(path) && disks.stream().noneMatch(it -> it.id().equals(id))) {
        lost.put(path, id);
        openUnlisted(path, id, disks).ifPresent(disks::add);
      }
    });
    List<String> newestFirst = List.copyOf(previous.values()).reversed();
    disks.sort(Comparator.comparingInt(disk -> -newestFirst.indexOf(disk.id())));
    isolate(disks);
    this.store = new MultiDiskStore(disks);
    var _ = updateDraining();
    remember();
  }

  private static List<Path> normalize(List<Path> directories) {
    return directories.stream().map(it -> it.toAbsolutePath().normalize()).toList();
  }

  private List<Disk> openListed(boolean create) throws StartRefusedException {
    List<Disk> disks = new ArrayList<>();
    List<StartRefusedException> refusals = new ArrayList<>();
    for (Path directory : listed) {
      try {
        disks.add(open(directory, create, disks));
      } catch (StartRefusedException e) {
        failures.put(directory, String.valueOf(e.getMessage()));
        refusals.add(e);
      }
    }
    if (disks.isEmpty()) {
      StartRefusedException first = refusals.getFirst();
      throw new StartRefusedException(
          first.code(),
          first.subject(),
          refusals.stream().map(Exception::getMessage).collect(Collectors.joining("; ")));
    }
    Map.copyOf(failures).forEach(this::setOffline);
    return disks;
  }

  private Optional<Disk> openUnlisted(Path directory, String id, List<Disk> others) {
    String reason = "its disk is not mounted";
    try {
      if (DataDirectory.id(directory).filter(id::equals).isPresent()) {
        Disk disk = open(directory, false, others);
        lost.remove(directory);
        return Optional.of(disk);
      }
    } catch (StartRefusedException e) {
      reason = String.valueOf(e.getMessage());
    }
    setOffline(directory, "removed from dataDir but not drained: " + reason);
    return Optional.empty();
  }

  /// @param create whether a missing directory is created. With several disks it is not: if its
  ///   disk is not mounted, chunks would fill the root file system.
  private Disk open(Path directory, boolean create, List<Disk> others)
      throws StartRefusedException {
    if (closing.contains(directory)) {
      throw unusable(directory, "is blocked by I/O on its old disk; use another path, or restart");
    }
    if (!create && !Files.isDirectory(directory)) {
      throw unusable(
          directory,
          "does not exist; mount its disk, or create the directory on a replacement disk");
    }
    Optional<String> id = DataDirectory.id(directory);
    for (Disk other : others) {
      if (id.filter(other.id()::equals).isPresent()) {
        throw unusable(directory, "is another path or a copy of " + other.path());
      }
    }
    DataDirectory.requireCompatible(directory);
    DataDirectory data =
        DataDirectory.open(directory, spec.cluster(), spec.node(), clock, spec.resources());
    var _ = data.tryDirectWrites();
    return new Disk(data, spec);
  }

  private static StartRefusedException unusable(Path directory, String reason) {
    return new StartRefusedException(
        RefusalCode.DIRECTORY_UNUSABLE,
        Subject.localPath(directory),
        "data directory " + directory + ' ' + reason);
  }

  private static void isolate(List<Disk> disks) {
    if (disks.size() > 1) {
      disks.forEach(disk -> disk.store().isolate(disks.size()));
    }
  }

  private void setOffline(Path directory, String reason) {
    failures.put(directory, reason);
    log.atError().addKeyValue("error", directory + ": " + reason).log("disk taken offline");
  }

  MultiDiskStore store() {
    return store;
  }

  /// Returns the disks that are no longer part of the store, or never were, and why.
  Map<Path, String> failures() {
    return Collections.unmodifiableMap(failures);
  }

  /// Describes why a drain would not resume after a restart, if it would not.
  Optional<String> problem() {
    return problem;
  }

  /// Applies a new list. Tries the offline disks again, and forgets those that are not listed.
  void configure(List<Path> directories) {
    listed = normalize(directories);
    Set<Path> stillOpen = Set.copyOf(closing);
    for (Map.Entry<Path, String> disk : Map.copyOf(lost).entrySet()) {
      if (!listed.contains(disk.getKey()) && !stillOpen.contains(disk.getKey())) {
        openUnlisted(disk.getKey(), disk.getValue(), store.disks()).ifPresent(this::attach);
      }
    }
    lost.keySet().removeIf(it -> listed.contains(it) || !stillOpen.contains(it));
    failures.keySet().removeIf(it -> !listed.contains(it) && !lost.containsKey(it));
    for (Path directory : listed) {
      if (store.disks().stream().noneMatch(disk -> disk.path().equals(directory))) {
        try {
          attach(open(directory, false, store.disks()));
        } catch (StartRefusedException e) {
          setOffline(directory, String.valueOf(e.getMessage()));
        }
      }
    }
    var _ = updateDraining();
    remember();
  }

  private void attach(Disk disk) {
    List<Disk> all = new ArrayList<>(store.disks());
    all.add(disk);
    isolate(all);
    store.attach(disk);
    failures.remove(disk.path());
    log.atInfo().addKeyValue("disk", disk.path()).log("disk added");
  }

  /// Closes the failed and the drained disks, so that they can be unmounted.
  ///
  /// @return whether anything changed
  boolean closeFinished() {
    boolean changed = updateDraining();
    for (Disk disk : store.disks()) {
      boolean finished = disk.hasFailed() || (disk.isDraining() && !disk.mayHaveChunks());
      if (finished && store.disks().stream().anyMatch(it -> !it.equals(disk) && !it.hasFailed())) {
        disk.store().failure().ifPresent(reason -> setOffline(disk.path(), reason));
        // A disk that hangs is not tried again, because even reading its ID could block.
        if (disk.hasFailed()
            && !listed.contains(disk.path())
            && disk.store().calls().abandonReason().isEmpty()) {
          lost.put(disk.path(), disk.id());
        }
        store.detach(disk);
        closing.add(disk.path());
        Thread.ofPlatform().name("disk-closer").daemon().start(() -> close(disk));
        changed = true;
      }
    }
    remember();
    return changed;
  }

  /// Blocks if the disk hangs.
  private void close(Disk disk) {
    disk.data().close();
    if (disk.store().calls().abandonReason().isEmpty()) {
      closing.remove(disk.path());
      log.atInfo().addKeyValue("disk", disk.path()).log("disk closed");
    }
  }

  /// Without a working listed disk, the unlisted ones stay in service.
  private boolean updateDraining() {
    List<Disk> disks = store.disks();
    boolean possible = disks.stream().anyMatch(it -> listed.contains(it.path()) && !it.hasFailed());
    boolean changed = false;
    for (Disk disk : disks) {
      boolean draining = possible && !listed.contains(disk.path());
      if (draining != disk.isDraining()) {
        disk.setDraining(draining);
        changed = true;
        log.atWarn()
            .addKeyValue("disk", disk.path())
            .log(draining ? "disk is not in dataDir; draining it" : "disk drain canceled");
      }
    }
    return changed;
  }

  private void remember() {
    Map<Path, String> ids = new LinkedHashMap<>();
    store.disks().forEach(disk -> ids.put(disk.path(), disk.id()));
    ids.putAll(lost);
    known.write(ids);
    problem = known.error().filter(_ -> store.disks().stream().anyMatch(Disk::isDraining));
  }
}
