package io.skerry.sync.namespace;

import io.skerry.client.ChangeFeed;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.cluster.ClusterErrors;
import io.skerry.sync.internal.engine.pair.CancellableParallel;
import io.skerry.sync.internal.state.Database;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes the live tree of one namespace an exact copy of a snapshot of another. Both clients need
/// full rights in their namespace, and nothing else may write to the target during a call.
/// Thread-safe; all calls except [#cancel] wait for a running round.
///
/// Entries are matched by inode, so renames and hard links transfer no content. Each round observes
/// both sides, so the process may end at any time. Memory use does not depend on the number of
/// files.
public final class SnapshotReplicator implements Closeable {
  private static final int FORMAT = 2;

  private final MirrorSide source;
  private final MirrorSide target;
  private final Path cacheFile;
  private final long bytesPerSecond;
  private final SyncListener listener;
  private final CancellableParallel parallel = new CancellableParallel(true);
  private Database cache;

  /// Whether the target stored the sharing of entries when the round started.
  private volatile boolean carriesSharing;

  private SnapshotReplicator(
      MirrorSide source,
      MirrorSide target,
      Path cacheFile,
      long bytesPerSecond,
      SyncListener listener)
      throws IOException {
    this.source = SharingFilter.of(source, () -> carriesSharing);
    this.target = SharingFilter.of(target, () -> carriesSharing);
    this.cacheFile = cacheFile;
    this.bytesPerSecond = bytesPerSecond;
    this.listener = listener;
    try {
      cache = openCache(cacheFile);
    } catch (Database.CorruptException e) {
      cache = replaceCache(cacheFile);
    }
  }

  /// Opens a replicator without contacting a cluster. The caller closes the clients.
  ///
  /// @param cacheFile serves both directions, one at a time. If it is missing or damaged, it is
  ///   rebuilt by listing the common snapshot.
  /// @param bytesPerSecond limit on file content; 0 for none
  public static SnapshotReplicator open(
      MirrorSide source,
      MirrorSide target,
      Path cacheFile,
      long bytesPerSecond,
      SyncListener listener)
      throws IOException {
    return new SnapshotReplicator(source, target, cacheFile, bytesPerSecond, listener);
  }

  private static Database openCache(Path file) throws IOException {
    Database database =
        Database.open(
            Optional.of(file),
            FORMAT,
            Stream.concat(InodeMap.SCHEMA.stream(), Worklist.SCHEMA.stream()).toList());
    database.execute("PRAGMA synchronous = NORMAL"); // Losing the last commits only repeats work.
    return database;
  }

  private static Database replaceCache(Path file) throws IOException {
    for (String suffix : List.of("-wal", "-shm", "")) {
      Files.deleteIfExists(file.resolveSibling(file.getFileName() + suffix));
    }
    return openCache(file);
  }

  /// Runs one round, which keeps the work of earlier incomplete ones and undoes other changes to
  /// the target.
  ///
  /// @param snapshot a snapshot of the source; its name must not be reused
  /// @param common a snapshot that is equal on both sides. With it, the cost is proportional to the
  ///   changes since; if it is empty or has been deleted, both trees are listed.
  /// @return the changes as uploads, and at most 10,000 problems. The copy is exact if the report
  ///   is complete.
  /// @throws io.skerry.sync.OfflineException if a cluster is unreachable
  /// @throws java.util.concurrent.CancellationException after [#cancel]
  public synchronized SyncReport replicate(String snapshot, Optional<String> common)
      throws IOException {
    try {
      return parallel.cancellable(() -> run(snapshot, common));
    } catch (Database.CorruptException e) {
      listener.notice("the mirror's cache is damaged; rebuilding it");
      cache.close();
      cache = replaceCache(cacheFile);
      return parallel.cancellable(() -> run(snapshot, common));
    }
  }

