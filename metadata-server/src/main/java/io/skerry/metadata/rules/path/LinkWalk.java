package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Continues path resolution from the first symbolic link. A relative target starts at the link's
/// directory. An absolute target is a cluster path and must stay in the same namespace.
final class LinkWalk {
  /// Maximum number of links followed per path, as in Linux.
  static final int MAX_LINKS = 40;

  /// Maximum number of components per path, so that nested links cost no more than the longest
  /// plain path.
  static final int MAX_STEPS = 4_096;

  private final StateReader state;
  private final Caller caller;
  private final PathWalk walk;
  private final Deque<String> remaining = new ArrayDeque<>();

  /// The shared directories that contain other users' links on the path.
  private final Set<InodeId> boundaries = new TreeSet<>();

  private int links;
  private int steps;

  /// @param after the components that follow the link
  LinkWalk(StateReader state, Caller caller, PathWalk walk, List<Name> after) {
    this.state = state;
    this.caller = caller;
    this.walk = walk;
    after.forEach(name -> remaining.addLast(name.value()));
  }

  /// Resolves the link and the remaining components.
  ///
  /// @param followLast whether to follow a link in the last component
  PathWalk.WalkResult resolve(Inode directory, Dentry link, boolean followLast)
      throws RejectedException {
    PathWalk.WalkResult result = follow(directory, link, followLast);
    if (!boundaries.isEmpty()) {
      Set<InodeId> reached =
          new TreeSet<>(
              ShareCoverage.of(state, link.namespace(), result.directory().id()).directories());
      result.entry().ifPresent(it -> reached.add(it.child()));
      if (!reached.containsAll(boundaries)) {
        throw new RejectedException(
            ErrorCode.PERMISSION_DENIED,
            "another user's symbolic link leads out of a shared directory; name"
                + " its target directly if you trust it");
      }
    }
    return result;
  }

  /// A member must not redirect other users, such as an administrator who runs `share add` or
  /// `setfacl` on the link, to files outside the share.
  private void confine(Inode directory, Inode link) {
    int author = link.ownership().uid();
    if (author == caller.uid() || author == 0 || !directory.id().isLive()) {
      return;
    }
    ShareCoverage coverage = ShareCoverage.of(state, directory.namespace(), directory.id());
    if (coverage.isShared() && author != coverage.owners().getFirst()) {
      boundaries.add(coverage.directories().getLast());
    }
  }

  private PathWalk.WalkResult follow(Inode directory, Dentry link, boolean followLast)
      throws RejectedException {
    Inode current = expand(directory, link);
    while (!remaining.isEmpty()) {
      if (++steps > MAX_STEPS) {
        throw loop();
      }
      String component = remaining.removeFirst();
      if (component.equals(".") || component.equals("..")) {
        walk.requireSearch(current);
        current = component.equals(".") || isRoot(current) ? current : walk.parent(current);
        continue;
      }
      Name name = name(component);
      Optional<Dentry> entry = walk.entry(current, name);
      boolean last = remaining.isEmpty();
      if (PathWalk.isLink(entry) && (followLast || !last)) {
        current = expand(current, entry.get());
      } else if (last) {
        return new PathWalk.WalkResult(current, Optional.of(name), entry);
      } else {
        current =
            walk.inodeForTraversal(
                entry.orElseThrow(() -> new RejectedException(ErrorCode.NOT_FOUND)));
      }
    }
    return new PathWalk.WalkResult(current, Optional.empty(), Optional.empty());
  }

  /// Prepends the link's target to the remaining components and returns the directory to continue
  /// from.
  private Inode expand(Inode directory, Dentry link) throws RejectedException {
    if (++links > MAX_LINKS) {
      throw loop();
    }
    Inode inode = walk.inode(link);
    confine(directory, inode);
    String target = inode.linkTarget();
    Deque<String> parts = new ArrayDeque<>();
    Arrays.stream(target.split("/", -1)).filter(part -> !part.isEmpty()).forEach(parts::addLast);
    Inode start = directory;
    if (target.startsWith("/")) {
      requireSameNamespace(link, parts);
      start = state.getForTraversal(Inode.key(link.namespace(), InodeId.ROOT)).orElseThrow();
    }
    if (target.endsWith("/")) {
      parts.addLast(".");
    }
    while (!parts.isEmpty()) {
      remaining.addFirst(parts.removeLast());
    }
    return start;
  }

  /// Checks and removes the namespace component of an absolute target.
  private void requireSameNamespace(Dentry link, Deque<String> parts) throws RejectedException {
    String namespaceName = state.get(Namespace.key(link.namespace())).orElseThrow().name();
    if (parts.isEmpty() || !parts.removeFirst().equals(namespaceName)) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "The symbolic link \"" + link.name() + "\" points outside namespace " + namespaceName);
    }
  }

  private static boolean isRoot(Inode inode) {
    return inode.id().equals(InodeId.ROOT);
  }

  private static Name name(String component) throws RejectedException {
    Optional<ErrorCode> problem = Name.validate(component);
    if (problem.isPresent()) {
      throw new RejectedException(problem.get());
    }
    return new Name(component);
  }

  private static RejectedException loop() {
    return new RejectedException(ErrorCode.SYMBOLIC_LINK_LOOP);
  }
}
