package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The present location of an inode.
///
/// @param chain the inodes from the namespace's root down to the inode itself
public record Ancestry(List<Inode> chain) {
  /// Follows the primary links upwards. Returns empty if the inode is deleted or more than
  /// `maxDepth` levels below the root.
  public static Optional<Ancestry> of(StateReader state, int namespace, InodeId id, int maxDepth) {
    List<Inode> chain = new ArrayList<>();
    long next = id.value();
    while (next != 0 && chain.size() <= maxDepth) {
      Optional<Inode> found =
          state.get(Inode.key(namespace, new InodeId(next))).filter(it -> it.links() > 0);
      if (found.isEmpty()) {
        break;
      }
      chain.add(found.get());
      if (next == InodeId.ROOT.value()) {
        return Optional.of(new Ancestry(List.copyOf(chain.reversed())));
      }
      next = found.get().parent();
    }
    return Optional.empty();
  }

  public Inode inode() {
    return chain.getLast();
  }

  /// Returns whether an inode is this one or one of its ancestors.
  public boolean contains(InodeId id) {
    return chain.stream().anyMatch(it -> it.id().equals(id));
  }

  /// Returns the absolute path, such as `/team/plans`.
  public String path(Namespace namespace) {
    StringBuilder path = new StringBuilder("/").append(namespace.name());
    chain.stream().skip(1).forEach(it -> path.append('/').append(it.extras().name()));
    return path.toString();
  }

  /// Returns the caller's role on the inode.
  public PathRole role(StateReader state, Caller caller) {
    PathRole role = PathRole.start(caller);
    for (Inode directory : chain.subList(0, chain.size() - 1)) {
      role = role.through(state, caller, directory);
    }
    return role.at(state, caller, inode());
  }

  /// Returns the ancestry of the lowest inode of the chain that the caller can reach.
  Optional<Ancestry> lowestReachable(StateReader state, Caller caller) {
    PathRole role = PathRole.start(caller);
    int length = 0;
    for (int i = 0; i < chain.size(); i++) {
      length = role.at(state, caller, chain.get(i)).isReachable() ? i + 1 : length;
      role = role.through(state, caller, chain.get(i));
    }
    return length == 0 ? Optional.empty() : Optional.of(new Ancestry(chain.subList(0, length)));
  }
}
