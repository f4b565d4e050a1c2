package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.ALREADY_EXISTS;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;
import static io.skerry.proto.types.ErrorCode.NOT_SUPPORTED;
import static io.skerry.proto.types.ErrorCode.NO_DATA;
import static io.skerry.proto.types.ErrorCode.NO_SPACE;
import static io.skerry.proto.types.ErrorCode.OUT_OF_RANGE;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static io.skerry.proto.types.ErrorCode.TOO_BIG;

import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.types.FileType;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Ownership, modes, ACLs and extended attributes in the reference model.
final class ModelAttributes {
  private final ModelWalk paths;

  ModelAttributes(ModelWalk paths) {
    this.paths = paths;
  }

  static void inherit(ModelNode directory, ModelNode node, Mode mode) {
    Map<String, Integer> defaults = directory.defaultAcl;
    if (defaults.isEmpty() || node.type == FileType.SYMBOLIC_LINK) {
      node.mode = mode.bits() & ~mode.umask();
      node.fromUmask = (node.mode & 077) == 0 && (mode.bits() & 077) != 0;
      return;
    }
    int group = defaults.getOrDefault("mask", defaults.getOrDefault("owning-group", 0));
    int allowed =
        defaults.getOrDefault("owner", 0) << 6 | group << 3 | defaults.getOrDefault("other", 0);
    node.mode = mode.bits() & (07000 | allowed);
    if (defaults.containsKey("mask")) {
      node.acl = AclModel.extendedEntries(defaults);
    }
    if (node.isDirectory()) {
      node.defaultAcl = new TreeMap<>(defaults);
    }
  }

  /// Applies the command and returns the node if its ownership or mode changed.
  Optional<ModelNode> set(SetAttributes c) {
    ModelNode node = paths.find(c.caller(), c.target());
    AttributeChange change = c.change();
    int uid = change.uid().orElse(node.uid);
    int gid = change.gid().orElse(node.gid);
    int mode = node.mode;
    if (change.uid().isPresent() || change.gid().isPresent()) {
      ModelRules.check(ModelRules.owns(c.caller(), node), NOT_PERMITTED);
      ModelRules.check(uid == node.uid || c.caller().superuser(), NOT_PERMITTED);
      boolean gidAllowed = gid == node.gid || c.caller().superuser() || c.caller().isInGroup(gid);
      ModelRules.check(gidAllowed, NOT_PERMITTED);
      mode = node.isDirectory() ? mode : ModelRules.withoutSetId(c.caller(), node);
    }
    if (change.mode().isPresent()) {
      ModelRules.check(ModelRules.owns(c.caller(), node), NOT_PERMITTED);
      ModelRules.check(node.type != FileType.SYMBOLIC_LINK, NOT_SUPPORTED);
      boolean group = c.caller().superuser() || c.caller().isInGroup(gid);
      mode = change.mode().getAsInt() & (group ? 07777 : 05777);
    }
    if (change.atimeNow() && change.mtimeNow()) {
      ModelRules.check(
          ModelRules.owns(c.caller(), node) || ModelRules.isAllowed(c.caller(), node, 2),
          PERMISSION_DENIED);
    } else if (change.atimeNow() || change.mtimeNow() || change.mtimeNanos().isPresent()) {
      ModelRules.check(ModelRules.owns(c.caller(), node), NOT_PERMITTED);
    }
    boolean changed = uid != node.uid || gid != node.gid || mode != node.mode;
    changed |= node.fromUmask && change.mode().isPresent();
    node.fromUmask &= change.mode().isEmpty();
    node.uid = uid;
    node.gid = gid;
    node.mode = mode;
    return changed ? Optional.of(node) : Optional.empty();
  }

  /// Applies the command and returns the node if its access ACL, rather than its default ACL, was
  /// set.
  Optional<ModelNode> setAcl(SetAcl c) {
    ModelNode node = paths.find(c.caller(), c.target());
    ModelRules.check(node.type != FileType.SYMBOLIC_LINK, NOT_SUPPORTED);
    ModelRules.check(c.entries().size() <= 64, NO_SPACE);
    Map<String, Integer> acl = AclModel.toMap(c.entries());
    ModelRules.check(AclModel.isWellFormed(c.entries(), acl), INVALID_ARGUMENT);
    ModelRules.check(!c.isDefault() || node.isDirectory() || acl.isEmpty(), PERMISSION_DENIED);
    ModelRules.check(ModelRules.owns(c.caller(), node), NOT_PERMITTED);
    if (c.isDefault()) {
      node.defaultAcl = acl;
      return Optional.empty();
    }
    node.fromUmask &= acl.isEmpty() || acl.keySet().stream().anyMatch(it -> it.contains(":"));
    node.acl = acl.containsKey("mask") ? AclModel.extendedEntries(acl) : new TreeMap<>();
    if (!acl.isEmpty()) {
      int group = acl.getOrDefault("mask", acl.getOrDefault("owning-group", 0));
      node.mode =
          (node.mode & 07000)
              | acl.getOrDefault("owner", 0) << 6
              | group << 3
              | acl.getOrDefault("other", 0);
    }
    boolean member = c.caller().superuser() || c.caller().isInGroup(node.gid);
    node.mode &= member ? 07777 : 05777;
    return Optional.of(node);
  }

  private ModelNode findForAttributeWrite(Caller caller, FileTarget target) {
    ModelNode node = paths.find(caller, target);
    ModelRules.check(node.isDirectory() || node.type == FileType.REGULAR, NOT_PERMITTED);
    boolean sticky = node.isDirectory() && (node.mode & 01000) != 0;
    ModelRules.check(!sticky || ModelRules.owns(caller, node), NOT_PERMITTED);
    ModelRules.check(ModelRules.isAllowed(caller, node, 2), PERMISSION_DENIED);
    return node;
  }

  private static void checkName(String name) {
    ModelRules.check(name.startsWith("user."), NOT_SUPPORTED);
    ModelRules.check(name.length() <= 255, OUT_OF_RANGE);
  }

  void setAttribute(SetExtendedAttribute c) {
    checkName(c.name());
    ModelRules.check(c.value().length <= 64 << 10, TOO_BIG);
    ModelNode node = findForAttributeWrite(c.caller(), c.target());
    boolean exists = node.attributes.containsKey(c.name());
    ModelRules.check(
        c.precondition() != SetExtendedAttribute.Precondition.ABSENT || !exists, ALREADY_EXISTS);
    ModelRules.check(
        c.precondition() != SetExtendedAttribute.Precondition.PRESENT || exists, NO_DATA);
    Map<String, Integer> after = new TreeMap<>(node.attributes);
    after.put(c.name(), c.value().length);
    int bytes =
        after.entrySet().stream().mapToInt(e -> 64 + e.getKey().length() + e.getValue()).sum();
    ModelRules.check(bytes <= 128 << 10, NO_SPACE);
    node.attributes.put(c.name(), c.value().length);
  }

  void removeAttribute(RemoveExtendedAttribute c) {
    checkName(c.name());
    ModelNode node = findForAttributeWrite(c.caller(), c.target());
    ModelRules.check(node.attributes.remove(c.name()) != null, NO_DATA);
  }
}
