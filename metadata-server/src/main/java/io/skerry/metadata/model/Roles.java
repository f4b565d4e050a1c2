package io.skerry.metadata.model;

import io.skerry.proto.types.NamespaceRole;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Who has which role in a namespace (ADR 0072). Of several that fit a caller the highest counts.
///
/// @param everybody of all users of the cluster
/// @param users by uid
/// @param groups by gid
public record Roles(
    NamespaceRole everybody,
    SortedMap<Integer, NamespaceRole> users,
    SortedMap<Integer, NamespaceRole> groups) {
  /// Modes and ACLs decide alone.
  public static final Roles OPEN =
      new Roles(NamespaceRole.WRITER, new TreeMap<>(), new TreeMap<>());

  public Roles {
    users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  public Roles withEverybody(NamespaceRole role) {
    return new Roles(role, users, groups);
  }

  public Roles withUser(int uid, NamespaceRole role) {
    return new Roles(everybody, with(users, uid, role), groups);
  }

  public Roles withGroup(int gid, NamespaceRole role) {
    return new Roles(everybody, users, with(groups, gid, role));
  }

  private static SortedMap<Integer, NamespaceRole> with(
      SortedMap<Integer, NamespaceRole> given, int id, NamespaceRole role) {
    SortedMap<Integer, NamespaceRole> changed = new TreeMap<>(given);
    changed.put(id, role);
    changed.remove(id, NamespaceRole.NONE);
    return changed;
  }
}
