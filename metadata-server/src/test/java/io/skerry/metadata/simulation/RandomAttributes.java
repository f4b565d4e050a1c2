package io.skerry.metadata.simulation;

import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates random ACL and extended attribute commands.
record RandomAttributes(Random random, ModelSnapshot snapshot, RandomTargets targets) {
  private static final int MAX_VALUE_BYTES = 64 << 10;

  private static final List<SetExtendedAttribute.Precondition> PRECONDITIONS =
      List.of(
          SetExtendedAttribute.Precondition.ALWAYS,
          SetExtendedAttribute.Precondition.ALWAYS,
          SetExtendedAttribute.Precondition.ABSENT,
          SetExtendedAttribute.Precondition.PRESENT);

  /// Occasionally uses a maximum-size value, preferably on a node that already has one.
  SetExtendedAttribute set(long now, Caller caller) {
    FileTarget target = targets.ofType(chance(3) ? FileType.DIRECTORY : FileType.REGULAR);
    int bytes = chance(30) ? MAX_VALUE_BYTES + 1 : random.nextInt(100);
    if (chance(30)) {
      bytes = MAX_VALUE_BYTES;
      List<ModelNode> withLargeValue =
          snapshot.matching(node -> node.attributes.containsValue(MAX_VALUE_BYTES));
      target = withLargeValue.isEmpty() ? target : targets.target(targets.node(withLargeValue));
    }
    SetExtendedAttribute.Precondition precondition =
        PRECONDITIONS.get(random.nextInt(PRECONDITIONS.size()));
    return new SetExtendedAttribute(now, caller, target, name(), new byte[bytes], precondition);
  }

  /// Returns an attribute name, which is occasionally at or above the length limit.
  private String name() {
    return chance(40)
        ? "user." + "x".repeat(250 + random.nextInt(2))
        : (chance(20) ? "trusted.a" : "user.a") + random.nextInt(3);
  }

  /// Usually targets a node that the caller owns, and a directory in the case of a default ACL.
  SetAcl setAcl(long now, Caller caller) {
    boolean isDefault = chance(3);
    List<ModelNode> owned =
        snapshot.all.stream()
            .filter(node -> node.uid == caller.uid() && node.type != FileType.SYMBOLIC_LINK)
            .filter(node -> !isDefault || node.isDirectory())
            .toList();
    FileTarget target =
        owned.isEmpty() || chance(6) ? targets.any() : targets.target(targets.node(owned));
    return new SetAcl(now, caller, target, isDefault, entries());
  }

  /// Usually removes an existing attribute.
  RemoveExtendedAttribute remove(long now, Caller caller) {
    List<ModelNode> candidates =
        snapshot.all.stream().filter(node -> !node.attributes.isEmpty()).toList();
    if (candidates.isEmpty() || chance(6)) {
      return new RemoveExtendedAttribute(now, caller, targets.any(), name());
    }
    ModelNode node = targets.node(candidates);
    String existing = node.attributes.keySet().iterator().next();
    return new RemoveExtendedAttribute(now, caller, targets.target(node), existing);
  }

  /// Returns an ACL that is usually permissive, and sometimes empty or invalid.
  private List<Acl.Entry> entries() {
    if (chance(6)) {
      return List.of();
    }
    List<Acl.Entry> entries = new ArrayList<>();
    entries.add(new Acl.Entry(Acl.Tag.OWNER, 0, 7));
    entries.add(new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, chance(3) ? random.nextInt(8) : 7));
    entries.add(new Acl.Entry(Acl.Tag.OTHER, 0, chance(4) ? random.nextInt(8) : 7));
    boolean named = chance(2);
    if (named) {
      entries.add(
          new Acl.Entry(Acl.Tag.USER, chance(2) ? 1000 : 1001, chance(2) ? random.nextInt(8) : 7));
      entries.add(new Acl.Entry(Acl.Tag.GROUP, 3000, chance(4) ? random.nextInt(8) : 7));
    }
    if (named && chance(20)) {
      // Pad the ACL to the entry limit, or to one entry more.
      for (int i = 58 + random.nextInt(2); i > 0; i--) {
        entries.add(new Acl.Entry(Acl.Tag.USER, 2000 + i, 7));
      }
    }
    if (named != chance(12)) {
      entries.add(new Acl.Entry(Acl.Tag.MASK, 0, chance(4) ? random.nextInt(8) : 7));
    }
    return entries;
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }
}
