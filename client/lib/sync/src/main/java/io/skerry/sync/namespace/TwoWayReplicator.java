package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.sync.Backlog;
import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Direction;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncLoop;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.cluster.ClusterErrors;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Synchronizes two writable namespaces, with owners, ACLs, shares and extended attributes. Hard
/// links become separate files, and special files are skipped. Thread-safe.
///
/// In options, reports and conflicts, the first namespace is REMOTE and the second is LOCAL. Calls
/// throw `OfflineException` while a cluster is unreachable, and `CancellationException` after
/// [#cancel].
public final class TwoWayReplicator implements SyncLoop.Target, Closeable {
  private static final String SHARING = "sharing";

  private final MirrorSide first;
  private final MirrorSide second;
  private final SyncState state;
  private final RootAttributes roots;
  private final MergeArchive merges;
  private final ClusterEndpoint local;
  private final ClusterEndpoint remote;
  private final SyncPair pair;

  /// Whether both sides stored the sharing of entries when the last pass started.
  private volatile boolean carriesSharing;

  /// The settings of a pair of namespaces. They may differ each time it is opened.
  ///
  /// @param conflicts returns the policy for a path
  /// @param bytesPerSecond limit on file content in both directions together; 0 for none
  /// @param firstName labels conflict copies of the first namespace's versions
  /// @param secondName labels conflict copies of the second namespace's versions
  public record Options(
      Function<String, ConflictPolicy> conflicts,
      long bytesPerSecond,
      String firstName,
      String secondName) {}

  private interface PassCall {
    SyncReport run() throws IOException;
  }

  private TwoWayReplicator(
      MirrorSide one, MirrorSide two, Path stateFile, Options options, SyncListener listener)
      throws IOException {
    first = SharingFilter.of(one, () -> carriesSharing);
    second = SharingFilter.of(two, () -> carriesSharing);
    state = SyncState.open(stateFile, RecordCipher.NONE);
    roots = new RootAttributes(first, second, state, listener);
    merges = new MergeArchive(stateFile.resolveSibling("merged"), listener);
    local =
        ClusterEndpoint.exact(second.client(), "/" + second.namespace(), second.accounts(), merges);
    remote =
        ClusterEndpoint.exact(first.client(), "/" + first.namespace(), first.accounts(), merges);
    SyncOptions everything =
        new SyncOptions(
            Direction.BOTH,
            options.conflicts(),
            List.of(),
            "",
            options.bytesPerSecond(),
            options.secondName(),
            options.firstName(),
            true,
            Optional.empty());
    pair = new SyncPair(local, remote, state, everything, listener);
  }

  /// Opens or creates the state, without contacting a cluster. The clients stay open after
  /// [#close].
  ///
  /// @param first the side whose version keeps the name in a conflict, by default
  /// @param stateFile in a private directory; the inputs of merges are kept beside it, in `merged`
  public static TwoWayReplicator open(
      MirrorSide first, MirrorSide second, Path stateFile, Options options, SyncListener listener)
      throws IOException {
    return new TwoWayReplicator(first, second, stateFile, options, listener);
  }

  private synchronized SyncReport run(PassCall pass) throws IOException {
    merges.expire();
    try {
      carriesSharing = first.rootSharing().isPresent() && second.rootSharing().isPresent();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
    roots.reconcile();
    SyncReport report = pass.run();
    roots.store();
    return report;
  }

  @Override
  public SyncReport sync(Scan scan) throws IOException {
    return run(() -> syncPair(scan));
  }

  /// No change feed reports the sharing that earlier passes had to leave out.
  private SyncReport syncPair(Scan scan) throws IOException {
    String carried = String.valueOf(carriesSharing);
    boolean known = carried.equals(storedSharing());
    SyncReport report = pair.sync(known ? scan : Scan.FULL);
    if (!carried.equals(storedSharing())) {
      state.update(() -> state.setProperty(SHARING, SHARING, carried));
    }
    return report;
  }

  private String storedSharing() throws IOException {
    try {
      return state.properties(SHARING).getOrDefault(SHARING, "false");
    } catch (Database.CorruptException e) {
      return ""; // The pass replaces the state.
    }
  }

  /// Runs a pass that carries out the deletions that the last pass reported.
  public SyncReport confirmDeletions() throws IOException {
    return run(pair::confirm);
  }

  /// Runs a pass that undoes the deletions that the last pass reported, by copying the files back.
  public SyncReport restoreDeletions() throws IOException {
    return run(pair::restoreDeletions);
  }

  /// Returns the problems of the last pass, without contacting a cluster.
  public List<Problem> problems() throws IOException {
    return pair.problems();
  }

  /// Like [TreeComparison#compare], and then runs a pass, so that changes that were only waiting
  /// for one do not count as differences.
  public Verification verify(long bytesPerSecond, SyncListener listener) throws IOException {
    return new TreeComparison(first, second, Optional.empty(), bytesPerSecond, listener)
        .run(() -> sync(Scan.RETRY));
  }

  /// Counts the unsent changes of the second namespace.
  @Override
  public Backlog localBacklog() throws IOException {
    return pair.localBacklog();
  }

  /// Returns the unresolved conflicts as of the last pass, without contacting a cluster.
  @Override
  public List<Conflict> conflicts() throws IOException {
    return pair.conflicts();
  }

  /// Resolves a conflict and runs a pass. A discarded version is deleted like any other file.
  ///
  /// @param path the contested path or its conflict copy, relative to the namespace
  /// @throws IllegalArgumentException unless the path identifies exactly one conflict
  /// @throws IOException if a conflict copy would replace a file of another owner
  public synchronized SyncReport resolve(String path, Conflict.Choice choice) throws IOException {
    pair.resolve(path, choice);
    return sync(Scan.RETRY);
  }

  @Override
  public void watch(Runnable onChange) {
    pair.watch(onChange);
  }

  @Override
  public void cancel() {
    pair.cancel();
  }

  /// Waits for a running pass and releases the state.
  @Override
  public synchronized void close() throws IOException {
    local.close();
    remote.close();
    state.close();
  }
}
