package io.skerry.sync.internal.engine;

import io.skerry.sync.Backlog;
import io.skerry.sync.Conflict;
import io.skerry.sync.MassDeletion;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncLoop;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.Restrictions;
import io.skerry.sync.internal.engine.failover.OlderCopy;
import io.skerry.sync.internal.engine.guard.CopiedRoot;
import io.skerry.sync.internal.engine.guard.ExposureGuard;
import io.skerry.sync.internal.engine.guard.RewrittenFiles;
import io.skerry.sync.internal.engine.pair.CancellableParallel;
import io.skerry.sync.internal.engine.pair.ConflictRegistry;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassMode;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.pair.RollbackGuard;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.engine.scan.Scanner;
import io.skerry.sync.internal.engine.scan.Selection;
import io.skerry.sync.internal.engine.scan.Verifier;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Synchronizes two endpoints. Thread-safe; all calls except [#cancel] and [#watch] wait for a
/// running pass. The process may end at any time without losing an edit.
///
/// Calls throw `OfflineException` if they need an endpoint that is unreachable, another
/// `IOException` if a root or the state is unusable, and `CancellationException` after [#cancel].
public final class SyncPair implements SyncLoop.Target {
  private static final String GROUP = "pair";
  private static final String ROOTS = "roots";
  private static final String SELECTION = "selection";
  private static final String UNFINISHED = "unfinished";
  static final String UNION =
      "combining both sides without deleting anything, so files that only one side has deleted"
          + " return";
  private static final int MAX_HINTS = 20_000;
  private static final int MAX_SERVER_CHANGES = 10;

  private final PairContext pair;
  private final SyncState state;
  private final SyncListener listener;
  private int newEntriesPerRound = Pass.NEW_ENTRIES_PER_ROUND;

  // Hints that have been taken from the endpoints but not yet handled by a finished pass.
  private final Set<String> dirty = new HashSet<>();
  private final Set<Side> whole = EnumSet.noneOf(Side.class);
  private final Map<Side, String> cursors = new EnumMap<>(Side.class);

  /// Creates a pair without any I/O. The caller closes the endpoints and the state.
  public SyncPair(
      Endpoint local,
      Endpoint remote,
      SyncState state,
      SyncOptions options,
      SyncListener listener) {
    this.pair =
        new PairContext(
            local, remote, state, options, new CancellableParallel(options.concurrent()));
    this.state = state;
    this.listener = listener;
  }

  /// Lets tests divide small trees into several rounds.
  synchronized void setNewEntriesPerRound(int entries) {
    newEntriesPerRound = entries;
  }

  /// Runs one of a series of passes. Failures of single paths are in the report. While some changes
  /// await confirmation, further ones are [queued][Problem.Kind#QUEUED].
  @Override
  public SyncReport sync(Scan scan) throws IOException {
    return run(scan, PassMode.UNATTENDED);
  }

  /// Runs a single pass whose report the caller shows to the user. It queues nothing, and waits up
  /// to 30 seconds for files that are still being written.
  public SyncReport syncOnce(MassDeletion decision) throws IOException {
    return run(
        Scan.RETRY,
        switch (decision) {
          case HOLD -> PassMode.ATTENDED;
          case CONFIRM -> PassMode.CONFIRM_IN_ADVANCE;
          case RESTORE -> PassMode.RESTORE_IN_ADVANCE;
        });
  }

  /// Runs a pass that carries out the changes that the last pass reported as DELETION or EXPOSED,
  /// and no others that need confirmation.
  public SyncReport confirm() throws IOException {
    return run(Scan.RETRY, PassMode.CONFIRM);
  }

  /// Runs a pass that undoes the deletions that the last pass reported, by copying the files back
  /// from the other side.
  public SyncReport restoreDeletions() throws IOException {
    return run(Scan.RETRY, PassMode.RESTORE);
  }

  /// Returns the problems of the last pass. Works offline.
  public synchronized List<Problem> problems() throws IOException {
    return List.copyOf(state.problems().values());
  }

  /// Reports what a pass would do, without changing the endpoints or the state.
  public synchronized SyncReport dryRun() throws IOException {
    return pair.parallel()
        .cancellable(() -> {
          String roots = roots();
          if (relocation(roots).isEmpty()) {
            return preview(roots);
          }
          try (SyncState copy = state.copy()) {
            SyncPair trial =
                new SyncPair(pair.local(), pair.remote(), copy, pair.options(), listener);
            trial.follow(roots);
            return trial.preview(roots);
          }
        });
  }

  private SyncReport preview(String roots) throws IOException {
    try (SyncState empty = SyncState.inMemory()) {
      checkReplacement(roots);
      String known = state.properties(GROUP).getOrDefault(ROOTS, "");
      boolean usable = isBaseUsable(roots);
      if (!usable) {
        olderCopy(known, roots).store(empty);
      }
      return new Pass(
              usable ? pair : pair.withState(empty),
              listener,
              PassMode.DRY_RUN,
              () -> {},
              newEntriesPerRound)
          .run(Set.of(""), Set.of());
    }
  }

  /// Reads and hashes all selected files on both sides. Changes nothing.
  public synchronized Verification verify() throws IOException {
    return pair.parallel()
        .cancellable(() -> {
          try (SyncState empty = SyncState.inMemory()) {
            String roots = roots();
            Verification result = Verifier.verify(pair.withState(empty), listener);
            checkRoots(roots);
            return result;
          }
        });
  }

  /// Counts the unsent local changes, without contacting the remote side.
  @Override
  public synchronized Backlog localBacklog() throws IOException {
    pair.local().identity();
    collectHints(Side.LOCAL);
    Set<String> scope = new HashSet<>(whole.contains(Side.LOCAL) ? Set.of("") : dirty);
    scope.addAll(state.problems().keySet());
    Scanner scanner =
        new Scanner(
            pair,
            Side.LOCAL,
            Selection.read(pair),
            new PassTracker(pair, SyncListener.NONE),
            scope,
            Scanner.Observer.NONE);
    List<Entry> changed =
        scanner.scan().values().stream()
            .map(item -> item.on(Side.LOCAL))
            .filter(entry ->
                (entry.isPresent() || entry.isAbsent())
                    && pair.options().direction().modifies(Side.REMOTE))
            .toList();
    return new Backlog(changed.size(), changed.stream().mapToLong(Entry::size).sum());
  }

  /// Returns the unresolved conflicts, including copies made by other devices. Works offline.
  @Override
  public synchronized List<Conflict> conflicts() throws IOException {
    return new ConflictRegistry(pair).list();
  }

  /// Resolves a conflict locally; the next pass propagates the result. Works offline.
  ///
  /// @param path the contested path or the path of a conflict copy
  /// @throws IllegalArgumentException unless the path identifies exactly one conflict
  public synchronized void resolve(String path, Conflict.Choice choice) throws IOException {
    dirty.addAll(new ConflictRegistry(pair).resolve(path, choice));
  }

  /// Returns the last [position][Endpoint#position] of the remote side; empty if there is none.
  public String remotePosition() throws IOException {
    return RollbackGuard.position(state, Side.REMOTE);
  }

  /// Makes the next pass treat the local side as a copy, because an older state was restored in it.
  public static void markRestored(SyncState state) throws IOException {
    String known = state.properties(GROUP).get(ROOTS);
    if (known != null) {
      state.update(() -> state.setProperty(GROUP, ROOTS, "restored\n" + remoteRoot(known)));
    }
  }

  /// Discards the base. The next pass forms the union of both sides and deletes nothing.
  public synchronized void reset() throws IOException {
    try {
      ExposureGuard.clearBase(state);
    } catch (Database.CorruptException e) {
      state.replaceDamaged();
    }
  }

  /// Calls `onChange`, on any thread, whenever an endpoint may have changed.
  @Override
  public void watch(Runnable onChange) {
    pair.local().watch(onChange, Selection.watchFilter(pair));
    pair.remote().watch(onChange);
  }

  /// Aborts the running pass and all later ones.
  @Override
  public void cancel() {
    pair.parallel().cancel();
  }

  private synchronized SyncReport run(Scan scan, PassMode mode) throws IOException {
    return pair.parallel()
        .cancellable(() -> {
          try {
            return runPass(scan, mode);
          } catch (Database.CorruptException e) {
            listener.notice("the sync state is damaged");
            state.replaceDamaged();
            return runPass(scan, mode);
          } catch (IOException e) {
            if (!hasRelocated(e)) {
              throw e;
            }
            return runPass(scan, mode);
          }
        });
  }

  /// Returns whether a pass has failed because the remote side has moved in the meantime.
  private boolean hasRelocated(IOException failure) {
    try {
      Relocatable remote = pair.remote().relocatable().orElse(null);
      return remote != null
          && !(failure instanceof InterruptedIOException)
          && (remote.hasMoved()
              || (!(failure instanceof OfflineException) && relocation(roots()).isPresent()));
    } catch (IOException e) {
      return false;
    }
  }

  private Optional<Relocation> relocation(String roots) throws IOException {
    String known = state.properties(GROUP).get(ROOTS);
    Optional<Relocatable> remote = pair.remote().relocatable();
    return known == null || remote.isEmpty()
        ? Optional.empty()
        : remote.get().relocation(remoteRoot(known), remoteRoot(roots), remotePosition());
  }

  /// Carries the base over if the remote side has moved to a mirror or was rolled back, and returns
  /// whether it has.
  private boolean follow(String roots) throws IOException {
    Relocation relocation = relocation(roots).orElse(null);
    if (relocation == null) {
      return false;
    }
    // While changes are unsettled, the base mixes the states of two primaries.
    boolean usable =
        relocation.sequence() == Relocation.COMPLETE
            || (relocation.sequence() != Relocation.UNKNOWN
                && state.lostChanges().isEmpty()
                && !RewrittenFiles.isExpected(state));
    if (usable) {
      state.seenFrom(0);
      PassTracker tracker = new PassTracker(pair, listener);
      new Journal(pair.withoutGuards(), tracker)
          .recoverAfterRelocation(new ContentHasher(pair, tracker));
    }
    String known = state.properties(GROUP).getOrDefault(ROOTS, "");
    String local = known.substring(0, known.lastIndexOf('\n') + 1);
    state.update(() -> {
      if (usable) {
        state.relocate(relocation);
      } else {
        ExposureGuard.clearBase(state);
        RewrittenFiles.expect(state);
      }
      Restrictions.relocate(state);
      RollbackGuard.restart(
          state, Side.REMOTE, relocation.isRollback() ? relocation.snapshot() : "");
      state.setProperty(GROUP, UNFINISHED, "");
      state.setProperty(GROUP, ROOTS, local + remoteRoot(roots));
    });
    listener.notice(
        (relocation.isRollback()
                ? "the cluster was restored to an earlier state"
                : "the primary is now site " + relocation.site())
            + (usable ? "" : ", and it is unknown which changes it has received; " + UNION));
    return true;
  }

  private SyncReport runPass(Scan scan, PassMode mode) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return attemptPass(scan, mode);
      } catch (RollbackGuard.ServerChangedException e) {
        if (attempt == MAX_SERVER_CHANGES) {
          throw e;
        }
      }
    }
  }

  private SyncReport attemptPass(Scan scan, PassMode mode) throws IOException {
    String roots = roots();
    if (!roots.equals(state.properties(GROUP).get(ROOTS))) {
      follow(roots);
    }
    collectHints(Side.LOCAL);
    collectHints(Side.REMOTE);
    pair.guards().forEach(RollbackGuard::startPass);
    pair.remote().relocatable().ifPresent(tree -> state.seenFrom(tree.sequence()));
    boolean usable = isBaseUsable(roots);
    if (!usable && follow(roots)) { // A rollback of the disks has kept the root's identity.
      return runPass(scan, mode);
    }
    Map<String, String> stored = adopt(roots, usable);
    String selection = Selection.read(pair).fingerprint();
    if (scan == Scan.FULL
        || stored.containsKey(UNFINISHED)
        || !selection.equals(stored.get(SELECTION))) {
      dirty.add("");
    }
    if (scan != Scan.CHANGES || !whole.isEmpty()) {
      dirty.addAll(state.problems().keySet());
    }
    Pass pass =
        new Pass(
            pair,
            listener,
            mode,
            () -> {
              checkRoots(roots);
              pair.advancePositions();
              // Hints describe changes to the endpoints, but not those that this pass makes to the
              // base.
              store(stored, UNFINISHED, "");
            },
            newEntriesPerRound);
    SyncReport report = pass.run(dirty, whole);
    finish(stored, selection, report);
    return report;
  }

  private boolean isBaseUsable(String roots) throws IOException {
    String known = state.properties(GROUP).getOrDefault(ROOTS, "");
    return (roots.equals(known) || isCopy(known, roots)) && !pair.isRolledBack();
  }

  /// Adapts or discards a base that describes other roots, and returns the pair's properties.
  private Map<String, String> adopt(String roots, boolean usable) throws IOException {
    checkReplacement(roots);
    String known = state.properties(GROUP).getOrDefault(ROOTS, "");
    if (!usable) {
      OlderCopy copy = olderCopy(known, roots);
      if (!copy.isEmpty()) {
        listener.notice(
            "the folder was restored from a backup or is an old copy; applying the changes"
                + " since then, and uploading any files that were never synchronized");
      } else if (!known.isEmpty()) {
        listener.notice("one side was replaced or restored from a backup; " + UNION);
      } else if (!pair.local().list("").isEmpty() && !pair.remote().list("").isEmpty()) {
        listener.notice("there is no record of an earlier sync; " + UNION);
      }
      state.update(() -> {
        ExposureGuard.clearBase(state);
        Restrictions.relocate(state);
        copy.store(state);
        state.setProperty(GROUP, ROOTS, roots);
      });
    } else if (!roots.equals(known)) {
      listener.notice(
          "the folder was copied or restored; comparing its files with the last sync,"
              + " and uploading any that it does not know");
      state.update(() -> {
        CopiedRoot.markUnverified(state, "");
        state.setProperty(GROUP, UNFINISHED, "");
        state.setProperty(GROUP, ROOTS, roots);
      });
    }
    return state.properties(GROUP);
  }

  /// Returns whether only the local root differs, and is one that carries the base with it.
  private boolean isCopy(String known, String roots) {
    return pair.local().isHashing() && remoteRoot(known).equals(remoteRoot(roots));
  }

  private OlderCopy olderCopy(String known, String roots) throws IOException {
    return isCopy(known, roots) ? OlderCopy.recognize(pair) : OlderCopy.unrelated();
  }

  private void finish(Map<String, String> stored, String selection, SyncReport report)
      throws IOException {
    state.update(() -> {
      state.setProblems(report.problems());
      store(stored, SELECTION, selection);
      for (Map.Entry<Side, String> cursor : cursors.entrySet()) {
        store(stored, cursor.getKey().name(), cursor.getValue());
      }
      state.removeProperty(GROUP, UNFINISHED);
    });
    pair.local().retainUnfinished(report.problems().stream().map(Problem::path).toList());
    dirty.clear();
    whole.clear();
  }

  private static boolean areUsable(Set<String> hints, int others) {
    return others + hints.size() <= MAX_HINTS && hints.stream().allMatch(TreePath::isValid);
  }

  private void store(Map<String, String> stored, String name, String value) throws IOException {
    if (!value.equals(stored.put(name, value))) {
      state.setProperty(GROUP, name, value);
    }
  }

  private void collectHints(Side side) throws IOException {
    String cursor = cursors.get(side);
    Endpoint.Hints hints =
        pair.on(side)
            .changes(
                cursor != null ? cursor : state.properties(GROUP).getOrDefault(side.name(), ""));
    cursors.put(side, hints.cursor());
    if (!areUsable(hints.paths(), dirty.size())) {
      whole.add(side);
    } else {
      dirty.addAll(hints.paths());
    }
  }

  private String roots() throws IOException {
    return pair.local().identity() + "\n" + pair.remote().identity();
  }

  private void checkReplacement(String roots) throws IOException {
    String known = state.properties(GROUP).get(ROOTS);
    if (known != null && !known.equals(roots)) {
      pair.remote().checkReplacement(remoteRoot(known), remoteRoot(roots));
    }
  }

  private static String remoteRoot(String roots) {
    return roots.substring(roots.lastIndexOf('\n') + 1);
  }

  private void checkRoots(String expected) throws IOException {
    if (!roots().equals(expected)) {
      throw new RollbackGuard.RolledBackException();
    }
  }
}
