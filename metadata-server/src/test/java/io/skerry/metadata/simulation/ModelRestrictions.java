package io.skerry.metadata.simulation;

import java.util.List;

/// What a copy inherits from its source in the reference model.
///
/// @param excluded the named ACL subjects who may not read
record ModelRestrictions(boolean isPrivate, List<String> excluded) {
  static ModelRestrictions of(ModelNode node) {
    int group = node.mode >> 3 & node.acl.getOrDefault("owning-group", 7);
    boolean isPrivate = ((group | node.mode) & 7) == 0 && !node.fromUmask;
    int read = isPrivate ? 4 : node.mode >> 3 & 4;
    return new ModelRestrictions(
        isPrivate,
        node.acl.keySet().stream()
            .filter(it -> it.contains(":") && (node.acl.getOrDefault(it, 0) & read) == 0)
            .toList());
  }

  boolean holdFor(ModelNode node) {
    ModelRestrictions own = of(node);
    return isPrivate ? own.isPrivate : own.excluded.containsAll(excluded);
  }

  void applyTo(ModelNode node) {
    if (holdFor(node)) {
      return;
    }
    for (String subject : excluded) {
      node.acl.putIfAbsent("owning-group", node.mode >> 3 & 7);
      node.acl.put(subject, 0);
    }
    if (isPrivate) {
      node.fromUmask = false;
      node.mode &= ~077;
    }
  }
}
