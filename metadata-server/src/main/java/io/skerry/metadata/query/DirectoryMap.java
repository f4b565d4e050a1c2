package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Translates directories between the sides of a mirror link, whose inode IDs are unrelated. The
/// exporting side sends a [#path], and the importing side looks it up with [#directory].
///
/// A one-way link uses paths in the replica's recovery point, which is equal at both sides, so a
/// rename cannot attach a grant to another directory. A two-way link has only live paths, and a
/// failback needs them for new directories. Valid as long as the view that it was created with. Not
/// thread-safe.
public final class DirectoryMap {
  /// What each path may cost. With [#SPARE_BYTES], this bounds the size and the reads that users
  /// can add to a document, and no path can displace a short one.
  private static final int BYTES_PER_PATH = 2 << 10;

  /// What all paths of a map may cost beyond that.
  private static final int SPARE_BYTES = 1 << 20;

  /// The cost of reading one directory, in addition to its name.
  private static final int BYTES_PER_LEVEL = 16;

  /// Up to this lag, the sides of a two-way link are taken to have the same directories.
  private static final long MAX_LAG_MILLIS = 2_000;

  /// Precedes a path in the live tree.
  private static final String LIVE = "/";

  private final StateReader live;
  private final Mirror link;
  private final Optional<StateReader> recoveryPoint;
  private final Set<InodeId> tooLong = new TreeSet<>();
  private long spareBytes = SPARE_BYTES;

  private DirectoryMap(StateReader view, Mirror link, String snapshot) {
    this.live = view.forHistory();
    this.link = link;
    this.recoveryPoint =
        Optional.of(snapshot)
            .filter(link.snapshots().names()::contains)
            .flatMap(it -> RestorePointLookup.snapshotByName(live, link.namespace(), new Name(it)))
            .map(it -> new GenerationReader(live, it));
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
    // The caller's row may be older than the view, which then lacks the snapshot that it names.
    String current =
        view.get(link.key())
            .flatMap(it -> it.snapshots().recoveryPoint())
            .map(MirrorRecoveryPoint::snapshot)
            .orElse("");
    if (link.role() != MirrorConfig.Role.PEER && !current.equals(snapshot)) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "The recovery point has advanced since the export");
    }
    return new DirectoryMap(view, link, snapshot);
  }

  /// Returns the path that identifies a directory to the other side. Empty if the directory has
  /// been deleted, has not been copied yet, or [#isTooLong].
  public Optional<String> path(InodeId directory, long nowMillis) {
    Optional<List<Inode>> current = ancestors(live, directory);
    Optional<String> copied =
        current
            .flatMap(_ -> recoveryPoint)
            .flatMap(it -> ancestors(it, directory))
            .map(DirectoryMap::join);
    if (copied.isPresent() || !(link.role() == MirrorConfig.Role.PEER || link.isFormerPrimary())) {
      return copied;
    }
    return current
        .filter(chain ->
            !isTooLong(directory) && chain.stream().allMatch(it -> isSettled(it, nowMillis)))
        .map(chain -> LIVE + join(chain));
  }

  /// Returns whether [#path] was empty because the path exceeded what was left for long ones.
  public boolean isTooLong(InodeId directory) {
    return tooLong.contains(directory);
  }

  /// Returns the directory and its ancestors below the root, bottom-up.
  private Optional<List<Inode>> ancestors(StateReader tree, InodeId directory) {
    List<Inode> chain = new ArrayList<>();
    long left = BYTES_PER_PATH + spareBytes;
    for (InodeId next = directory; !next.equals(InodeId.ROOT); ) {
      Optional<Inode> found =
          tree.get(Inode.key(link.namespace(), next))
              .filter(it -> it.links() > 0 && it.parent() != 0);
      if (found.isEmpty()) {
        return Optional.empty();
      }
      left -= BYTES_PER_LEVEL + found.get().extras().name().getBytes(StandardCharsets.UTF_8).length;
      spareBytes = Math.clamp(left, 0, spareBytes);
      if (left < 0) {
        tooLong.add(directory);
        return Optional.empty();
      }
      chain.add(found.get());
      next = new InodeId(found.get().parent());
    }
    return Optional.of(chain);
  }

  private static String join(List<Inode> ancestors) {
    return String.join("/", ancestors.reversed().stream().map(it -> it.extras().name()).toList());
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
    return path.startsWith(LIVE)
        ? resolve(live, path.substring(LIVE.length()))
        : recoveryPoint.flatMap(it -> resolve(it, path));
  }

  private Optional<InodeId> resolve(StateReader tree, String path) {
    Optional<InodeId> found = Optional.of(InodeId.ROOT);
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      found =
          found
              .filter(_ -> Name.validate(name).isEmpty())
              .flatMap(parent -> tree.get(Dentry.key(link.namespace(), parent, new Name(name))))
              .filter(it -> it.type() == FileType.DIRECTORY)
              .map(Dentry::child);
    }
    return found;
  }
}
