package io.skerry.sync.internal.engine.pair;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.pacing.BandwidthLimiter;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.Conflict;
import io.skerry.sync.EntryType;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Collects the results of a pass, informs the listener and limits the bandwidth. Thread-safe.
public final class PassTracker {
  private final PairContext pair;
  private final SyncListener listener;
  private final BandwidthLimiter limiter;
  private final NavigableMap<String, Problem> problems;
  private final Set<String> failed = new HashSet<>();
  private final Set<String> earlierProblems;
  private final Set<String> denied = ConcurrentHashMap.newKeySet();
  private final Set<Applied> applied = ConcurrentHashMap.newKeySet();
  private final Map<String, String> remoteCopies = new ConcurrentHashMap<>();
  private final Set<String> followUp = new HashSet<>();
  private final Counts uploaded = new Counts();
  private final Counts downloaded = new Counts();
  private final Set<Conflict> conflicts = new HashSet<>();
  private final Set<String> ignored = new HashSet<>();
  private volatile Map<String, Entry> unsettled = Map.of();
  private long merged;
  private long entries;
  private long totalEntries;
  private long bytes;
  private long totalBytes;

  private record Applied(Step.Kind kind, Side target, String path) {}

  private static final class Counts {
    long files;
    long bytes;
    long directories;
    long moved;
    long deleted;
    long attributes;

    SyncReport.Totals totals() {
      return new SyncReport.Totals(files, bytes, directories, moved, deleted, attributes);
    }
  }

  public PassTracker(PairContext pair, SyncListener listener) throws IOException {
    this.pair = pair;
    this.listener = listener;
    this.limiter = new BandwidthLimiter(pair.options().bytesPerSecond());
    this.problems = pair.state().problems();
    earlierProblems = Set.copyOf(problems.keySet());
  }

  /// Drops the problems that a scan of `scope` on both sides will find again if they persist.
  public synchronized void startRound(Set<String> scope) {
    problems.keySet().removeIf(path -> TreePath.isWithinAny(path, scope));
    failed.clear();
    applied.clear();
    followUp.clear();
  }

  /// Returns an UNKNOWN entry for each path where the outcome of a change cannot be determined yet.
  public Map<String, Entry> unsettled() {
    return unsettled;
  }

  public void setUnsettled(Map<String, Entry> entries) {
    unsettled = entries;
  }

  /// Requests another round for a subtree.
  public synchronized void revisit(String path) {
    followUp.add(path);
  }

  public synchronized Set<String> followUp() {
    return new HashSet<>(followUp);
  }

  public synchronized void problem(Problem problem) {
    problems.put(problem.path(), problem);
  }

  public synchronized Set<String> problemPaths() {
    return new HashSet<>(problems.keySet());
  }

  /// Counts a local entry that an ignore file excludes.
  public synchronized void ignored(String path) {
    ignored.add(path);
  }

  /// Returns whether an earlier pass has reported a problem at a path.
  public boolean hadProblem(String path) {
    return earlierProblems.contains(path);
  }

  /// Returns whether a cluster has refused the user access to a path.
  public boolean isDenied(String path) {
    return denied.contains(path);
  }

  /// Returns whether a path and its ancestors have no problem that needs the user's attention.
  public synchronized boolean isTransient(String path) {
    Problem problem = problems.get(path);
    return (problem == null || problem.kind() == Problem.Kind.BUSY)
        && (path.isEmpty() || isTransient(TreePath.parent(path)));
  }

  /// Returns whether this round has carried out a step.
  public boolean isApplied(Step.Kind kind, Side target, String path) {
    return applied.contains(new Applied(kind, target, path));
  }

  /// Records a failed step. Throws `failure` if it ends the pass.
  public synchronized void fail(Item item, IOException failure) throws IOException {
    Problem.Kind kind =
        failure instanceof StaleEntryException || failure instanceof OpenFiles.StillWrittenException
            ? Problem.Kind.BUSY
            : Problem.Kind.ERROR;
    problem(item.problem(kind, unreadable(item.path(), failure).detail()));
    Entry local = item.on(Side.LOCAL);
    Entry remote = item.on(Side.REMOTE);
    if (!local.sameContent(remote)
        || local.attributes().differsInAccess(remote.attributes())
        || (local.isDirectory()
            && Arrays.stream(Side.values())
                .anyMatch(side ->
                    AttributeMerge.restricts(
                        item.base().on(side).attributes(), item.on(side).attributes())))) {
      failed.add(item.path());
    }
  }

