package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.Restrictions;
import io.skerry.sync.internal.engine.pair.Holds;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassMode;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.scan.IgnoreRules;
import io.skerry.sync.internal.engine.scan.IgnoredRemnants;
import io.skerry.sync.internal.engine.scan.Selection;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Applies the changes that others make to ignore files. A new rule takes effect at once. Local
/// files that lose the protection of a rule are *exposed*, and wait for confirmation.
///
/// Before a pass changes a local ignore file, it stores the former text. The user's own changes are
/// never stored, so they expose nothing.
public final class ExposureGuard {
  /// Properties from the path of an ignore file to its former texts, separated by NUL.
  private static final String FORMER = "former-rules";

  /// Properties whose names are the exposed paths.
  private static final String EXPOSED = "exposed";

  /// Properties whose names are the ignored paths that someone else has made deletable.
  private static final String RETAINED = "retained";

  /// Properties whose names are the paths that have lost their base by being excluded.
  private static final String SUSPENDED = "suspended";

  private final PairContext pair;
  private final SyncState state;
  private final PassTracker tracker;
  private final PassMode mode;
  private final Holds holds;
  private final Map<String, String> former;
  private final Set<String> exposed;
  private final Set<String> approved = new HashSet<>();
  private final Set<String> hidden = new TreeSet<>();

  /// The remote ignore files that this round has tried to read.
  private final Set<String> examined = new HashSet<>();

  /// The remote texts of the ignore files that this round will download, or an earlier one failed
  /// to.
  private final Map<String, String> incoming = new HashMap<>();

  public ExposureGuard(PairContext pair, PassTracker tracker, PassMode mode, Holds holds)
      throws IOException {
    this.pair = pair;
    this.state = pair.state();
    this.tracker = tracker;
    this.mode = mode;
    this.holds = holds;
    former = state.properties(FORMER);
    exposed = new HashSet<>(state.properties(EXPOSED).keySet());
  }

  /// Clears the state, except for the records that keep files private.
  public static void clearBase(SyncState state) throws IOException {
    state.clear(FORMER, EXPOSED, RETAINED, Restrictions.GROUP, Restrictions.REMOVED);
  }

  /// Returns the selection for a scan.
  public Selection selection() throws IOException {
    Selection current = Selection.read(pair);
    if (mode == PassMode.DRY_RUN) {
      return current.replacing(incoming);
    }
    return incoming.isEmpty() ? current : current.and(current.replacing(incoming));
  }

  /// Returns the selection before the changes of others.
  private Selection formerSelection() throws IOException {
    return Selection.read(pair).replacing(former);
  }

  /// Returns a judge of ignored entries under which nobody else can make an existing one deletable.
  public IgnoredRemnants.Rules remnantRules() throws IOException {
    Selection rules = selection().and(formerSelection());
    Set<String> retained = state.properties(RETAINED).keySet();
    return (path, entry) ->
        retained.contains(path) && rules.isExcludedBySharedRule(path, entry)
            ? IgnoreRules.Verdict.IGNORED
            : rules.verdict(path, entry);
  }

  /// Reads the ignore files that have changed remotely, so that they apply before they are
  /// downloaded.
  ///
  /// @return the directories to scan again on both sides, because their rules have changed
  public Set<String> readChanges(ItemTree tree, Set<String> scope) throws IOException {
    Set<String> directories = new HashSet<>();
    for (Item item : tree.all()) {
      if (!isIgnoreFile(item.path())) {
        continue;
      }
      String directory = TreePath.parent(item.path());
      if (!TreePath.isWithinAny(directory, scope)) {
        directories.add(directory);
      }
      if (pair.options().direction().modifies(Side.LOCAL)
          && !item.on(Side.REMOTE).sameVersion(item.base().remote())
          && tree.ancestors(item.path()).stream().allMatch(it -> it.on(Side.REMOTE).isDirectory())
          && examined.add(item.path())) {
        try {
          incoming.put(item.path(), IgnoreRules.read(pair.remote(), item.path()));
          directories.add(directory);
        } catch (IOException e) {
          pair.describe(item.path(), e); // The download reports the error.
        }
      }
    }
    return directories;
  }

  private boolean isIgnoreFile(String path) {
    return Selection.isIgnoreFile(pair.options(), path);
  }

