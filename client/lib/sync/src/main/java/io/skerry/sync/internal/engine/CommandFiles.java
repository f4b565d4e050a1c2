package io.skerry.sync.internal.engine;

import io.skerry.proto.types.ShellCommand;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.RepositoryLayout;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Warns once per pass about downloads of repository settings and hooks that others can write.
final class CommandFiles {
  private static final int WRITE_BY_OTHERS = 022;

  private final PairContext pair;
  private String first = "";

  CommandFiles(PairContext pair) {
    this.pair = pair;
  }

  void beforeSteps(List<Step> steps) throws IOException {
    for (Step step : steps) {
      if (step.target() == Side.LOCAL
          && (step.kind() == Step.Kind.COPY
              || step.kind() == Step.Kind.CONFLICT
              || step.kind() == Step.Kind.MERGE)) {
        check(step.path());
      }
    }
  }

  /// A rename can turn a file that was downloaded earlier into a hook.
  void beforeMoves(List<Move> moves) throws IOException {
    for (Move move : moves) {
      if (move.target() == Side.LOCAL) {
        checkTree(move.from().path(), move.to().path());
      }
    }
  }

  private void checkTree(String from, String to) throws IOException {
    if (!RepositoryLayout.definesCommands(from)) {
      check(to);
    }
    for (String child : pair.state().children(from).keySet()) {
      checkTree(child, TreePath.child(to, TreePath.name(child)));
    }
  }

  private void check(String path) throws IOException {
    // A side that does not hash is a cluster, where nobody runs Git on behalf of the user.
    if (first.isEmpty()
        && pair.local().isHashing()
        && RepositoryLayout.definesCommands(path)
        && isWritableByOthers(path)) {
      first = path;
    }
  }

  private boolean isWritableByOthers(String path) throws IOException {
    Optional<Attributes> found;
    try {
      found = pair.remote().permissions(path);
    } catch (IOException e) {
      pair.describe(path, e);
      return true;
    }
    return found
            .filter(it -> (it.mode() & WRITE_BY_OTHERS) != 0 || !it.metadata().owner().isEmpty())
            .isPresent()
        || (!path.isEmpty() && isWritableByOthers(TreePath.parent(path)));
  }

  void report(PassTracker tracker) {
    if (!first.isEmpty()) {
      tracker.notice(
          first
              + ": comes from a directory that other users can write, and Git or Mercurial"
              + " will run commands from such files as you; to keep them local, run: "
              + ShellCommand.of("skerry sync ignore DIR %s", patterns()));
    }
  }

  /// The suggested command contains no name that another user has chosen.
  private List<String> patterns() {
    if (first.endsWith(".hg/hgrc")) {
      return List.of("**/.hg/hgrc");
    }
    return first.equals(".git/config") || first.startsWith(".git/hooks/")
        ? List.of(".git/config", ".git/hooks")
        : List.of("**/.git/**/config", "**/.git/**/hooks");
  }
}
