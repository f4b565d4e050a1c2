package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.ALREADY_EXISTS;
import static io.skerry.proto.types.ErrorCode.CAPABILITY_REFUSED;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;

import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// File and tree clones in the reference model.
final class ModelClones {
  private final ModelTree tree;
  private final ModelWalk paths;

  ModelClones(ModelTree tree, ModelWalk paths) {
    this.tree = tree;
    this.paths = paths;
  }

  void cloneFile(CloneFile c, Outcome outcome) {
    boolean rejected =
        outcome instanceof Outcome.Rejected actual && actual.code() == CAPABILITY_REFUSED;
    ModelNode source =
        ModelRules.requireRegular(paths.findToRead(c.caller(), c.source(), rejected));
    ModelRules.check(ModelRules.isAllowed(c.caller(), source, 4), PERMISSION_DENIED);
    ModelRules.check(!c.target().names().isEmpty(), ALREADY_EXISTS);
    ModelNode node = tree.create(c.caller(), c.target(), FileType.REGULAR, c.mode(), outcome);
    ModelRestrictions.of(source).applyTo(node);
    copyData(node, source, ModelTree.requireSuccess(outcome).ids().get(2));
  }

  private static void copyData(ModelNode node, ModelNode source, long key) {
    node.bytes = source.bytes.clone();
    node.version = 2;
    node.key = key;
  }

  /// Assigns inode and key IDs in the order of the real command: breadth first, sorted by name.
  void cloneTree(CloneTree c, Outcome outcome) {
    ModelNode source = paths.find(c.caller(), c.source());
    ModelRules.check(source.isDirectory(), NOT_A_DIRECTORY);
    ModelWalk.Location location = paths.locate(c.caller(), c.target(), ALREADY_EXISTS);
    ModelRules.check(!source.isSelfOrAncestorOf(location.directory()), INVALID_ARGUMENT);
    ModelRules.check(location.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.isAllowed(c.caller(), location.directory(), 3), PERMISSION_DENIED);
    List<ModelNode> all = new ArrayList<>(List.of(source));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).children.values());
    }
    all.forEach(node -> requireCopyable(c.caller(), node));
    tree.sessions.checkInodeQuota();
    long id = ModelTree.requireSuccess(outcome).ids().get(0);
    long key = ModelTree.requireSuccess(outcome).ids().get(1);
    Deque<Copy> queue = new ArrayDeque<>(List.of(new Copy(source, copy(c, source, location, id))));
    while (!queue.isEmpty()) {
      Copy next = queue.remove();
      for (Map.Entry<Name, ModelNode> entry : next.original.children.entrySet()) {
        ModelNode child = entry.getValue();
        id++;
        ModelNode cloned =
            copy(
                c,
                child,
                new ModelWalk.Location(next.cloned, entry.getKey(), Optional.empty()),
                id);
        if (child.isDirectory()) {
          queue.add(new Copy(child, cloned));
        } else if (child.type == FileType.REGULAR) {
          copyData(cloned, child, key);
          key++;
        }
      }
    }
  }

  private record Copy(ModelNode original, ModelNode cloned) {}

  private static void requireCopyable(Caller caller, ModelNode node) {
    boolean device = node.type == FileType.CHARACTER_DEVICE || node.type == FileType.BLOCK_DEVICE;
    ModelRules.check(!device || caller.superuser(), NOT_PERMITTED);
    int permissions = node.isDirectory() ? 5 : node.type == FileType.REGULAR ? 4 : 0;
    ModelRules.check(
        permissions == 0 || ModelRules.isAllowed(caller, node, permissions), PERMISSION_DENIED);
  }

  private ModelNode copy(CloneTree c, ModelNode node, ModelWalk.Location location, long id) {
    boolean link = node.type == FileType.SYMBOLIC_LINK;
    int group = node.acl.getOrDefault("owning-group", 7);
    int other = 7;
    for (var entry : node.acl.entrySet()) {
      group &= entry.getKey().startsWith("user:") ? entry.getValue() : 7;
      other &= entry.getKey().contains(":") ? entry.getValue() & node.mode >> 3 : 7;
    }
    int bits = node.type == FileType.REGULAR ? node.mode & 01777 : node.mode;
    Mode mode = link ? Mode.of(0777) : new Mode(bits & (~077 | group << 3 | other), c.umask());
    if ((mode.bits() & 077) == 0 && !ModelRestrictions.of(node).isPrivate()) {
      mode = new Mode(mode.bits() | 040, c.umask() | 040);
    }
    ModelNode cloned = tree.addNode(c.caller(), location, node.type, mode, id);
    cloned.linkTarget = node.linkTarget;
    if (!node.acl.isEmpty()) {
      ModelRestrictions.of(node).applyTo(cloned);
    }
    return cloned;
  }
}