  /// Returns whether repeating another device's rename could expose a local file. It is then
  /// synchronized as a copy and a deletion.
  public boolean forbids(Move move) throws IOException {
    String from = move.from().path();
    String to = move.to().path();
    if (isIgnoreFile(from) || isIgnoreFile(to)) {
      return true;
    }
    if (move.target() != Side.LOCAL || move.isDone() || !move.from().on(Side.LOCAL).isDirectory()) {
      return false;
    }
    Selection current = Selection.read(pair);
    return (!pair.options().ignoreFile().isEmpty() || !pair.options().subtrees().isEmpty())
        && (exposed.stream().anyMatch(path -> TreePath.isWithin(path, from))
            || exposes(
                current, formerSelection().and(current), current.afterMove(from, to), from, to));
  }

  /// A former rule protects only entries that are not synchronized yet, as in [#withhold].
  private boolean exposes(
      Selection current, Selection before, Selection after, String from, String to)
      throws IOException {
    for (Map.Entry<String, Entry> child : pair.local().list(from).entrySet()) {
      String source = TreePath.child(from, child.getKey());
      String target = TreePath.child(to, child.getKey());
      Entry entry = child.getValue();
      Selection rules = state.base(source).local().isPresent() ? current : before;
      if (!after.excludes(target, entry)
          && (rules.excludes(source, entry)
              || (entry.isDirectory() && exposes(current, before, after, source, target)))) {
        return true;
      }
    }
    return false;
  }

  /// Reports the exposed entries, and returns the tree with them ignored on both sides.
  public ItemTree withhold(ItemTree tree) throws IOException {
    if (pair.options().ignoreFile().isEmpty()) {
      return tree;
    }
    Selection before = formerSelection();
    Selection current = Selection.read(pair);
    Set<String> excluded = new HashSet<>(exposed);
    Set<String> withheld = new HashSet<>();
    List<Item> items = new ArrayList<>();
    for (Item item : tree.all()) {
      String path = item.path();
      Entry local = item.on(Side.LOCAL);
      if (local.isPresent() && wasExcluded(before, item)) {
        excluded.add(path);
      } else if (local.equals(Entry.ignored(""))) {
        noteIgnored(before, current, path);
      }
      if (TreePath.isWithinAny(path, withheld)) {
        continue;
      }
      boolean waits =
          local.isPresent()
              && !item.hasBase()
              && !local.sameContent(item.on(Side.REMOTE))
              && (TreePath.isWithinAny(path, excluded)
                  || exposed.contains(ConflictName.originalOfEachName(path)))
              && !TreePath.isWithinAny(path, approved)
              && pair.options().direction().modifies(Side.REMOTE)
              && hold(item);
      if (waits) {
        withheld.add(path);
      }
      Entry skipped = Entry.ignored("");
      items.add(waits ? item.with(Side.LOCAL, skipped).with(Side.REMOTE, Entry.ABSENT) : item);
    }
    return new ItemTree(items);
  }

  private boolean wasExcluded(Selection before, Item item) throws IOException {
    // A conflict that renames a directory can take an entry out of the reach of its rule.
    String original = ConflictName.originalOfEachName(item.path());
    try {
      return (!former.isEmpty() || !incoming.isEmpty() || !original.equals(item.path()))
          && (before.excludes(item.path(), item.on(Side.LOCAL))
              || (item.on(Side.REMOTE).isAbsent()
                  && before.excludes(original, item.on(Side.LOCAL))));
    } catch (IOException e) {
      pair.describe(item.path(), e);
      return true;
    }
  }

  private void noteIgnored(Selection before, Selection current, String path) throws IOException {
    try {
      Entry entry = pair.local().stat(path);
      if (entry.isPresent() && before.isExcludedBySharedRule(path, entry)) {
        tracker.ignored(path);
        if (!(incoming.isEmpty() && former.isEmpty()) && !before.excludes(path, entry)) {
          hidden.add(path);
        }
        if (mode != PassMode.DRY_RUN
            && !former.isEmpty()
            && current.verdict(path, entry) == IgnoreRules.Verdict.DELETABLE
            && before.verdict(path, entry) == IgnoreRules.Verdict.IGNORED) {
          state.setProperty(RETAINED, path, "");
        }
      }
    } catch (IOException e) {
      pair.describe(path, e);
    }
  }

  /// Returns false if the user has confirmed the upload.
  private boolean hold(Item item) throws IOException {
    Problem problem =
        new Problem(
            item.path(),
            Problem.Kind.EXPOSED,
            "no longer ignored after a change by someone else; waiting for confirmation",
            0);
    if (mode == PassMode.CONFIRM && holds.wasReported(problem)) {
      approved.add(item.path());
      exposed.remove(item.path());
      state.removeProperty(EXPOSED, item.path());
      return false;
    }
    if (exposed.add(item.path()) && mode != PassMode.DRY_RUN) {
      state.setProperty(EXPOSED, item.path(), "");
    }
    tracker.problem(problem);
    return true;
  }

