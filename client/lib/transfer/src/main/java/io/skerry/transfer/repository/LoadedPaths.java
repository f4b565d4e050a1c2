package io.skerry.transfer.repository;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The paths in a mounted directory from which one user's own settings and links make Git or
/// Mercurial load settings or programs. Both read the settings on every run, so the mount learns
/// these paths before they are used. Paths are those in the cluster. Thread-safe.
///
/// [ReferencedPaths] finds the same paths on a local disk.
public final class LoadedPaths {
  private static final int MAX_PATHS = 10_000;
  private static final Pattern SETTINGS =
      Pattern.compile(".*/(config(\\.worktree)?|hgrc(-not-shared)?)");
  private static final Pattern HOOKS = Pattern.compile(".*/hooks(/[^/]+)?");

  private final String root;
  private final String mountPoint;
  private final NavigableMap<String, Use> paths = new TreeMap<>();

  /// @param workingTree the directory in which the commands run
  private record Use(Settings.Reference.Kind kind, String workingTree) {}

  /// @param root the mounted directory
  /// @param mountPoint its absolute local path
  public LoadedPaths(String root, String mountPoint) {
    this.root = root;
    this.mountPoint = mountPoint;
  }

  /// Returns whether something is loaded from a file, or from or through a link.
  public synchronized boolean covers(String path, Download.Kind kind) {
    return !paths.isEmpty()
        && (use(path).isPresent() || (kind == Download.Kind.LINK && !below(path).isEmpty()));
  }

  private Optional<Use> use(String path) {
    for (String at = path; !at.isEmpty(); at = parent(at)) {
      Use use = paths.get(at);
      if (use != null && (at.equals(path) || use.kind() == Settings.Reference.Kind.TREE)) {
        return Optional.of(use);
      }
    }
    return Optional.empty();
  }

  private Map<String, Use> below(String directory) {
    return paths.subMap(directory + '/', directory + (char) ('/' + 1));
  }

  /// Returns whether a file that needed a check holds settings.
  public synchronized boolean isSettings(String path) {
    return settingsUse(path).isPresent();
  }

  private Optional<Use> settingsUse(String path) {
    Optional<Use> included = use(path).filter(it -> it.kind() == Settings.Reference.Kind.INCLUDE);
    if (included.isPresent() || !SETTINGS.matcher(path).matches()) {
      return included;
    }
    String directory = parent(path);
    boolean bare = !directory.endsWith("/.git") && !directory.endsWith("/.hg");
    return Optional.of(
        new Use(Settings.Reference.Kind.INCLUDE, bare ? directory : parent(directory)));
  }

  /// Adds what a file of settings refers to.
  public synchronized void addSettings(String path, String text) {
    String workingTree = settingsUse(path).map(Use::workingTree).orElse(parent(path));
    for (Settings.Reference reference : Settings.references(text)) {
      boolean include = reference.kind() == Settings.Reference.Kind.INCLUDE;
      add(
          include ? parent(path) : workingTree,
          reference.path(),
          new Use(reference.kind(), workingTree));
    }
  }

  /// Adds what is loaded through a link that needed a check.
  public synchronized void addLink(String path, String target) {
    String directory = parent(path);
    for (Map.Entry<String, Use> loaded : new TreeMap<>(below(path)).entrySet()) {
      add(directory, target + loaded.getKey().substring(path.length()), loaded.getValue());
    }
    settingsUse(path)
        .or(() -> use(path))
        .or(() ->
            Optional.of(new Use(Settings.Reference.Kind.TREE, directory))
                .filter(it -> HOOKS.matcher(path).matches()))
        .ifPresent(use -> add(directory, target, use));
  }

  private void add(String base, String path, Use use) {
    if (path.startsWith("/") && !(path + '/').startsWith(mountPoint + '/')) {
      return;
    }
    String absolute =
        path.startsWith("/") ? root + path.substring(mountPoint.length()) : base + '/' + path;
    Deque<String> names = new ArrayDeque<>();
    for (String name : absolute.split("/", -1)) {
      if (name.equals("..")) {
        names.pollLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.add(name);
      }
    }
    if (paths.size() >= MAX_PATHS) {
      paths.clear();
    }
    // A word of a command must not weaken what another setting says about the same path.
    paths.merge(
        "/" + String.join("/", names),
        use,
        (old, added) -> added.kind() == Settings.Reference.Kind.FILE ? old : added);
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }
}
