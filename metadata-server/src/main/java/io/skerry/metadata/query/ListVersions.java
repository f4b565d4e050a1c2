package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.PathHistory;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lists the current content and the versions of a path that the caller may read, newest first.
public record ListVersions(Caller caller, FileTarget target) {
  /// Bounds the response. Only a versioned directory can have more versions of one path.
  private static final int MAX_VERSIONS = 20_000;

  /// One content of the path.
  ///
  /// @param generation 0 for the current content
  /// @param latest the same inode as it is now, or as it was when it was deleted
  public record Entry(long generation, Inode file, Inode latest) {}

  /// Returns at least one entry.
  public List<Entry> execute(StateReader state) throws RejectedException {
    PathHistory path = PathHistory.resolve(state, caller, target).withPrimaryLink();
    if (path.current().filter(it -> !it.id().isLive()).isPresent()) {
      throw RejectedException.invalid("A path in a snapshot has no versions; use the live path");
    }
    List<Entry> entries = new ArrayList<>();
    Optional<Inode> current = path.current().filter(it -> it.type() == FileType.REGULAR);
    if (current.isPresent() && !isHidden(state, path, current.get())) {
      Permissions.require(state, caller, current.get(), Permissions.READ);
      entries.add(new Entry(0, current.get(), current.get()));
    }
    HistoryPermissions permissions = new HistoryPermissions(state, caller);
    int count = VersionRetention.policy(state, target.namespace()).count();
    Map<Integer, Integer> perAuthor = new TreeMap<>();
    path.names().stream()
        .flatMap(name -> RestorePointLookup.versions(state, target.namespace(), name))
        .distinct()
        .sorted(Comparator.comparingLong(FileVersion::generation).reversed())
        .flatMap(version ->
            readable(state, permissions, version).stream()
                .filter(entry -> current.filter(it -> hasSameContent(it, entry.file())).isEmpty())
                .filter(_ ->
                    version.isPermanent()
                        || perAuthor.merge(version.author(), 1, Integer::sum) <= count))
        .limit(MAX_VERSIONS)
        .forEachOrdered(entries::add);
    if (entries.isEmpty()) {
      if (path.current().isPresent()) {
        throw Denials.of(
            state, caller, FileTypeChecks.requireRegular(path.current().get()), Permissions.READ);
      }
      throw new RejectedException(ErrorCode.NOT_FOUND);
    }
    return entries;
  }

  /// In a sticky directory, an unreadable file that took over a name must not block the history of
  /// earlier files, because their owners cannot remove it.
  private boolean isHidden(StateReader state, PathHistory path, Inode current) {
    return !Permissions.isAllowed(state, caller, current, Permissions.READ)
        && state
            .get(Inode.key(path.namespace(), path.names().getFirst().directory()))
            .filter(it -> (it.ownership().mode() & Permissions.STICKY) != 0)
            .isPresent();
  }

  static Optional<Entry> readable(
      StateReader state, HistoryPermissions permissions, FileVersion version) {
    Inode file = RestorePointLookup.inodeOf(state, version);
    return permissions
        .present(file.namespace(), file.id())
        .filter(_ -> permissions.isAllowed(version, file, Permissions.READ))
        .map(latest -> new Entry(version.generation(), file, latest));
  }

  private static boolean hasSameContent(Inode first, Inode second) {
    return first.id().equals(second.id()) && first.version() == second.version();
  }
}
