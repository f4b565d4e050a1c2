package io.skerry.mirror.rounds;

import io.skerry.client.error.SkerryException;
import io.skerry.mirror.access.AccessRelay;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkConflictRules;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.namespace.SnapshotReplicator;
import io.skerry.sync.namespace.TreeComparison;
import io.skerry.sync.namespace.TwoWayReplicator;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Runs the one-way rounds or two-way passes of a link. One thread runs them; any thread may cancel
/// a round, compare the sides or report divergent paths.
public final class Rounds implements Closeable {
  /// What an open replicator was configured with.
  private record Setup(Side source, long bytesPerSecond, Map<String, String> options) {
    static Setup of(Side source, Settings settings) {
      return new Setup(source, settings.bytesPerSecond(), settings.options());
    }
  }

  private final Link link;
  private final LinkProgress progress;
  private final AccessRelay access;
  private final RecoveryPoints recoveryPoints;
  private final UpgradeMonitor upgrades;
  private final Set<String> divergent = ConcurrentHashMap.newKeySet();

  private boolean merged;

  // Guarded by this. The setup is null after a cancellation.
  private @Nullable Setup setup;
  private @Nullable SnapshotReplicator oneWay;
  private @Nullable TwoWayReplicator twoWay;

  public Rounds(Link link, LinkProgress progress, AccessRelay access) {
    this.access = access;
    this.link = link;
    this.progress = progress;
    this.recoveryPoints = new RecoveryPoints(link);
    this.upgrades = new UpgradeMonitor(link);
  }

  /// Copies a new snapshot of `from`. If that is complete, it becomes the recovery point.
  ///
  /// @throws IOException also if a path could not be copied
  public SyncReport copy(Side from) throws IOException {
    SnapshotReplicator replicator = openOneWay(from);
    upgrades.roundStarted();
    progress.roundStarted();
    SyncReport report =
        recoveryPoints.advance(
            from,
            (snapshot, common) -> {
              if (needsRepair()) {
                replicator.invalidate(takeDivergent());
              }
              return replicate(replicator, snapshot, common);
            });
    progress.roundEnded(report.problems(), 0);
    requireNone(report.problems());
    return report;
  }

  /// Imports the accounts after the snapshot was taken, so that they include all of its owners.
  private SyncReport replicate(
      SnapshotReplicator replicator, String snapshot, Optional<String> common) throws IOException {
    if (common.isEmpty()) {
      // Nobody could use a new replica without its accounts and roles.
      access.exchange();
    } else {
      access.attempt();
    }
    boolean replaced = access.accounts().hasReplacedIds();
    SyncReport report = replicator.replicate(snapshot, replaced ? Optional.empty() : common);
    access.accounts().roundEnded(report.isComplete());
    return report;
  }

  /// Runs a two-way pass. See [#failures] for the paths that it could not synchronize.
  ///
  /// @param retry whether to include the paths that failed earlier
  public SyncReport merge(boolean retry) throws IOException {
    TwoWayReplicator replicator = openTwoWay();
    if (merged) {
      access.attempt();
    } else {
      // No file may reach a side that has not received the other's restrictions.
      access.exchange();
      merged = true;
    }
    Scan scan = retry ? Scan.RETRY : Scan.CHANGES;
    upgrades.roundStarted();
    progress.roundStarted();
    SyncReport report = replicator.sync(takeDivergent().isEmpty() ? scan : Scan.FULL);
    progress.roundEnded(failures(report), replicator.conflicts().size());
    return report;
  }

  /// Leaves out conflicts, which are counted separately, and files that changed during the pass.
  public static List<Problem> failures(SyncReport report) {
    return report.problems().stream()
        .filter(it -> it.kind() != Problem.Kind.CONFLICT && it.kind() != Problem.Kind.BUSY)
        .toList();
  }

  public static void requireNone(List<Problem> problems) throws IOException {
    if (!problems.isEmpty()) {
      throw new IOException(describe(problems));
    }
  }

