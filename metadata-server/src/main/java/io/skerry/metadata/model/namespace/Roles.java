package io.skerry.metadata.model.namespace;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The role assignments of a namespace (ADR 0007). If several match a caller, the highest applies.
///
/// @param defaultRole the role of everybody in the audience
/// @param users roles by uid
/// @param groups roles by gid
/// @param shares the grants that are limited to a directory, in the order of their creation
/// @param linksAllowed whether share links may give access to people without an account
/// @param audience the IDs of the clusters whose users have the default role, or [#LOCAL]
@RecordBuilder
public record Roles(
    NamespaceRole defaultRole,
    SortedMap<Integer, NamespaceRole> users,
    SortedMap<Integer, NamespaceRole> groups,
    List<Share> shares,
    boolean linksAllowed,
    Set<String> audience)
    implements RolesBuilder.With {
  /// Stands for this cluster in an audience.
  public static final String LOCAL = "";

  /// No restrictions beyond modes and ACLs.
  public static final Roles OPEN =
      new Roles(NamespaceRole.WRITER, new TreeMap<>(), new TreeMap<>());

  public Roles {
    users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    shares = List.copyOf(shares);
    audience = Collections.unmodifiableSortedSet(new TreeSet<>(audience));
  }

  /// Creates roles without shares.
  public Roles(
      NamespaceRole defaultRole,
      SortedMap<Integer, NamespaceRole> users,
      SortedMap<Integer, NamespaceRole> groups) {
    this(
        defaultRole,
        users,
        groups,
        List.of(),
        /* linksAllowed= */ true,
        Collections.singleton(LOCAL));
  }

  /// Returns the default role of a user who is at home in these clusters.
  public NamespaceRole defaultRoleAt(Set<String> homes) {
    return Collections.disjoint(audience, homes) ? NamespaceRole.NONE : defaultRole;
  }

  /// Returns a copy without the role and the shares of a user or user group.
  public Roles without(Share.Grantee grantee) {
    Roles changed =
        grantee.tag() == Acl.Tag.USER
            ? withUser(grantee.id(), NamespaceRole.NONE)
            : withGroup(grantee.id(), NamespaceRole.NONE);
    return changed.withShares(shares.stream().filter(it -> !it.grantee().equals(grantee)).toList());
  }

  public Optional<Share> share(InodeId directory, Share.Grantee grantee) {
    return shares.stream()
        .filter(it -> it.matches(directory, grantee) && !it.hasEnded())
        .findFirst();
  }

  public Roles withUser(int uid, NamespaceRole role) {
    return withUsers(with(users, uid, role));
  }

  public Roles withGroup(int gid, NamespaceRole role) {
    return withGroups(with(groups, gid, role));
  }

  private static SortedMap<Integer, NamespaceRole> with(
      SortedMap<Integer, NamespaceRole> roles, int id, NamespaceRole role) {
    SortedMap<Integer, NamespaceRole> changed = new TreeMap<>(roles);
    changed.put(id, role);
    changed.remove(id, NamespaceRole.NONE);
    return changed;
  }
}
