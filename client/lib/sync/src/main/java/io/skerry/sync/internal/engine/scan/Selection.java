package io.skerry.sync.internal.engine.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.FileNames;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.engine.scan.IgnoreRules.Verdict;
import io.skerry.sync.internal.plan.ConflictName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Decides which paths are synchronized: first by the selected subtrees, then by the device's own
/// rules, then by the ignore files on the local side. It reads each file once, so an instance
/// serves one scan. Thread-safe.
public final class Selection {
  private static final Pattern ADDED_EXTENSIONS = Pattern.compile("(?i)(\\.txt){0,2}\\.?");

  private final PairContext pair;
  private final String deviceText;
  private final IgnoreRules device;
  private final IgnoreRules foldedDevice;

  /// A path is ignored if any of these versions says so.
  private final List<IgnoreRules> shared = new ArrayList<>();

  private Selection(PairContext pair, String deviceText) {
    this.pair = pair;
    this.deviceText = deviceText;
    this.device = new IgnoreRules(directory -> List.of(directory.isEmpty() ? deviceText : ""));
    this.foldedDevice =
        new IgnoreRules(
            directory -> List.of(directory.isEmpty() ? FileNames.foldPath(deviceText) : ""));
  }

  /// Returns the selection that is in effect.
  public static Selection read(PairContext pair) throws IOException {
    if (pair.options().ignoreFile().isEmpty()) {
      return new Selection(pair, "");
    }
    return new Selection(pair, pair.local().deviceRules()).replacing(Map.of());
  }

  /// Returns the selection that other texts of some ignore files would yield.
  ///
  /// @param texts by path; a NUL separates versions that all apply
  public Selection replacing(Map<String, String> texts) {
    return view(texts, UnaryOperator.identity());
  }

  /// Returns the selection after a local directory is renamed together with its ignore files.
  public Selection afterMove(String from, String to) {
    return view(Map.of(), at -> TreePath.isWithin(at, to) ? from + at.substring(to.length()) : at);
  }

  /// Returns a selection that excludes whatever this one or `other` does.
  public Selection and(Selection other) {
    Selection both = new Selection(pair, deviceText);
    both.shared.addAll(shared);
    both.shared.addAll(other.shared);
    return both;
  }

  private Selection view(Map<String, String> texts, UnaryOperator<String> location) {
    Map<String, Set<String>> known = new HashMap<>();
    for (String path : texts.keySet()) {
      known.computeIfAbsent(TreePath.parent(path), at -> new HashSet<>()).add(path);
    }
    Selection view = new Selection(pair, deviceText);
    if (!pair.options().ignoreFile().isEmpty()) {
      view.shared.add(
          new IgnoreRules(at -> {
            String directory = location.apply(at);
            return readTexts(directory, known.getOrDefault(directory, Set.of()), texts);
          }));
    }
    return view;
  }

  private List<String> readTexts(String directory, Set<String> known, Map<String, String> replaced)
      throws IOException {
    Set<String> files = new TreeSet<>(known);
    // A listing can miss a file that an editor is replacing.
    files.add(TreePath.child(directory, pair.options().ignoreFile()));
    for (String name : localNames(directory)) {
      if (isIgnoreFile(pair.options(), name)) {
        files.add(TreePath.child(directory, name));
      }
    }
    List<String> texts = new ArrayList<>();
    for (String path : files) {
      texts.addAll(readText(path, replaced));
    }
    return texts;
  }

  private Collection<String> localNames(String directory) throws IOException {
    try {
      return pair.local().names(directory);
    } catch (StaleEntryException e) {
      return List.of(); // Only the other side has this directory.
    }
  }

  private List<String> readText(String path, Map<String, String> replaced) throws IOException {
    String text = replaced.get(path);
    try {
      return text != null
          ? List.of(text.split("\0", -1))
          : List.of(IgnoreRules.read(pair.local(), path));
    } catch (StaleEntryException e) {
      throw e;
    } catch (IOException e) {
      throw new EntryException(path, pair.describe(path, e), e);
    }
  }

  /// Returns a filter that spares excluded directories a watch.
  public static Endpoint.WatchFilter watchFilter(PairContext pair) {
    return new Endpoint.WatchFilter() {
      @Override
      public boolean holdsRules(String path) {
        return isIgnoreFile(pair.options(), path);
      }

      @Override
      public Predicate<String> skipped() {
        try {
          return read(pair)::skipsDirectory;
        } catch (IOException e) {
          return path -> false; // The next pass reports the error.
        }
      }
    };
  }

