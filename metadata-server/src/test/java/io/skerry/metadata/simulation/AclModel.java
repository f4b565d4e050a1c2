package io.skerry.metadata.simulation;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.rules.permission.Caller;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// ACLs in the reference model, represented as maps from a subject key to permission bits.
final class AclModel {
  private AclModel() {}

  static String subjectKey(Acl.Entry entry) {
    return switch (entry.tag()) {
      case OWNER -> "owner";
      case USER -> "user:" + entry.id();
      case OWNING_GROUP -> "owning-group";
      case GROUP -> "group:" + entry.id();
      case MASK -> "mask";
      case OTHER -> "other";
    };
  }

  static Map<String, Integer> toMap(List<Acl.Entry> entries) {
    Map<String, Integer> acl = new TreeMap<>();
    entries.forEach(entry -> acl.put(subjectKey(entry), entry.permissions()));
    return acl;
  }

  static boolean isWellFormed(List<Acl.Entry> entries, Map<String, Integer> acl) {
    boolean basic =
        acl.containsKey("owner") && acl.containsKey("owning-group") && acl.containsKey("other");
    boolean named = acl.keySet().stream().anyMatch(subject -> subject.contains(":"));
    boolean complete = basic && (!named || acl.containsKey("mask"));
    return entries.isEmpty() || (complete && acl.size() == entries.size());
  }

  /// Returns the entries that the mode bits do not represent.
  static Map<String, Integer> extendedEntries(Map<String, Integer> acl) {
    Map<String, Integer> extended = new TreeMap<>(acl);
    extended.keySet().removeAll(List.of("owner", "mask", "other"));
    return extended;
  }

  /// Evaluates the ACL for a caller other than the owner.
  static boolean isAllowed(Caller caller, ModelNode node, int bits) {
    int mask = node.mode >> 3 & 7;
    int named = node.acl.getOrDefault("user:" + caller.uid(), -1);
    if (named >= 0) {
      return (named & mask & bits) == bits;
    }
    boolean member = false;
    for (Map.Entry<String, Integer> entry : node.acl.entrySet()) {
      String subject = entry.getKey();
      boolean group = subject.startsWith("group:") || subject.equals("owning-group");
      if (group
          && caller.isInGroup(
              subject.equals("owning-group")
                  ? node.gid
                  : Integer.parseInt(subject.substring("group:".length())))) {
        member = true;
        if ((entry.getValue() & mask & bits) == bits) {
          return true;
        }
      }
    }
    return !member && (node.mode & bits) == bits;
  }
}
