package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.CROSS_NAMESPACE;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Which directory with a quota counts what in the model. No tree is large here, so everything may
/// move but files that have names in two.
final class ModelQuotas {
  private ModelQuotas() {}

  /// Now and then the namespace may have nothing but its root, for a step or two.
  static void change(Random random, ModelSessions model, Consumer<Command> service) {
    if (random.nextInt(model.full ? 2 : 100) == 0) {
      model.full = !model.full;
      service.accept(
          NamespaceUpdates.quota(Scene.ADMIN, "demo", new Namespace.Quota(0, model.full ? 1 : 0)));
    }
  }

  static void set(SetDirectoryQuota c, ModelWalk paths, Outcome outcome) {
    ModelRules.check(c.caller().superuser(), NOT_PERMITTED);
    ModelNode node = paths.find(c.caller(), c.directory());
    ModelRules.check(node.directory(), NOT_A_DIRECTORY);
    ModelRules.check(node.id != 1, INVALID_ARGUMENT);
    if (node.quota != node.id && !c.limits().equals(Namespace.Quota.NONE)) {
      List<ModelNode> named = files(node).toList();
      boolean refused = ModelTree.refusal(outcome).equals(Optional.of(CROSS_NAMESPACE));
      for (ModelNode file : named) {
        ModelRules.check(Collections.frequency(named, file) == file.homes.size(), CROSS_NAMESPACE);
        ModelRules.check(!refused || file.hidden == 0, CROSS_NAMESPACE);
      }
      count(node, node.id);
    }
  }

  /// Each once for every name that it has below a node, but for trees with quotas of their own.
  private static Stream<ModelNode> files(ModelNode node) {
    if (!node.directory()) {
      return Stream.of(node);
    }
    return node.quota == node.id
        ? Stream.empty()
        : node.children.values().stream().flatMap(ModelQuotas::files);
  }

  /// The same for what is moved, and for what comes back for it.
  static void requireCountable(Rename c, ModelWalk.Spot from, ModelWalk.Spot to, Outcome outcome) {
    requireCountable(from.node().orElseThrow(), to.directory().quota, outcome);
    if (c.mode() == Rename.RenameMode.EXCHANGE) {
      requireCountable(to.node().orElseThrow(), from.directory().quota, outcome);
    }
  }

  /// Whether all of it can be counted by another directory.
  static void requireCountable(ModelNode node, long quota, Outcome outcome) {
    if (node.quota != quota) {
      // Whether a name in a deleted tree still counts, nobody can say.
      boolean refused = ModelTree.refusal(outcome).equals(Optional.of(CROSS_NAMESPACE));
      ErrorCode otherwise = CROSS_NAMESPACE;
      ModelRules.check(!several(node, 0), otherwise);
      ModelRules.check(!refused || !several(node, 1), otherwise);
    }
  }

  /// @param hidden whether names in deleted trees count
  private static boolean several(ModelNode node, int hidden) {
    if (node.directory()) {
      return node.quota != node.id
          && node.children.values().stream().anyMatch(child -> several(child, hidden));
    }
    return node.homes.size() + hidden * node.hidden > 1;
  }

  /// Has it counted by another directory, with all below it but for trees with quotas of their own.
  static void count(ModelNode node, long quota) {
    if (node.quota != node.id || !node.directory()) {
      node.quota = quota;
      node.children.values().forEach(child -> count(child, quota));
    }
  }
}
