package io.skerry.transfer.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.disk.FileNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The paths from which the settings and links that are already on this disk make Git or Mercurial
/// load settings or programs, such as `core.hooksPath`. They need not exist. Not thread-safe.
final class ReferencedPaths {
  private static final int MAX_LINKS = 40;
  private static final int MAX_BYTES = 1 << 20;

  private final ProcessEnvironment user;

  // Each is a result of [#key].
  private final NavigableSet<String> files = new TreeSet<>();
  private final Set<String> trees = new HashSet<>();

  /// The settings of the user and the system, whose relative paths apply in every working tree.
  private final List<Settings.Reference> global = new ArrayList<>();

  ReferencedPaths(ProcessEnvironment user) {
    this.user = user;
    String xdg = user.variable("XDG_CONFIG_HOME").orElse("~/.config");
    for (String name :
        List.of(
            user.variable("GIT_CONFIG_GLOBAL").orElse("~/.gitconfig"),
            xdg + "/git/config",
            "/etc/gitconfig",
            "~/.hgrc",
            "~/mercurial.ini",
            xdg + "/hg/hgrc")) {
      resolve(user.home(), name).ifPresent(file -> read(file, global, new HashSet<>()));
    }
    addPrograms(
        global.stream().filter(it -> it.path().matches("[/~].*|\\w:.*")).toList(), user.home());
  }

  /// Returns a text that is equal for all spellings of a path, and starts with those of its
  /// ancestors.
  static String key(Path path) {
    return FileNames.foldPath(path.toString().replace(path.getFileSystem().getSeparator(), "/"))
            .replaceFirst("/$", "")
        + "/";
  }

  /// Returns whether something is loaded from a path.
  boolean covers(String key) {
    for (int end = key.indexOf('/');
        end >= 0 && !trees.isEmpty();
        end = key.indexOf('/', end + 1)) {
      if (trees.contains(key.substring(0, end + 1))) {
        return true;
      }
    }
    return files.contains(key);
  }

  /// Returns whether something is loaded from or through a path.
  boolean touches(String key) {
    String next = files.ceiling(key);
    return covers(key) || (next != null && next.startsWith(key));
  }

  /// Adds the references of the repositories whose working tree is this directory.
  void addWorkingTree(Path directory) {
    Path git = directory.resolve(".git");
    if (Files.exists(git)) {
      addGitDirectory(pointer(git, "gitdir: ").orElseGet(() -> follow(git)), directory);
    }
    Path mercurial = directory.resolve(".hg");
    if (Files.exists(mercurial)) {
      List<Path> settings = new ArrayList<>();
      settings.add(mercurial.resolve("hgrc"));
      settings.add(mercurial.resolve("hgrc-not-shared"));
      pointer(mercurial.resolve("sharedpath"), "")
          .ifPresent(it -> settings.add(it.resolve("hgrc")));
      addSettings(settings, directory);
    }
  }

  /// @param workingTree the directory in which commands run
  void addGitDirectory(Path git, Path workingTree) {
    Path common = pointer(git.resolve("commondir"), "").orElse(git);
    addSettings(List.of(common.resolve("config"), git.resolve("config.worktree")), workingTree);
    Path hooks = common.resolve("hooks");
    if (Files.isSymbolicLink(hooks)) {
      addTree(follow(hooks));
    } else {
      addLinksIn(hooks);
    }
  }

  private void addSettings(List<Path> sources, Path workingTree) {
    List<Settings.Reference> programs = new ArrayList<>(global);
    Set<Path> seen = new HashSet<>();
    for (Path file : sources) {
      read(file, programs, seen);
      if (follow(file).equals(file)) {
        files.remove(key(file)); // Its content decides.
      }
    }
    addPrograms(programs, workingTree);
  }

  /// Adds a file of settings and those that it includes, and collects their other references.
  private void read(Path file, List<Settings.Reference> programs, Set<Path> seen) {
    Path real = follow(file);
    if (!seen.add(real)) {
      return;
    }
    files.add(key(real));
    for (Settings.Reference reference : Settings.references(text(real))) {
      if (reference.kind() == Settings.Reference.Kind.INCLUDE) {
        resolve(file.resolveSibling("."), reference.path())
            .ifPresent(it -> read(it, programs, seen));
      } else {
        programs.add(reference);
      }
    }
  }

  private void addPrograms(List<Settings.Reference> programs, Path workingTree) {
    for (Settings.Reference program : programs) {
      Optional<Path> path = resolve(workingTree, program.path()).map(this::follow);
      if (program.kind() == Settings.Reference.Kind.TREE) {
        path.ifPresent(this::addTree);
      } else {
        path.ifPresent(it -> files.add(key(it)));
      }
    }
  }

  private void addTree(Path real) {
    files.add(key(real));
    trees.add(key(real));
    addLinksIn(real);
  }

  private void addLinksIn(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      entries.filter(Files::isSymbolicLink).forEach(link -> files.add(key(follow(link))));
    } catch (IOException | UncheckedIOException e) {
      // Git finds no hooks there either.
    }
  }

  /// Returns the path in a file such as `commondir`.
  private Optional<Path> pointer(Path file, String prefix) {
    String text = text(file).strip();
    return text.isEmpty() || !text.startsWith(prefix)
        ? Optional.empty()
        : resolve(file.resolveSibling("."), text.substring(prefix.length())).map(this::follow);
  }

  private static String text(Path file) {
    try {
      return Files.isRegularFile(file) && Files.size(file) <= MAX_BYTES
          ? new String(Files.readAllBytes(file), UTF_8)
          : "";
    } catch (IOException e) {
      return ""; // Git cannot read it either.
    }
  }

  private Optional<Path> resolve(Path base, String path) {
    try {
      return Optional.of(
          path.startsWith("~/") ? user.home().resolve(path.substring(2)) : base.resolve(path));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /// Resolves symbolic links, even dangling ones, and adds each, since replacing it redirects the
  /// path.
  private Path follow(Path path) {
    Path rest = path.toAbsolutePath();
    for (int links = 0; links < MAX_LINKS; links++) {
      Path at = Objects.requireNonNull(rest.getRoot());
      int count = 0;
      while (count < rest.getNameCount() && !Files.isSymbolicLink(at)) {
        at = at.resolve(rest.getName(count++)).normalize();
      }
      try {
        Path target = at.resolveSibling(Files.readSymbolicLink(at));
        files.add(key(at));
        int total = rest.getNameCount();
        rest = count == total ? target : target.resolve(rest.subpath(count, total));
      } catch (IOException e) {
        return at; // It is not a link.
      }
    }
    return rest;
  }
}
