package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The nodes of the model tree at one point in time, indexed for random selection.
final class ModelSnapshot {
  /// Number of most recent inode IDs searched for unlinked files. Bounds the cost of a step.
  private static final int RECENT_NODES = 1_000;

  final List<ModelNode> all;
  private final Map<FileType, List<ModelNode>> byType = new HashMap<>();
  private final Map<String, ModelNode> linksByTarget = new HashMap<>();
  private final ModelTree model;

  ModelSnapshot(ModelTree model) {
    this.model = model;
    Set<ModelNode> found = new LinkedHashSet<>();
    collect(model.root, found);
    all = List.copyOf(found);
    for (ModelNode node : all) {
      byType.computeIfAbsent(node.type, type -> new ArrayList<>()).add(node);
      if (node.type == FileType.SYMBOLIC_LINK) {
        linksByTarget.putIfAbsent(node.linkTarget, node);
      }
    }
  }

  private static void collect(ModelNode node, Set<ModelNode> found) {
    found.add(node);
    node.children.values().forEach(child -> collect(child, found));
  }

  /// Returns the unlinked files that may not have been purged yet.
  List<ModelNode> unlinkedFiles() {
    return model.nodes.tailMap(model.nodes.lastKey() - RECENT_NODES).values().stream()
        .filter(node -> node.awaitingPurge && node.parents.isEmpty() && node.key != 0)
        .toList();
  }

  List<ModelNode> of(FileType type) {
    return byType.getOrDefault(type, List.of());
  }

  List<ModelNode> matching(Predicate<ModelNode> predicate) {
    return all.stream().filter(predicate).toList();
  }

  /// Returns the directories that deny alice or bob full access and that the caller can chmod,
  /// parents first.
  List<ModelNode> restrictedDirectories(Caller caller) {
    return of(FileType.DIRECTORY).stream()
        .filter(node -> ModelRules.owns(caller, node) && canReach(caller, node))
        .filter(node ->
            !ModelRules.isAllowed(MetadataFixture.ALICE, node, 7)
                || !ModelRules.isAllowed(MetadataFixture.BOB, node, 7))
        .toList();
  }

  /// Returns whether the caller can reach the node and write to both it and its parent.
  static boolean canModify(Caller caller, ModelNode node) {
    return canReach(caller, node)
        && ModelRules.isAllowed(caller, node, 2)
        && ModelRules.isAllowed(caller, node.parent().orElse(node), 3);
  }

  private static boolean canReach(Caller caller, ModelNode node) {
    return node.parent().isEmpty()
        || (ModelRules.isAllowed(caller, node.parent().get(), 1)
            && canReach(caller, node.parent().get()));
  }

  /// Returns a symbolic link whose target is the absolute path of the directory, if there is one.
  Optional<ModelNode> linkTo(ModelNode directory) {
    String path = "";
    for (ModelNode n = directory; n.parent().isPresent(); n = n.parent().get()) {
      path = "/" + nameOf(n.parent().get(), n) + path;
    }
    return Optional.ofNullable(linksByTarget.get("/demo" + path));
  }

  static Name nameOf(ModelNode parent, ModelNode node) {
    for (Map.Entry<Name, ModelNode> entry : parent.children.entrySet()) {
      if (entry.getValue() == node) {
        return entry.getKey();
      }
    }
    throw new IllegalStateException("no directory entry for inode " + node.id);
  }
}
