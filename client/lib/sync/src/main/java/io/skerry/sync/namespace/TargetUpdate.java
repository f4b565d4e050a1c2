package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.namespace.Worklist.Missing;
import io.skerry.sync.namespace.Worklist.Stray;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/// Applies the worklist to the target. Deletions come first, because they free space. No user gains
/// access before all restrictions are in place and all outdated content is gone, so that nobody can
/// read at the target what was never readable at the source. Runs once.
///
/// Renamed entries pass through a private holding directory. Once all of them are there, they can
/// take their new names in any order without a collision or a cycle. To a later round, a holding
/// directory that was left behind is a stray like any other.
final class TargetUpdate {
  private static final int PRIVATE = 0700;

  private final RoundContext round;
  private final Worklist work;
  private final InodeTree target;
  private final AttributeCopier attributes;
  private final EntryCopier entries;
  private final SourceAuthors authors;
  private final String holding = ".skerry-mirror-" + UUID.randomUUID();

  TargetUpdate(RoundContext round, SourceAuthors authors, long bytesPerSecond) {
    this.authors = authors;
    this.round = round;
    work = round.work();
    target = round.target();
    attributes = new AttributeCopier(round);
    entries = new EntryCopier(round, attributes, bytesPerSecond);
  }

  void run() throws IOException {
    boolean moves = work.planMoves();
    round.tracker().expect(work.backlog());
    forStrays(Worklist.Fate.DELETED, this::deleteFile);
    if (moves && !hold()) {
      return;
    }
    forStrays(Worklist.Fate.DELETED, this::deleteTree);
    work.forOutdated(attributes::restrictAll);
    for (long before = -1; before != work.backlog().files(); ) {
      before = work.backlog().files();
      work.forMissing(Worklist.Stage.NEW_DIRECTORIES, entries::create);
    }
    work.forMissing(Worklist.Stage.FILE_MOVES, this::moveAll);
    work.forMissing(Worklist.Stage.REPLACEMENTS, entries::create);
    work.forMissing(Worklist.Stage.LINKS, entries::create);
    boolean safe = !round.tracker().hasProblems();
    if (safe) {
      work.forOutdated(attributes::updateAll);
      work.forMissing(Worklist.Stage.DIRECTORY_MOVES, this::moveAll);
    }
    if (moves) {
      round.attempt(holding, 0, this::removeHolding);
    }
    work.forMissing(Worklist.Stage.NEW_FILES, entries::create);
    work.forMissing(Worklist.Stage.LINKS, entries::create);
    if (safe) {
      work.forDirectories(attributes::updateAll);
    }
    if (!round.tracker().hasProblems() && work.backlog().files() > 0) {
      InodeMap.markDivergent(work.database(), "");
      round.tracker().problem("", "the cache is outdated; the next round compares everything", 0);
    }
  }

  /// Moves all renamed entries to the holding directory, and returns whether that succeeded.
  private boolean hold() throws IOException {
    Database.Work create = () -> target.files().createDirectory(held(""), PRIVATE);
    try {
      create.run();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.QUOTA_EXCEEDED && e.errorCode() != ErrorCode.NO_SPACE) {
        throw e;
      }
      forStrays(Worklist.Fate.DELETED_WITH_PARENT, this::deleteFile);
      if (!round.attempt("", 0, create)) {
        return false;
      }
    }
    forStrays(
        Worklist.Fate.MOVED,
        it -> authors.of(it.path()).rename(path(it), held("/" + it.inode()), /* replace= */ false));
    return !round.tracker().hasProblems();
  }

  private void moveAll(List<Missing> names) throws IOException {
    round.parallel().forEach(names, RoundContext.THREADS, this::move);
  }

  private void move(Missing name) throws IOException {
    round.attempt(
        name.path(),
        0,
        () -> {
          authors
              .of(name.path())
              .rename(
                  held("/" + name.target()),
                  target.path(name.parent(), name.name()),
                  /* replace= */ true);
          work.remove(name);
          round.tracker().advance(name.size(), 0);
          round
              .tracker()
              .changed(Action.MOVE, name.type(), name.path(), work.origin(name.target()));
        });
  }

  private void removeHolding() throws SkerryException {
    try {
      target.files().removeDirectory(held(""));
    } catch (SkerryException e) {
      // An earlier problem explains why an entry is still waiting.
      if (e.errorCode() != ErrorCode.DIRECTORY_NOT_EMPTY || !round.tracker().hasProblems()) {
        throw e;
      }
    }
  }

  private void deleteFile(Stray stray) throws SkerryException {
    if (stray.type() != FileType.DIRECTORY) {
      authors.of(stray.path()).delete(path(stray));
      round.tracker().changed(Action.DELETE, stray.type(), stray.path(), "");
    }
  }

  private void deleteTree(Stray stray) throws SkerryException {
    if (stray.type() == FileType.DIRECTORY) {
      authors.of(stray.path()).deleteTree(path(stray));
      round.tracker().changed(Action.DELETE, stray.type(), stray.path(), "");
    }
  }

  private void forStrays(Worklist.Fate fate, Parallel.Action<Stray> action) throws IOException {
    work.forStrays(page ->
        round
            .parallel()
            .forEach(
                page.stream().filter(it -> it.fate() == fate).toList(),
                RoundContext.THREADS,
                stray -> round.attempt(stray.path(), 0, () -> action.accept(stray))));
  }

  private String path(Stray stray) throws SkerryException {
    return PinnedPath.of(target.path(stray.parent(), stray.name()), stray.inode());
  }

  private String held(String suffix) throws SkerryException {
    return target.path(InodeTree.ROOT, holding + suffix);
  }
}
