package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.repository.RepositoryGuard;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Applies a [RepositoryGuard] to the changes of a local folder. An instance serves one plan.
public final class CommandFiles {
  private static final int EXECUTE = 0111;

  private final PairContext pair;
  private final Path root;
  private final RepositoryGuard guard;

  private CommandFiles(PairContext pair, SyncOptions.Disk disk) {
    this.pair = pair;
    this.root = disk.root();
    this.guard = new RepositoryGuard(disk.user());
  }

  private static Optional<CommandFiles> of(PairContext pair) {
    return pair.options().disk().map(disk -> new CommandFiles(pair, disk));
  }

  /// Reports the refused downloads, and returns the other steps.
  public static List<Step> filter(PairContext pair, PassTracker tracker, List<Step> steps)
      throws IOException {
    Optional<CommandFiles> files = of(pair);
    return files.isPresent() ? files.get().filter(tracker, steps) : steps;
  }

  /// Returns the renames that must be repeated as copies, because they could turn a file that was
  /// downloaded earlier into a hook.
  public static List<Move> refused(PairContext pair, List<Move> moves) {
    return of(pair).map(files -> moves.stream().filter(files::refuses).toList()).orElse(List.of());
  }

  private boolean refuses(Move move) {
    return move.target() == Side.LOCAL
        && !move.isDone()
        && targets(move.to().path()).stream().anyMatch(guard::refusesRename);
  }

  private List<Step> filter(PassTracker tracker, List<Step> steps) throws IOException {
    steps.stream()
        .filter(CommandFiles::downloads)
        .forEach(step -> targets(step.path()).forEach(guard::expect));
    List<Step> admitted = new ArrayList<>();
    for (Step step : steps) {
      try {
        admitted.add(downloads(step) && !tracker.isBlocked(step.path()) ? check(step) : step);
      } catch (IOException e) {
        tracker.fail(step.item(), e);
      }
    }
    return admitted;
  }

  private static boolean downloads(Step step) {
    return step.target() == Side.LOCAL
        && switch (step.kind()) {
          case COPY, MAKE_DIRECTORY, CONFLICT, MERGE -> true;
          // Git skips a hook that is not executable.
          case ATTRIBUTES ->
              step.source().isFile()
                  && (step.attributes().mode() & ~step.expected().attributes().mode() & EXECUTE)
                      != 0;
          default -> false;
        };
  }

  private Step check(Step step) throws IOException {
    Entry source = step.source();
    Download.Kind kind = source.isFile() ? Download.Kind.FILE : Download.Kind.LINK;
    Download download =
        new Download(
            source.isDirectory() ? Download.Kind.DIRECTORY : kind,
            maxBytes ->
                source.size() > maxBytes
                    ? Optional.empty()
                    : Optional.of(ContentHasher.readAll(pair.remote(), step.path(), source)),
            () -> pair.remote().isOwnWork(step.path(), source));
    for (Path target : targets(step.path())) {
      if (!guard.admits(target, download)) {
        throw new EntryException(
            step.path(),
            RepositoryGuard.REASON
                + "; check it and fetch it with skerry get -f --trust-repositories, or exclude it"
                + " with skerry sync ignore");
      }
    }
    // Merging can move a harmless line into a section where it names a command.
    return step.kind() == Step.Kind.MERGE && guard.refusesRename(resolve(step.path()))
        ? new Step(Step.Kind.CONFLICT, step.target(), step.item())
        : step;
  }

  /// Resolving a conflict can give a conflict copy the name of its original.
  private List<Path> targets(String path) {
    String original = ConflictName.originalOfEachName(path);
    return original.equals(path)
        ? List.of(resolve(path))
        : List.of(resolve(path), resolve(original));
  }

  private Path resolve(String path) {
    try {
      return root.resolve(path);
    } catch (InvalidPathException e) {
      return root.resolve(path.replaceAll("[^\\w./~-]", "_")); // The names still tell its role.
    }
  }
}
