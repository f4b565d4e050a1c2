package io.skerry.transfer.repository;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The entries of a repository that can make Git or Mercurial run commands; see
/// `gitrepository-layout(5)`. All names are [folded][io.skerry.disk.FileNames#fold].
final class ControlFiles {
  /// The names by which Git recognizes its directory, whatever that is called.
  static final Set<String> MARKERS = Set.of("head", "objects", "refs", "commondir", "worktrees");

  private static final int MAX_TEXT_BYTES = 1 << 20;
  private static final int MAX_INDEX_BYTES = 64 << 20;

  /// An interrupted rebase or cherry-pick stores `exec` lines and the name of a merge program.
  private static final Set<String> GIT_TREES =
      Set.of("hooks", "rebase-merge", "rebase-apply", "sequencer", "remotes", "branches");

  /// `sharedpath` selects further settings, and the others are Python pickles.
  private static final Set<String> MERCURIAL_FILES =
      Set.of("sharedpath", "histedit-state", "cvsps.cache");

  private static final Pattern GIT = Pattern.compile("\\.git|git~\\d+");
  private static final Pattern MERCURIAL = Pattern.compile("\\.hg|hg~\\d+");
  private static final Pattern SUBMODULE =
      Pattern.compile("gitdir: (\\.\\./)++\\.git/modules(/(?!\\.\\.)[^/\\\\\\p{Cntrl}]++)++\n?");

  private ControlFiles() {}

  /// Tells which directories on a path are Git directories although their name is not `.git`.
  interface GitDirectories {
    /// @param index the position of the directory among the names of the path
    boolean contains(int index) throws IOException;
  }

  /// Returns whether an entry can make neither program run a command, in any of the repositories
  /// that it belongs to.
  ///
  /// @param path the names of the entry's ancestors, followed by its own
  static boolean isInert(List<String> path, GitDirectories bare, Download entry)
      throws IOException {
    int last = path.size() - 1;
    for (int at = 0; at < last; at++) {
      List<String> inner = path.subList(at + 1, path.size());
      boolean isWorktree =
          at >= 2 && path.get(at - 1).equals("worktrees") && isGit(path.get(at - 2));
      boolean matters =
          entry.kind() == Download.Kind.LINK
              || (entry.kind() == Download.Kind.FILE && isGitControl(inner));
      if ((matters
              && (isGit(path.get(at)) || bare.contains(at))
              && !isInertInGit(inner, entry, isWorktree))
          || (isMercurial(path.get(at)) && !isInertInMercurial(inner, entry))) {
        return false;
      }
    }
    return !(isGit(path.get(last)) || isMercurial(path.get(last))) || isInertRoot(entry);
  }

  static boolean isGit(String name) {
    return name.contains("git") && GIT.matcher(name).matches();
  }

  static boolean isMercurial(String name) {
    return name.contains("hg") && MERCURIAL.matcher(name).matches();
  }

  /// Returns whether Git uses a directory with these [#MARKERS] as a repository.
  static boolean formGitDirectory(Set<String> markers) {
    return (markers.contains("head") && markers.contains("commondir"))
        || ((markers.contains("head") || markers.contains("worktrees"))
            && markers.contains("objects")
            && markers.contains("refs"));
  }

  /// Judges an entry that is called `.git` or `.hg`, which must not lead to another repository than
  /// that of a submodule.
  private static boolean isInertRoot(Download entry) throws IOException {
    return entry.kind() == Download.Kind.DIRECTORY || hasText(entry, SUBMODULE.asMatchPredicate());
  }

  /// Returns whether Git takes commands from a path, relative to its directory.
  static boolean isGitControl(List<String> names) {
    String first = names.get(0);
    return GIT_TREES.contains(first)
        || (names.size() == 1
            && (Set.of("config", "config.worktree", "commondir", "index").contains(first)
                || first.startsWith("sharedindex.")
                || first.startsWith("bisect_")));
  }

  /// Judges an entry of a Git directory. Git would read and write through any link in it.
  ///
  /// @param isWorktree whether the directory is `.git/worktrees/NAME`
  static boolean isInertInGit(List<String> names, Download entry, boolean isWorktree)
      throws IOException {
    if (entry.kind() != Download.Kind.FILE || !isGitControl(names)) {
      return entry.kind() != Download.Kind.LINK;
    }
    String first = names.get(0);
    if (first.startsWith("config")) {
      return hasText(entry, text -> Settings.isInert(text, /* isGit= */ true));
    } else if (first.equals("commondir")) {
      return isWorktree && hasText(entry, text -> text.matches("\\.\\./\\.\\.\n?"));
    } else if (first.contains("index")) {
      return entry.content().read(MAX_INDEX_BYTES).filter(GitIndex::isConfined).isPresent();
    }
    return first.equals("hooks") && names.get(names.size() - 1).endsWith(".sample");
  }

  /// Judges an entry of `.hg`, where Mercurial keeps one link, to test the disk.
  private static boolean isInertInMercurial(List<String> names, Download entry) throws IOException {
    String path = String.join("/", names);
    if (entry.kind() != Download.Kind.FILE) {
      return entry.kind() == Download.Kind.DIRECTORY || path.matches("w?cache/checklink");
    }
    return (path.equals("hgrc") || path.equals("hgrc-not-shared"))
        ? hasText(entry, text -> Settings.isInert(text, /* isGit= */ false))
        : !MERCURIAL_FILES.contains(path);
  }

  private static boolean hasText(Download entry, Predicate<String> test) throws IOException {
    return entry.kind() == Download.Kind.FILE
        && entry
            .content()
            .read(MAX_TEXT_BYTES)
            .map(bytes -> new String(bytes, ISO_8859_1))
            .filter(test)
            .isPresent();
  }
}
