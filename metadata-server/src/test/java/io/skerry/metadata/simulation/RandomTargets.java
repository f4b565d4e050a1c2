package io.skerry.metadata.simulation;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Selects random targets in the model tree, preferring those that the actor can modify. A target
/// is addressed from the root, from its parent, through a symbolic link or by inode ID.
final class RandomTargets {
  /// Maximum number of retries to find a node that the actor can modify.
  private static final int MAX_RETRIES = 8;

  private static final List<FileTarget.OpenProof> OPEN_PROOFS =
      List.of(FileTarget.OpenProof.values());

  private final Random random;
  private final ModelSnapshot snapshot;
  private final Caller actor;

  RandomTargets(Random random, ModelSnapshot snapshot, Caller actor) {
    this.random = random;
    this.snapshot = snapshot;
    this.actor = actor;
  }

  /// Returns a path that usually does not exist yet.
  FileTarget newPath() {
    ModelNode parent = node(snapshot.of(FileType.DIRECTORY));
    Name name = name();
    for (int i = 0; i < 4 && parent.children.containsKey(name); i++) {
      name = name();
    }
    return child(parent, name);
  }

  FileTarget emptyDirectory() {
    List<ModelNode> empty =
        snapshot.matching(
            node -> node.isDirectory() && node.children.isEmpty() && node.parent().isPresent());
    return empty.isEmpty() || chance(6) ? any() : target(node(empty));
  }

  /// Returns a file whose link count is known exactly, because it has no link in a deleted tree.
  FileTarget fileWithKnownLinks() {
    List<ModelNode> candidates =
        snapshot.matching(n -> n.type == FileType.REGULAR && n.deletedTreeLinks == 0);
    if (candidates.isEmpty()) {
      return newPath();
    }
    ModelNode node = node(candidates);
    ModelNode directory = pick(node.parents);
    return child(directory, ModelSnapshot.nameOf(directory, node));
  }

  FileTarget ofType(FileType type) {
    List<ModelNode> candidates = snapshot.of(type);
    List<ModelNode> unlinked =
        type == FileType.REGULAR && chance(20) ? snapshot.unlinkedFiles() : List.of();
    if (!unlinked.isEmpty()) {
      return byId(pick(unlinked));
    }
    return candidates.isEmpty() || chance(12) ? any() : target(node(candidates));
  }

  /// Returns a node that the actor usually owns. Excludes the root, because restricting it would
  /// block all other commands.
  FileTarget ownedNonRoot() {
    List<ModelNode> nodes = snapshot.matching(node -> node.parent().isPresent());
    List<ModelNode> owned = nodes.stream().filter(node -> ModelRules.owns(actor, node)).toList();
    List<ModelNode> candidates = owned.isEmpty() || chance(3) ? nodes : owned;
    return candidates.isEmpty() ? newPath() : target(node(candidates));
  }

  FileTarget any() {
    return target(node(snapshot.all));
  }

  FileTarget target(ModelNode node) {
    if (node.parent().isEmpty()) {
      return new FileTarget(MetadataFixture.NAMESPACE, InodeId.ROOT, List.of());
    }
    ModelNode parent = pick(node.parents);
    return chance(25) ? byId(node) : child(parent, ModelSnapshot.nameOf(parent, node));
  }

  /// Addresses a node by inode ID. For a file, may include proof that it is open.
  FileTarget byId(ModelNode node) {
    boolean opened = node.type == FileType.REGULAR && chance(2);
    return new FileTarget(
        MetadataFixture.NAMESPACE,
        new InodeId(node.id),
        List.of(),
        false,
        opened ? pick(OPEN_PROOFS) : FileTarget.OpenProof.NONE);
  }

  /// Returns `plain`, or sometimes a symbolic link, with link following enabled.
  FileTarget followed(FileTarget plain) {
    FileTarget target = chance(4) ? ofType(FileType.SYMBOLIC_LINK) : plain;
    return new FileTarget(
        target.namespace(), target.base(), target.names(), true, target.openProof());
  }

  /// Addresses a child of `parent` from the root, from `parent` or through a symbolic link.
  private FileTarget child(ModelNode parent, Name name) {
    if (chance(8)) {
      return new FileTarget(MetadataFixture.NAMESPACE, new InodeId(parent.id), List.of(name));
    }
    Optional<ModelNode> link = snapshot.linkTo(parent);
    if (link.isPresent() && chance(2)) {
      ModelNode directory = pick(link.get().parents);
      return new FileTarget(
          MetadataFixture.NAMESPACE,
          new InodeId(directory.id),
          List.of(ModelSnapshot.nameOf(directory, link.get()), name));
    }
    List<Name> names = new ArrayList<>();
    names.add(name);
    for (ModelNode n = parent; n.parent().isPresent(); n = n.parent().get()) {
      names.add(0, ModelSnapshot.nameOf(n.parent().get(), n));
    }
    return new FileTarget(MetadataFixture.NAMESPACE, InodeId.ROOT, names);
  }

  Name name() {
    return new Name("n" + random.nextInt(12));
  }

  /// Picks a node, preferring those that the actor can modify.
  ModelNode node(List<ModelNode> nodes) {
    ModelNode node = pick(nodes);
    for (int i = 0; i < MAX_RETRIES && !ModelSnapshot.canModify(actor, node); i++) {
      node = pick(nodes);
    }
    return node;
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
