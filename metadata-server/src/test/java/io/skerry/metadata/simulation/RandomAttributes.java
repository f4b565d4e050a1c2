package io.skerry.metadata.simulation;

import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.FileType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Draws changes of access control lists and extended attributes.
record RandomAttributes(Random random, Living living, RandomTargets at) {
  private static final int MAX_VALUE_BYTES = 64 << 10;

  private static final List<SetExtendedAttribute.Precondition> WHEN =
      List.of(
          SetExtendedAttribute.Precondition.ALWAYS,
          SetExtendedAttribute.Precondition.ALWAYS,
          SetExtendedAttribute.Precondition.ABSENT,
          SetExtendedAttribute.Precondition.PRESENT);

  /// Now and then as large as can be, and then mostly where such a one is already.
  SetExtendedAttribute set(long now, Caller caller) {
    FileTarget target = at.some(chance(3) ? FileType.DIRECTORY : FileType.REGULAR);
    int bytes = chance(30) ? MAX_VALUE_BYTES + 1 : random.nextInt(100);
    if (chance(30)) {
      bytes = MAX_VALUE_BYTES;
      List<ModelNode> heavy = living.those(node -> node.attributes.containsValue(MAX_VALUE_BYTES));
      target = heavy.isEmpty() ? target : at.target(at.node(heavy));
    }
    SetExtendedAttribute.Precondition when = WHEN.get(random.nextInt(WHEN.size()));
    return new SetExtendedAttribute(now, caller, target, name(), new byte[bytes], when);
  }

  /// Seldom one that is as long as can be, or too long.
  private String name() {
    return chance(40)
        ? "user." + "x".repeat(250 + random.nextInt(2))
        : (chance(20) ? "trusted.a" : "user.a") + random.nextInt(3);
  }

  /// Mostly of something that belongs to the caller; a default list mostly of a directory.
  SetAcl setAcl(long now, Caller caller) {
    boolean byDefault = chance(3);
    List<ModelNode> own =
        living.all.stream()
            .filter(node -> node.uid == caller.uid() && node.type != FileType.SYMBOLIC_LINK)
            .filter(node -> !byDefault || node.directory())
            .toList();
    FileTarget target = own.isEmpty() || chance(6) ? at.any() : at.target(at.node(own));
    return new SetAcl(now, caller, target, byDefault, entries());
  }

  /// Mostly one that is there.
  RemoveExtendedAttribute remove(long now, Caller caller) {
    List<ModelNode> having =
        living.all.stream().filter(node -> !node.attributes.isEmpty()).toList();
    if (having.isEmpty() || chance(6)) {
      return new RemoveExtendedAttribute(now, caller, at.any(), name());
    }
    ModelNode node = at.node(having);
    String present = node.attributes.keySet().iterator().next();
    return new RemoveExtendedAttribute(now, caller, at.target(node), present);
  }

  /// A list that leaves most doors open, or none, or nonsense.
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
      // With them it has as many entries as it may, or one more.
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