  public static String describe(List<Problem> problems) {
    List<Problem> held =
        problems.stream().filter(it -> it.kind() == Problem.Kind.DELETION).toList();
    if (!held.isEmpty()) {
      return "a mass deletion or rewrite is held back ("
          + held.get(0).path()
          + (held.size() > 1 ? " and " + (held.size() - 1) + " more" : "")
          + ": "
          + held.get(0).message()
          + "); carry it out with skerry mirror confirm, or undo it with skerry mirror confirm"
          + " --restore";
    }
    return problems.isEmpty()
        ? ""
        : "cannot mirror "
            + describe(problems.get(0))
            + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "");
  }

  public static String describe(Problem problem) {
    return (problem.path().isEmpty() ? "." : problem.path()) + ": " + problem.message();
  }

  /// Reads and hashes both sides while rounds continue. One comparison may run at a time.
  public Verification compare(long bytesPerSecond) throws IOException {
    if (link.local().row().role() == Role.PEER) {
      return openTwoWay().verify(bytesPerSecond, SyncListener.NONE);
    }
    Side target =
        link.rows()
            .find(Role.REPLICA)
            .orElseThrow(
                () -> new IOException("neither side is a replica; see skerry mirror status"));
    try {
      return TreeComparison.compare(
          link.on(target.other()).tree(),
          link.on(target).tree(),
          Optional.of(recoveryPoints.pin(target)),
          bytesPerSecond,
          SyncListener.NONE);
    } finally {
      recoveryPoints.unpin();
    }
  }

  /// Carries out or undoes the reported deletions, and returns a message for the user.
  public String confirmDeletions(boolean restore) throws IOException {
    if (openTwoWay().problems().stream().noneMatch(it -> it.kind() == Problem.Kind.DELETION)) {
      requireNone(
          failures(merge(true)).stream().filter(it -> it.kind().awaitsConfirmation()).toList());
      return "no deletion is waiting for confirmation";
    }
    SyncReport report = restore ? openTwoWay().restoreDeletions() : openTwoWay().confirmDeletions();
    if (!failures(report).isEmpty()) {
      throw new IOException("the decision was applied, but " + describe(failures(report)));
    }
    return restore
        ? "restored the files whose change was held back; recover any that were changed before"
            + " the hold with skerry versions, trash or snapshot"
        : "made the changes on the other side too";
  }

  /// Makes the next round examine these paths again.
  public void repair(Collection<String> paths) {
    divergent.addAll(paths);
  }

  /// Looks for the changes that no change feed reports.
  public void poll() throws SkerryException {
    upgrades.poll();
    snapshots().poll();
  }

  /// Returns whether [#poll] has found something to copy.
  public boolean hasChanges() {
    return upgrades.hasChanges() || snapshots().hasChanges();
  }

  public SnapshotCopier snapshots() {
    return recoveryPoints.snapshots();
  }

  public boolean needsRepair() {
    return !divergent.isEmpty();
  }

  private Set<String> takeDivergent() {
    Set<String> paths = Set.copyOf(divergent);
    divergent.removeAll(paths);
    return paths;
  }

  private synchronized SnapshotReplicator openOneWay(Side from) throws IOException {
    Setup wanted = Setup.of(from, link.rows().settings());
    if (oneWay == null || !wanted.equals(setup)) {
      close();
      oneWay =
          SnapshotReplicator.open(
              link.on(from).tree(),
              link.on(from.other()).tree(),
              link.directory().stateFile(),
              wanted.bytesPerSecond(),
              progress);
      setup = wanted;
    }
    return oneWay;
  }

  private synchronized TwoWayReplicator openTwoWay() throws IOException {
    if (link.rows().settings().paused()) {
      throw new IOException(MirrorPlanner.pausedMessage(link.directory().name()));
    }
    Setup wanted = Setup.of(Side.LOCAL, link.rows().settings());
    if (twoWay == null || !wanted.equals(setup)) {
      close();
      twoWay =
          TwoWayReplicator.open(
              link.remote().tree(),
              link.local().tree(),
              link.directory().stateFile(),
              options(wanted),
              progress);
      setup = wanted;
    }
    return twoWay;
  }

  private TwoWayReplicator.Options options(Setup wanted) {
    return new TwoWayReplicator.Options(
        LinkConflictRules.load(wanted.options()),
        wanted.bytesPerSecond(),
        link.label(Side.REMOTE),
        link.label(Side.LOCAL));
  }

  /// Aborts the running round if the rows no longer call for it.
  public synchronized void cancelIfObsolete() {
    if (setup != null) {
      LinkRows rows = link.rows();
      Step step = MirrorPlanner.next(rows);
      boolean copies =
          switch (step.action()) {
            case ONE_WAY, TWO_WAY, CATCH_UP, LAST_ROUND -> true;
            case UPDATE, RESCUE, PAUSED, BLOCKED -> false;
          };
      if (!copies
          || !rows.local().held()
          || !rows.remote().held()
          || !setup.equals(Setup.of(step.side(), rows.settings()))) {
        cancel();
      }
    }
  }

  /// Aborts the running round with a `CancellationException`. Later rounds are not affected.
  public synchronized void cancel() {
    setup = null;
    if (oneWay != null) {
      oneWay.cancel();
    }
    if (twoWay != null) {
      twoWay.cancel();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    Closeable open = oneWay != null ? oneWay : twoWay;
    cancel();
    oneWay = null;
    twoWay = null;
    if (open != null) {
      open.close();
    }
  }
}
