package io.skerry.metadata.model;

import io.skerry.proto.types.NamespaceRole;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The role assignments of a namespace (ADR 0007). If several match a caller, the highest applies.
///
/// @param defaultRole the role of every user of the cluster
/// @param users roles by uid
/// @param groups roles by gid
public record Roles(
    NamespaceRole defaultRole,
    SortedMap<Integer, NamespaceRole> users,
    SortedMap<Integer, NamespaceRole> groups) {
  /// No restrictions beyond modes and ACLs.
  public static final Roles OPEN =
      new Roles(NamespaceRole.WRITER, new TreeMap<>(), new TreeMap<>());

  public Roles {
    users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  public Roles withDefaultRole(NamespaceRole role) {
    return new Roles(role, users, groups);
  }

  public Roles withUser(int uid, NamespaceRole role) {
    return new Roles(defaultRole, with(users, uid, role), groups);
  }

  public Roles withGroup(int gid, NamespaceRole role) {
    return new Roles(defaultRole, users, with(groups, gid, role));
  }

  private static SortedMap<Integer, NamespaceRole> with(
      SortedMap<Integer, NamespaceRole> roles, int id, NamespaceRole role) {
    SortedMap<Integer, NamespaceRole> changed = new TreeMap<>(roles);
    changed.put(id, role);
    changed.remove(id, NamespaceRole.NONE);
    return changed;
  }
}
