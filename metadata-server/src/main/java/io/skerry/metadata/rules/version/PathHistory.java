package io.skerry.metadata.rules.version;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The names under which the versions of a path are listed. There are several if directories on the
/// path have been deleted and created again.
///
/// @param current the inode that the path refers to now
public record PathHistory(int namespace, Optional<Inode> current, List<VersionName> names) {
  /// Resolves a path that need not exist. Symbolic links are followed in the part that does.
  public static PathHistory resolve(StateReader state, Caller caller, FileTarget target)
      throws RejectedException {
    int namespace = target.namespace();
    PathWalk walk = new PathWalk(state, caller);
    Set<VersionName> names = new LinkedHashSet<>();
    Optional<Inode> current = Optional.empty();
    try {
      PathWalk.Slot slot = walk.findSlot(target, ErrorCode.IS_A_DIRECTORY, target.follow());
      current = slot.entry().map(walk::inode);
      names.add(new VersionName(slot.directory().id(), slot.name()));
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
    }
    List<Name> parent = target.names().subList(0, target.names().size() - 1);
    directories(state, caller, new FileTarget(namespace, target.base(), parent))
        .forEach(it -> names.add(new VersionName(it, target.names().getLast())));
    return new PathHistory(namespace, current, List.copyOf(names));
  }

  /// Returns the existing and deleted directories at a path that the caller may search.
  public static List<InodeId> directories(StateReader state, Caller caller, FileTarget target) {
    int namespace = target.namespace();
    PathWalk walk = new PathWalk(state, caller);
    HistoryPermissions permissions = new HistoryPermissions(state, caller);
    List<InodeId> directories = List.of(target.base());
    for (Name name : target.names()) {
      Map<Integer, Integer> perOwner = new TreeMap<>();
      directories =
          directories.stream()
              .flatMap(
                  it -> children(state, walk, new FileTarget(namespace, it, List.of(name), true)))
              // A share or scope can lie below a directory that the caller may not search.
              .filter(it -> caller.grants().dependOnPath() || permissions.canSearch(namespace, it))
              .flatMap(it -> permissions.present(namespace, it).stream())
              .filter(it ->
                  perOwner.merge(it.ownership().uid(), 1, Integer::sum)
                      <= DeletedDirectories.MAX_PER_NAME + 1)
              .map(Inode::id)
              .toList();
    }
    return directories.stream().filter(it -> permissions.canSearch(namespace, it)).toList();
  }

  /// Returns the directories that a single name refers or referred to.
  private static Stream<InodeId> children(StateReader state, PathWalk walk, FileTarget step) {
    Name name = step.names().getFirst();
    Optional<InodeId> linked =
        state
            .get(Dentry.key(step.namespace(), step.base(), name))
            .flatMap(it ->
                it.type() == FileType.DIRECTORY ? Optional.of(it.child()) : follow(walk, step));
    var deleted = DeletedDentry.of(step.namespace(), step.base().value(), name);
    return Stream.concat(
        linked.stream(), state.scanAll(deleted).stream().map(DeletedDentry::child));
  }

  private static Optional<InodeId> follow(PathWalk walk, FileTarget link) {
    try {
      return walk.steps() > PathWalk.MAX_DEPTH
          ? Optional.empty()
          : Optional.of(walk.lookUp(link))
              .filter(it -> it.isDirectory() && it.id().isLive())
              .map(Inode::id);
    } catch (RejectedException e) {
      return Optional.empty(); // only deleted directories of this name can continue the path
    }
  }

  /// Adds the primary link of a hard-linked file, under which its in-place changes are recorded.
  public PathHistory withPrimaryLink() {
    Stream<VersionName> primary =
        current
            .filter(it -> it.type() == FileType.REGULAR && it.links() > 1)
            .map(VersionName::of)
            .stream();
    return new PathHistory(
        namespace, current, Stream.concat(names.stream(), primary).distinct().toList());
  }
}