  private SyncReport run(String snapshot, Optional<String> common) throws IOException {
    try {
      RoundContext round = prepare(snapshot, common);
      while (!new DifferenceScan(round).run(snapshot)) {
        round = round.withoutCommon();
      }
      new TargetUpdate(round, new SourceAuthors(round, snapshot, carriesSharing), bytesPerSecond)
          .run();
      if (!round.tracker().hasProblems()) {
        round.copies().completeRound(snapshot);
      }
      return round.tracker().report();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    } catch (UncheckedIOException e) {
      throw e.getCause() instanceof SkerryException cause
          ? ClusterErrors.ofRoot(cause)
          : new IOException(e);
    }
  }

  private RoundContext prepare(String snapshot, Optional<String> commonName) throws IOException {
    var from = new SideProbe(source);
    var to = new SideProbe(target);
    List<Database.Work> requests = new ArrayList<>(from.requests(commonName));
    requests.addAll(to.requests(commonName));
    requests.add(() -> from.locate(snapshot));
    requests.add(() -> carriesSharing = target.rootSharing().isPresent());
    parallel.forEach(requests, requests.size(), Database.Work::run);

    InodeTree wanted =
        from.tree(snapshot)
            .orElseThrow(() -> new IOException("the source has no snapshot " + snapshot));
    Optional<CommonSnapshot> common = commonName.flatMap(name -> from.commonWith(to, name));
    // A common snapshot lacks the sharing if the target or the service could not carry it then.
    var copies = new InodeMap(cache, from.identity, to.identity, carriesSharing);
    var work = new Worklist(cache);
    var tracker = new RoundTracker(listener);
    if (common.isPresent() && !copies.covers(common.get().name())) {
      new DifferenceScan(
              new RoundContext(
                  common.get().source(),
                  common.get().target(),
                  Optional.empty(),
                  copies,
                  work,
                  parallel,
                  tracker))
          .pairByPath();
    }
    copies.beginRound(common.map(CommonSnapshot::name).orElse(""));
    InodeTree live = InodeTree.live(target);
    boolean inDoubt = copies.forgetDivergent(live);
    return new RoundContext(
        wanted, live, inDoubt ? Optional.empty() : common, copies, work, parallel, tracker);
  }

  /// Makes the next round compare the whole trees and copy the files at these paths again.
  ///
  /// @param paths relative to the root of the target
  public synchronized void invalidate(Collection<String> paths) throws IOException {
    cache.transaction(() -> {
      for (String path : paths) {
        InodeMap.markDivergent(cache, path);
      }
    });
  }

  /// Aborts the running round and all later ones.
  public void cancel() {
    parallel.cancel();
  }

  @Override
  public synchronized void close() throws IOException {
    cache.close();
  }

  /// Collects what a round must know about one side, with requests that can run concurrently.
  private static final class SideProbe {
    private final MirrorSide side;
    private final Map<String, InodeTree> trees = Collections.synchronizedMap(new HashMap<>());
    private final Map<String, Long> lastInodes = new HashMap<>();
    private String identity = "";

    SideProbe(MirrorSide side) {
      this.side = side;
    }

    List<Database.Work> requests(Optional<String> common) {
      return common.isEmpty()
          ? List.of(this::identify)
          : List.of(this::identify, this::listSnapshots, () -> locate(common.get()));
    }

    private void identify() throws SkerryException {
      try (ChangeFeed feed = side.client().files().watch('/' + side.namespace())) {
        ChangeFeed.Root root = feed.root();
        identity = root.cluster() + '/' + root.incarnation() + '/' + root.namespace() + ';';
      }
    }

    private void listSnapshots() throws SkerryException {
      side.client()
          .files()
          .snapshots()
          .list(side.namespace())
          .forEach(it -> lastInodes.put(it.name(), it.lastInode()));
    }

    void locate(String snapshot) throws SkerryException {
      InodeTree.snapshot(side, snapshot).ifPresent(tree -> trees.put(snapshot, tree));
    }

    Optional<InodeTree> tree(String snapshot) {
      return Optional.ofNullable(trees.get(snapshot));
    }

    Optional<CommonSnapshot> commonWith(SideProbe other, String name) {
      long last = lastInodes.getOrDefault(name, 0L);
      long otherLast = other.lastInodes.getOrDefault(name, 0L);
      return tree(name)
          .flatMap(own ->
              other.tree(name).map(it -> new CommonSnapshot(name, own, last, it, otherLast)));
    }
  }
}