  /// Returns the entry for a path that could not be read. Throws `failure` if it ends the pass.
  public Entry unreadable(String path, IOException failure) throws IOException {
    if (failure instanceof StaleEntryException) {
      revisit(path);
    } else if (failure.getCause() instanceof SkerryException e
        && e.errorCode() == ErrorCode.PERMISSION_DENIED) {
      if (denied.add(path) && !hadProblem(path)) {
        revisit(path); // It may have just become private, which is no error.
      }
    }
    return Entry.unknown(pair.describe(path, failure));
  }

  /// Returns whether this round failed to create or protect the path or an ancestor.
  public synchronized boolean isBlocked(String path) {
    return !failed.isEmpty() && TreePath.isWithinAny(path, failed);
  }

  /// Postpones a change of a directory if an entry in it has a problem.
  ///
  /// @param change a past participle, for the message
  public synchronized boolean postpone(Item item, String change) {
    Map.Entry<String, Problem> below = problems.ceilingEntry(item.path() + '/');
    if (below == null || !TreePath.isWithin(below.getKey(), item.path())) {
      return false;
    }
    problem(
        item.problem(
            below.getValue().kind(),
            "not " + change + ", because an entry in it is not synchronized"));
    if (followUp.contains(below.getKey())) {
      revisit(item.path());
    }
    return true;
  }

  public void changed(Step step) {
    applied.add(new Applied(step.kind(), step.target(), step.path()));
    SyncListener.Action action =
        switch (step.kind()) {
          case DELETE -> SyncListener.Action.DELETE;
          case ATTRIBUTES -> SyncListener.Action.ATTRIBUTES;
          case MERGE -> SyncListener.Action.MERGE;
          default ->
              step.expected().isAbsent() ? SyncListener.Action.CREATE : SyncListener.Action.UPDATE;
        };
    Entry subject = step.kind() == Step.Kind.DELETE ? step.expected() : step.source();
    changed(
        new SyncListener.Change(
            step.target(), action, subject.type().toEntryType(), step.path(), ""));
  }

  public void changed(Move move) {
    if (!move.isDone()) {
      changed(
          new SyncListener.Change(
              move.target(),
              SyncListener.Action.MOVE,
              move.from().base().local().type().toEntryType(),
              move.to().path(),
              move.from().path()));
    }
  }

  private synchronized void changed(SyncListener.Change change) {
    Counts counts = counts(change.target());
    switch (change.action()) {
      case CREATE, UPDATE -> {
        if (change.type() == EntryType.DIRECTORY) {
          counts.directories++;
        } else {
          counts.files++;
        }
      }
      case ATTRIBUTES -> counts.attributes++;
      case MOVE -> counts.moved++;
      case DELETE -> counts.deleted++;
      case MERGE -> merged++;
    }
    listener.changed(change);
  }

  public synchronized void conflict(Conflict conflict) {
    if (conflicts.add(conflict)) {
      listener.conflict(conflict);
    }
  }

  public synchronized void notice(String message) {
    listener.notice(message);
  }

  /// Starts a stage of work, and counts the earlier stages as finished.
  public synchronized void expect(long moreEntries, long moreBytes) {
    entries = totalEntries;
    bytes = totalBytes;
    totalEntries += moreEntries;
    totalBytes += moreBytes;
    advance(0, 0);
  }

  public synchronized void advance(long moreEntries, long moreBytes) {
    entries = Math.min(totalEntries, entries + moreEntries);
    bytes = Math.min(totalBytes, bytes + moreBytes);
    if (totalEntries > 0) {
      listener.progress(entries, totalEntries, bytes, totalBytes);
    }
  }

  /// Counts content that travels towards `target`, and waits as long as the limit requires.
  public void transfer(Side target, long length) throws InterruptedIOException {
    pair.parallel().checkCancelled();
    count(target, length);
    limiter.acquire(length);
  }

  public synchronized void count(Side target, long length) {
    counts(target).bytes += length;
  }

  private Counts counts(Side target) {
    return target == Side.LOCAL ? downloaded : uploaded;
  }

  /// Returns the conflict copies that this pass has made on the remote side, by original.
  public Map<String, String> remoteCopies() {
    return remoteCopies;
  }

  public int appliedCount() {
    return applied.size();
  }

  public synchronized SyncReport report() {
    return new SyncReport(
        uploaded.totals(),
        downloaded.totals(),
        conflicts.size(),
        merged,
        ignored.size(),
        List.copyOf(problems.values()));
  }
}