  /// Stores the texts of the local ignore files that the steps change.
  public void beforeExecution(List<Step> steps) throws IOException {
    state.update(() -> trackSuspended(steps));
    for (Step step : steps.stream().filter(this::changesRules).toList()) {
      String text;
      try {
        text = IgnoreRules.read(pair.local(), step.path());
      } catch (IOException e) {
        pair.describe(step.path(), e);
        text = former.containsKey(step.path()) ? "" : "*";
      }
      Set<String> texts = new TreeSet<>(List.of(text));
      texts.addAll(List.of(former.getOrDefault(step.path(), "").split("\0", -1)));
      former.put(step.path(), String.join("\0", texts));
      state.setProperty(FORMER, step.path(), String.join("\0", texts));
    }
  }

  /// An entry that is selected again has no base, so its deletion in the meantime is undone.
  private void trackSuspended(List<Step> steps) throws IOException {
    Set<String> suspended = state.properties(SUSPENDED).keySet();
    List<String> copied = new ArrayList<>();
    for (Step step : steps) {
      if (step.kind() == Step.Kind.FORGET && step.item().current().anyIs(Entry.Type.IGNORED)) {
        state.setProperty(SUSPENDED, step.path(), "");
      } else if (TreePath.isWithinAny(step.path(), suspended)) {
        state.removeProperty(SUSPENDED, step.path());
        if (step.expected().isAbsent()) {
          copied.add(step.path());
        }
      }
    }
    report(copied, "is no longer excluded, and returns if one side had deleted it meanwhile");
  }

  private void report(Collection<String> paths, String message) {
    if (!paths.isEmpty()) {
      String more = paths.size() > 1 ? " and " + (paths.size() - 1) + " more" : "";
      tracker.notice(paths.iterator().next() + more + ": " + message);
    }
  }

  /// Has the directories whose ignore files have changed scanned again.
  public void afterExecution(List<Step> steps) throws IOException {
    incoming.keySet().retainAll(tracker.problemPaths());
    examined.clear();
    for (Step step : steps) {
      if (changesRules(step) && !isUnchanged(step)) {
        tracker.revisit(TreePath.parent(step.path()));
      }
    }
  }

  private boolean changesRules(Step step) {
    return isIgnoreFile(step.path())
        && switch (step.kind()) {
          case COPY, DELETE -> step.target() == Side.LOCAL;
          case CONFLICT, MERGE -> true;
          default -> false;
        };
  }

  private boolean isUnchanged(Step step) throws IOException {
    try {
      return pair.local().stat(step.path()).sameVersion(step.item().on(Side.LOCAL));
    } catch (IOException e) {
      pair.describe(step.path(), e);
      return false;
    }
  }

  /// Reports the files that others have hidden, and drops the records that are no longer needed.
  public void finish(List<Problem> problems) throws IOException {
    report(hidden, "not synchronized from now on, because of an ignore rule from another device");
    if (mode == PassMode.DRY_RUN || (former.isEmpty() && exposed.isEmpty())) {
      return;
    }
    Set<String> open = new HashSet<>();
    Set<String> unscanned = new HashSet<>();
    for (Problem problem : problems) {
      open.add(problem.path());
      if (mayBeUnscanned(problem)) {
        unscanned.add(problem.path());
      }
    }
    Selection current = Selection.read(pair);
    for (String path : former.keySet()) {
      String directory = TreePath.parent(path);
      if (current.knowsRules(directory)
          && !TreePath.isWithinAny(directory, unscanned)
          && unscanned.stream().noneMatch(it -> TreePath.isWithin(it, directory))) {
        state.removeProperty(FORMER, path);
      }
    }
    for (String path : exposed) {
      if (!TreePath.isWithinAny(path, open)) {
        state.removeProperty(EXPOSED, path);
      }
    }
  }

  /// Returns whether a problem concerns a directory that was unreadable, or that is new and may
  /// thus contain deferred ones.
  private boolean mayBeUnscanned(Problem problem) throws IOException {
    String path = problem.path();
    if (path.isEmpty() || state.base(path).local().isDirectory()) {
      return problem.kind() == Problem.Kind.ERROR || problem.kind() == Problem.Kind.BUSY;
    }
    try {
      return problem.kind() != Problem.Kind.EXPOSED && pair.local().stat(path).isDirectory();
    } catch (IOException e) {
      pair.describe(path, e);
      return true;
    }
  }
}
