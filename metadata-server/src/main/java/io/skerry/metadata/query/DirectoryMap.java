package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.history.GenerationReader;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Translates directories between the sides of a mirror link, whose inode IDs are unrelated. The
/// exporting side sends a [#path], and the importing side looks it up with [#directory].
///
/// A one-way link uses paths in the replica's recovery point, which is equal at both sides, so a
/// rename cannot attach a grant to another directory. A two-way link has only live paths. Valid as
/// long as the view that it was created with. Not thread-safe.
public final class DirectoryMap {
  /// Bounds what users can add to the document that carries the paths.
  private static final int MAX_PATH_BYTES = 1_024;

  /// Up to this lag, the sides of a two-way link are taken to have the same directories.
  private static final long MAX_LAG_MILLIS = 2_000;

  private final StateReader live;
  private final Mirror link;

  /// Empty if the sides have no common tree.
  private final Optional<StateReader> tree;

  private DirectoryMap(StateReader view, Mirror link, String snapshot) {
    this.live = view.forHistory();
    this.link = link;
    if (link.role() == MirrorConfig.Role.PEER) {
      tree = Optional.of(live);
    } else {
      tree =
          Optional.of(snapshot)
              .filter(link.snapshots().names()::contains)
              .flatMap(it -> RestorePoints.snapshotByName(live, link.namespace(), new Name(it)))
              .map(it -> new GenerationReader(live, it));
    }
  }

  /// Returns the map of the exporting side.
  ///
  /// @param view of the namespace's metadata group
  /// @param snapshot the name of the importing side's recovery point; empty if it has none
  public static DirectoryMap forExport(StateReader view, Mirror link, String snapshot) {
    return new DirectoryMap(view, link, snapshot);
  }

  /// Returns the map of the importing side.
  ///
  /// @param snapshot as passed to [#forExport]
  /// @throws RejectedException VERSION_CONFLICT if the recovery point has advanced since; the
  ///   service then exports again
  public static DirectoryMap forImport(StateReader view, Mirror link, String snapshot)
      throws RejectedException {
    String current = link.snapshots().recoveryPoint().map(MirrorRecoveryPoint::snapshot).orElse("");
    if (link.role() != MirrorConfig.Role.PEER && !current.equals(snapshot)) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "The recovery point has advanced since the export");
    }
    return new DirectoryMap(view, link, snapshot);
  }

  /// Returns the path below the root that identifies a directory to the other side. Empty if the
  /// directory has been deleted, has not been copied yet, or is nested too deeply.
  public Optional<String> path(InodeId directory, long nowMillis) {
    if (Ancestry.of(live, link.namespace(), directory, Share.MAX_DEPTH).isEmpty()) {
      return Optional.empty();
    }
    return tree.flatMap(it -> Ancestry.of(it, link.namespace(), directory, Share.MAX_DEPTH))
        .map(it -> it.chain().subList(1, it.chain().size()))
        .filter(chain -> chain.stream().allMatch(it -> isSettled(it, nowMillis)))
        .map(chain -> String.join("/", chain.stream().map(it -> it.extras().name()).toList()))
        .filter(it -> it.getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_BYTES);
  }

  /// While a two-way link lags, a recently changed name may be another directory's at the peer.
  private boolean isSettled(Inode directory, long nowMillis) {
    long lag = link.lagMillis(nowMillis);
    return link.role() != MirrorConfig.Role.PEER
        || (lag <= MAX_LAG_MILLIS && !link.config().settings().paused())
        || TimeUnit.NANOSECONDS.toMillis(directory.times().ctimeNanos())
            < Math.min(nowMillis - lag, link.status().atMillis());
  }

  /// Returns this side's directory for a result of [#path] at the other side.
  public Optional<InodeId> directory(String path) {
    Optional<InodeId> found = tree.map(_ -> InodeId.ROOT);
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      found = found.flatMap(parent -> child(parent, name));
    }
    return found;
  }

  private Optional<InodeId> child(InodeId parent, String name) {
    return tree.filter(_ -> Name.validate(name).isEmpty())
        .flatMap(it -> it.get(Dentry.key(link.namespace(), parent, new Name(name))))
        .filter(it -> it.type() == FileType.DIRECTORY)
        .map(Dentry::child);
  }
}