  private boolean skipsDirectory(String path) {
    try {
      return excludes(path, Entry.directory(0, Attributes.NONE));
    } catch (IOException e) {
      return false;
    }
  }

  /// Returns whether `path` is an ignore file or a conflict copy of one. Windows ignores the case
  /// of the name, and Notepad appends an extension that Explorer hides.
  public static boolean isIgnoreFile(SyncOptions options, String path) {
    String name = TreePath.name(path);
    String expected = options.ignoreFile();
    return (!expected.isEmpty()
            && name.regionMatches(/* ignoreCase= */ true, 0, expected, 0, expected.length())
            && ADDED_EXTENSIONS.matcher(name.substring(expected.length())).matches())
        || ConflictName.original(path).filter(it -> isIgnoreFile(options, it)).isPresent();
  }

  /// Returns the directories of those paths that are ignore files.
  public static Set<String> directoriesOfIgnoreFiles(
      SyncOptions options, Collection<String> paths) {
    Set<String> directories = new HashSet<>();
    paths.stream()
        .filter(path -> !path.isEmpty() && isIgnoreFile(options, path))
        .forEach(path -> directories.add(TreePath.parent(path)));
    return directories;
  }

  /// Returns a value that changes with the parts of the selection that are not in the tree.
  public String fingerprint() {
    return Digest.of(deviceText.getBytes(UTF_8)) + String.join("//", pair.options().subtrees());
  }

  /// Returns whether the rules for the entries of a directory could be read.
  public boolean knowsRules(String directory) {
    return shared.stream().map(rules -> rules.failure(directory)).allMatch(Optional::isEmpty);
  }

  /// Returns whether to skip an entry whose parent is synchronized.
  ///
  /// @throws IOException if the rules for the entry are unknown
  public boolean excludes(String path, Entry entry) throws IOException {
    if (pair.local().isHashing()
        && TreePath.name(path).equalsIgnoreCase(TreePath.STATE_DIRECTORY)) {
      return true;
    }
    if (entry.isAbsent() || (!entry.isDirectory() && isIgnoreFile(pair.options(), path))) {
      return false;
    }
    // A conflict copy travels wherever its original does.
    Optional<String> original = ConflictName.original(path);
    return verdict(path, entry).excludes()
        && (original.isEmpty() || excludes(original.get(), entry));
  }

  /// Keeps an ignore file that cannot be read from reaching, and stopping, the other devices.
  void requireValidIfRules(String path) throws IOException {
    if (isIgnoreFile(pair.options(), path)) {
      var _ = readText(path, Map.of());
    }
  }

  /// Returns whether an excluded entry owes that to an ignore file, which others can change.
  public boolean isExcludedBySharedRule(String path, Entry entry) throws IOException {
    return isInSubtrees(path) && deviceVerdict(path, entry) == Verdict.NONE;
  }

  /// Returns what the rules say about an entry itself.
  public Verdict verdict(String path, Entry entry) throws IOException {
    if (!isInSubtrees(path)) {
      return Verdict.IGNORED;
    }
    Verdict result = deviceVerdict(path, entry);
    if (result == Verdict.NONE) {
      for (IgnoreRules rules : shared) {
        Verdict verdict = rules.verdict(path, mayBeDirectory(entry));
        result = verdict == Verdict.IGNORED || !result.excludes() ? verdict : result;
      }
    }
    return result;
  }

  /// Another user must not evade a rule for `.git/hooks` with `.git/Hooks`, if Git would use that.
  private Verdict deviceVerdict(String path, Entry entry) throws IOException {
    Verdict exact = device.verdict(path, mayBeDirectory(entry));
    if (exact != Verdict.NONE || deviceText.isEmpty() || !pair.local().ignoresCase()) {
      return exact;
    }
    Verdict folded = foldedDevice.verdict(FileNames.foldPath(path), mayBeDirectory(entry));
    return folded.excludes() ? folded : exact;
  }

  private static boolean mayBeDirectory(Entry entry) {
    return entry.isDirectory() || entry.type() == Entry.Type.UNKNOWN;
  }

  private boolean isInSubtrees(String path) {
    List<String> subtrees = pair.options().subtrees();
    return subtrees.isEmpty()
        || subtrees.stream()
            .anyMatch(tree -> TreePath.isWithin(path, tree) || TreePath.isWithin(tree, path));
  }
}
