package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.CAPABILITY_REFUSED;
import static io.skerry.proto.types.ErrorCode.CROSS_NAMESPACE;
import static io.skerry.proto.types.ErrorCode.NOT_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_FOUND;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static io.skerry.proto.types.ErrorCode.STALE;
import static io.skerry.proto.types.ErrorCode.SYMBOLIC_LINK_LOOP;

import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Naive recursive path resolution for the reference model.
final class ModelWalk {
  private final ModelNode root;
  private final Map<Long, ModelNode> nodes;
  private final Set<Long> open;

  /// The error that the real command returned, if any.
  private Optional<ErrorCode> actualError = Optional.empty();

  /// The result of the last resolved path that ended in `.` or `..`.
  private ModelNode dotTarget;

  ModelWalk(ModelNode root, Map<Long, ModelNode> nodes, Set<Long> open) {
    this.root = root;
    this.nodes = nodes;
    this.open = open;
    this.dotTarget = root;
  }

  void begin(Optional<ErrorCode> actualError) {
    this.actualError = actualError;
  }

  /// A resolved directory entry, which may not exist.
  record Location(ModelNode directory, Name name, Optional<ModelNode> node) {}

  Location locate(Caller caller, FileTarget target, ErrorCode noNameError) {
    return walk(caller, target, false, noNameError);
  }

  /// Resolves a path to a directory entry. Fails with `noNameError` if the path is empty or ends in
  /// `.` or `..`.
  Location walk(Caller caller, FileTarget target, boolean follow, ErrorCode noNameError) {
    ModelRules.check(!target.names().isEmpty(), noNameError);
    String path = target.names().stream().map(Name::value).collect(Collectors.joining("/"));
    return walk(caller, start(caller, target), path, follow, new int[1])
        .orElseThrow(() -> new ModelRules.RejectionException(noNameError));
  }

  /// Resolves the parent path, then looks up the last component.
  private Optional<Location> walk(
      Caller caller, ModelNode start, String path, boolean follow, int[] links) {
    int slash = path.lastIndexOf('/');
    ModelNode directory =
        slash < 0 ? start : resolve(caller, start, path.substring(0, slash), links);
    String last = path.substring(slash + 1);
    if (last.equals("..") || last.equals(".")) {
      child(caller, directory, new Name("x"));
      dotTarget = last.equals(".") ? directory : directory.parent().orElse(root);
      return Optional.empty();
    }
    Name name = new Name(last);
    Optional<ModelNode> node = child(caller, directory, name);
    if (!follow || node.isEmpty() || node.get().type != FileType.SYMBOLIC_LINK) {
      return Optional.of(new Location(directory, name, node));
    }
    ModelRules.check(++links[0] <= 40, SYMBOLIC_LINK_LOOP);
    String linkTarget = node.get().linkTarget;
    if (linkTarget.startsWith("/")) {
      ModelRules.check(linkTarget.startsWith("/demo/"), CROSS_NAMESPACE);
      return walk(caller, root, linkTarget.substring(6), true, links);
    }
    return walk(caller, directory, linkTarget, true, links);
  }

  private ModelNode resolve(Caller caller, ModelNode start, String path, int[] links) {
    Optional<Location> location = walk(caller, start, path, true, links);
    return location.isEmpty()
        ? dotTarget
        : location.get().node.orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
  }

  ModelNode find(Caller caller, FileTarget target) {
    ModelNode start = start(caller, target);
    if (target.names().isEmpty()) {
      return start;
    }
    String path = target.names().stream().map(Name::value).collect(Collectors.joining("/"));
    Optional<Location> location = walk(caller, start, path, target.follow(), new int[1]);
    return location.isEmpty()
        ? dotTarget
        : location.get().node.orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
  }

  private ModelNode start(Caller caller, FileTarget target) {
    ModelNode node = byId(caller, target.base());
    if (target.base().equals(InodeId.ROOT)) {
      return node;
    }
    if (!node.isDirectory()) {
      boolean opened = target.openProof() != FileTarget.OpenProof.NONE;
      ModelRules.check(opened || ModelRules.owns(caller, node), PERMISSION_DENIED);
      return node;
    }
    for (ModelNode n = node; n != root; ) {
      n = n.parent().orElseThrow();
      ModelRules.check(ModelRules.isAllowed(caller, n, 1), PERMISSION_DENIED);
    }
    return node;
  }

  private Optional<ModelNode> child(Caller caller, ModelNode node, Name name) {
    ModelRules.check(node.isDirectory(), NOT_A_DIRECTORY);
    ModelRules.check(ModelRules.isAllowed(caller, node, 1), PERMISSION_DENIED);
    return Optional.ofNullable(node.children.get(name));
  }

  /// Resolves an inode ID. The model cannot predict when a deleted tree or an unlinked file is
  /// purged. Until then, and while it is open, a file is accessible by ID. A directory in a deleted
  /// tree never is: it fails with `PERMISSION_DENIED` or `STALE`, depending on how far the purge
  /// has progressed.
  ModelNode byId(Caller caller, InodeId id) {
    ModelNode node = Optional.ofNullable(nodes.get(id.value())).orElseThrow();
    if (node.awaitingPurge && node.isDirectory()) {
      boolean denied =
          actualError.equals(Optional.of(PERMISSION_DENIED))
              && hasUnsearchableAncestor(caller, node);
      throw new ModelRules.RejectionException(denied ? PERMISSION_DENIED : STALE);
    }
    boolean stale = actualError.equals(Optional.of(STALE)) && !open.contains(node.id);
    boolean purged = !node.awaitingPurge || stale;
    ModelRules.check(node == root || !node.parents.isEmpty() || !purged, STALE);
    return node;
  }

  private static boolean hasUnsearchableAncestor(Caller caller, ModelNode node) {
    return node.parent()
        .filter(n -> !ModelRules.isAllowed(caller, n, 1) || hasUnsearchableAncestor(caller, n))
        .isPresent();
  }

  /// Resolves a file for reading. An expired handle does not give access to a file that still has a
  /// link.
  ///
  /// @param rejected whether the real command failed for that reason; the file may still have a
  ///   link in a deleted tree
  ModelNode findToRead(Caller caller, FileTarget target, boolean rejected) {
    ModelNode file = find(caller, target);
    boolean expired = ModelRules.EXPIRED.contains(target.openProof());
    boolean linked = !file.parents.isEmpty() || rejected;
    ModelRules.check(!expired || !linked || ModelRules.owns(caller, file), CAPABILITY_REFUSED);
    return file;
  }

  /// Resolves the source of a hard link. An accessible path can compensate for an expired handle,
  /// but the model does not search for one. In a deleted tree, no handle is sufficient.
  ModelNode findToLink(Caller caller, FileTarget target, Optional<ErrorCode> actualError) {
    ModelNode file = find(caller, target);
    boolean mayBeRejected = ModelRules.EXPIRED.contains(target.openProof()) || file.awaitingPurge;
    boolean rejected = actualError.equals(Optional.of(CAPABILITY_REFUSED));
    ModelRules.check(
        !rejected || !mayBeRejected || ModelRules.owns(caller, file), CAPABILITY_REFUSED);
    return file;
  }
}
