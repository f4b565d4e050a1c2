package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.CROSS_NAMESPACE;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Tracks which directory quota covers each node of the reference model. Trees are small here, so
/// only hard links can prevent a move between quotas.
final class ModelQuotas {
  private ModelQuotas() {}

  /// Occasionally sets the namespace quota to one inode, for about two steps.
  static void maybeToggleInodeQuota(Random random, ModelSessions model, Consumer<Command> service) {
    if (random.nextInt(model.quotaExhausted ? 2 : 100) == 0) {
      model.quotaExhausted = !model.quotaExhausted;
      service.accept(
          NamespaceUpdates.quota(
              MetadataFixture.ADMIN, "demo", new Namespace.Quota(0, model.quotaExhausted ? 1 : 0)));
    }
  }

  static void set(SetDirectoryQuota c, ModelWalk paths, Outcome outcome) {
    ModelRules.check(c.caller().superuser(), NOT_PERMITTED);
    ModelNode node = paths.find(c.caller(), c.directory());
    ModelRules.check(node.isDirectory(), NOT_A_DIRECTORY);
    ModelRules.check(node.id != 1, INVALID_ARGUMENT);
    if (node.quota != node.id && !c.limits().equals(Namespace.Quota.NONE)) {
      List<ModelNode> links = files(node).toList();
      boolean rejected = ModelTree.errorOf(outcome).equals(Optional.of(CROSS_NAMESPACE));
      for (ModelNode file : links) {
        ModelRules.check(
            Collections.frequency(links, file) == file.parents.size(), CROSS_NAMESPACE);
        ModelRules.check(!rejected || file.deletedTreeLinks == 0, CROSS_NAMESPACE);
      }
      assign(node, node.id);
    }
  }

  /// Returns the files under `node`, once per link, skipping subtrees that have their own quota.
  private static Stream<ModelNode> files(ModelNode node) {
    if (!node.isDirectory()) {
      return Stream.of(node);
    }
    return node.quota == node.id
        ? Stream.empty()
        : node.children.values().stream().flatMap(ModelQuotas::files);
  }

  /// Checks the source of a rename and, for an exchange, also the target.
  static void requireReassignable(
      Rename c, ModelWalk.Location from, ModelWalk.Location to, Outcome outcome) {
    requireReassignable(from.node().orElseThrow(), to.directory().quota, outcome);
    if (c.mode() == Rename.RenameMode.EXCHANGE) {
      requireReassignable(to.node().orElseThrow(), from.directory().quota, outcome);
    }
  }

  /// Checks that the subtree can be reassigned to another quota.
  static void requireReassignable(ModelNode node, long quota, Outcome outcome) {
    if (node.quota != quota) {
      // Links in deleted trees may or may not have been purged, so accept either outcome.
      boolean rejected = ModelTree.errorOf(outcome).equals(Optional.of(CROSS_NAMESPACE));
      ErrorCode error = CROSS_NAMESPACE;
      ModelRules.check(!hasMultipleLinks(node, 0), error);
      ModelRules.check(!rejected || !hasMultipleLinks(node, 1), error);
    }
  }

  /// @param deletedLinkWeight 1 to count links in deleted trees, 0 to ignore them
  private static boolean hasMultipleLinks(ModelNode node, int deletedLinkWeight) {
    if (node.isDirectory()) {
      return node.quota != node.id
          && node.children.values().stream()
              .anyMatch(child -> hasMultipleLinks(child, deletedLinkWeight));
    }
    return node.parents.size() + deletedLinkWeight * node.deletedTreeLinks > 1;
  }

  /// Assigns the subtree to a quota, skipping subtrees that have their own.
  static void assign(ModelNode node, long quota) {
    if (node.quota != node.id || !node.isDirectory()) {
      node.quota = quota;
      node.children.values().forEach(child -> assign(child, quota));
    }
  }
}
