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

/// Clones of files and trees in the model.
final class ModelClones {
  private final ModelTree tree;
  private final ModelWalk paths;

  ModelClones(ModelTree tree, ModelWalk paths) {
    this.tree = tree;
    this.paths = paths;
  }

  void file(CloneFile c, Outcome outcome) {
    boolean refused = outcome instanceof Outcome.Rejected real && real.code() == CAPABILITY_REFUSED;
    ModelNode source = ModelRules.regular(paths.findToRead(c.caller(), c.source(), refused));
    ModelRules.check(ModelRules.may(c.caller(), source, 4), PERMISSION_DENIED);
    ModelRules.check(!c.target().names().isEmpty(), ALREADY_EXISTS);
    ModelNode node = tree.create(c.caller(), c.target(), FileType.REGULAR, c.mode(), outcome);
    fill(node, source, ModelTree.done(outcome).ids().get(2));
  }

  private static void fill(ModelNode node, ModelNode source, long key) {
    node.bytes = source.bytes.clone();
    node.version = 2;
    node.key = key;
  }

  /// New inodes and keys are numbered as they come: directory by directory, by name.
  void tree(CloneTree c, Outcome outcome) {
    ModelNode source = paths.find(c.caller(), c.source());
    ModelRules.check(source.directory(), NOT_A_DIRECTORY);
    ModelWalk.Spot spot = paths.spot(c.caller(), c.target(), ALREADY_EXISTS);
    ModelRules.check(!source.isSameOrAbove(spot.directory()), INVALID_ARGUMENT);
    ModelRules.check(spot.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.may(c.caller(), spot.directory(), 3), PERMISSION_DENIED);
    List<ModelNode> all = new ArrayList<>(List.of(source));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).children.values());
    }
    all.forEach(node -> requireCopyable(c.caller(), node));
    tree.sessions.checkRoom();
    long id = ModelTree.done(outcome).ids().get(0);
    long key = ModelTree.done(outcome).ids().get(1);
    Deque<Copy> rest = new ArrayDeque<>(List.of(new Copy(source, copy(c, source, spot, id))));
    while (!rest.isEmpty()) {
      Copy next = rest.remove();
      for (Map.Entry<Name, ModelNode> entry : next.original.children.entrySet()) {
        ModelNode child = entry.getValue();
        id++;
        ModelNode made =
            copy(c, child, new ModelWalk.Spot(next.made, entry.getKey(), Optional.empty()), id);
        if (child.directory()) {
          rest.add(new Copy(child, made));
        } else if (child.type == FileType.REGULAR) {
          fill(made, child, key);
          key++;
        }
      }
    }
  }

  private record Copy(ModelNode original, ModelNode made) {}

  private static void requireCopyable(Caller caller, ModelNode node) {
    boolean device = node.type == FileType.CHARACTER_DEVICE || node.type == FileType.BLOCK_DEVICE;
    ModelRules.check(!device || caller.superuser(), NOT_PERMITTED);
    int rights = node.directory() ? 5 : node.type == FileType.REGULAR ? 4 : 0;
    ModelRules.check(rights == 0 || ModelRules.may(caller, node, rights), PERMISSION_DENIED);
  }

  private ModelNode copy(CloneTree c, ModelNode node, ModelWalk.Spot place, long id) {
    boolean link = node.type == FileType.SYMBOLIC_LINK;
    int group = node.rights.getOrDefault("G", 7);
    int bits = node.type == FileType.REGULAR ? node.mode & 01777 : node.mode;
    Mode mode = link ? Mode.of(0777) : new Mode(bits & (~070 | group << 3), c.umask());
    ModelNode made = tree.born(c.caller(), place, node.type, mode, id);
    made.text = node.text;
    return made;
  }
}
