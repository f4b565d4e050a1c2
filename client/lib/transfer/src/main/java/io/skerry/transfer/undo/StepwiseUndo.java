package io.skerry.transfer.undo;

import io.skerry.client.ChangeEvent.Kind;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.ChangeLog.Change;
import io.skerry.client.spi.FailureText;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Role;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.tree.EntryErrors;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Reverses the changes that need several requests: those to large files and trees, and the
/// deletion of entries that are not in the trash. Runs after all other steps. Not thread-safe.
final class StepwiseUndo {
  private final Skerry client;
  private final FileSystem files;

  /// The renames of directories that have been reversed, newest first.
  private final List<Change> moves;

  StepwiseUndo(Skerry client, List<Reversal> plan) {
    this.client = client;
    this.files = client.files();
    this.moves =
        plan.stream()
            .map(Reversal::change)
            .filter(it -> it.kind() == Kind.MOVED && it.entry().type() == FileType.DIRECTORY)
            .toList();
  }

  List<Reversal> parentsFirst(Collection<Reversal> steps) {
    return steps.stream()
        .map(it -> Map.entry(originalPath(it), it))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Returns the path that an inode had before all changes that the plan reverses.
  private String originalPath(Reversal step) {
    Change first = step.first();
    String path = first.entry().from().orElse(first.entry().path());
    for (Change move : moves) {
      String moved = move.entry().path();
      if (move.sequence() < first.sequence() && path.startsWith(moved + '/')) {
        path = move.entry().from().orElseThrow() + path.substring(moved.length());
      }
    }
    return path;
  }

  /// @throws SkerryException with the codes of `ChangeLog.undo`
  void reverse(Reversal step) throws IOException {
    String path = originalPath(step);
    if (step.change().kind() == Kind.CREATED) {
      files.deleteTree(PinnedPath.of(path, step.inode()));
    } else if (step.change().kind() == Kind.CONTENT) {
      if (files.stat(PinnedPath.of(path, step.inode())).version() != step.step().version()) {
        throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
      }
      files.versions().restore(path, versionId(step));
    } else if (step.first().kind() != Kind.CREATED) {
      recreate(step, path);
    }
  }

  private static String versionId(Reversal step) {
    return step.inode() + "-" + step.original().version();
  }

  private void recreate(Reversal step, String path) throws IOException {
    if (files.exists(path)) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, path);
    } else if (!files.exists(path.substring(0, path.lastIndexOf('/')))) {
      throw SkerryException.of(ErrorCode.NOT_FOUND, path);
    }
    FileType type = step.change().entry().type();
    if (type == FileType.REGULAR && restoreVersion(step, path)) {
      return;
    }
    Optional<FileStatus> source = inSnapshot(step, path);
    if (type == FileType.DIRECTORY && step.change().prior().empty()) {
      // Its entries have steps of their own. Without a snapshot, its permissions are unknown.
      files.createDirectory(
          path, source.filter(it -> !it.isPrivate()).map(FileStatus::mode).orElse(0700));
    } else {
      copy(source.orElseThrow(() -> SkerryException.of(ErrorCode.NOT_FOUND, path)), path);
    }
  }

  private boolean restoreVersion(Reversal step, String path) throws SkerryException {
    try {
      files.versions().restore(path, versionId(step));
      return true;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  /// Finds the inode in the last snapshot before its first change. A file must have had its
  /// original content there.
  private Optional<FileStatus> inSnapshot(Reversal step, String path) throws SkerryException {
    int below = path.indexOf('/', 1);
    try {
      Optional<SnapshotStatus> last =
          files.snapshots().list(path.substring(0, below)).stream()
              .filter(it -> it.created().isBefore(step.first().entry().time()))
              .reduce((older, newer) -> newer);
      return last.isEmpty()
          ? Optional.empty()
          : Optional.of(files.stat(last.get().path() + path.substring(below)))
              .filter(it -> it.versionId().equals(versionId(step)));
    } catch (SkerryException e) {
      if (!EntryErrors.affectsOnlyOneEntry(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void copy(FileStatus source, String path) throws IOException {
    Set<TransferSettings.Flag> flags = EnumSet.of(TransferSettings.Flag.CLONE);
    if (client.cluster().whoAmI().role().equals(Optional.of(Role.ADMIN))) {
      flags.add(TransferSettings.Flag.OWNERS);
    }
    ClusterStore store = new ClusterStore(client);
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (Transfer transfer =
        new Transfer(store, store, new TransferSettings(8, PathFilter.ALL, flags), failures::add)) {
      transfer.copy(store.find(Location.of(source.path())).orElseThrow(), Location.of(path));
    }
    if (!failures.isEmpty()) {
      throw new SkerryException(
          ErrorCode.NOT_PERMITTED,
          path,
          "restored only in part: " + FailureText.describe(failures.peek()));
    }
  }
}
