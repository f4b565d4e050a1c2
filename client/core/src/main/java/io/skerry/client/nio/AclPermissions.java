package io.skerry.client.nio;

import java.nio.file.attribute.AclEntryPermission;
import java.util.EnumSet;
import java.util.Set;

/// Which of the fourteen permissions of NFSv4 the three rights of POSIX are. The others are what
/// everybody has, what an owner has, or what no entry can give.
final class AclPermissions {
  static final int READ = 4;
  static final int WRITE = 2;
  static final int EXECUTE = 1;

  private static final Set<AclEntryPermission> READING =
      EnumSet.of(AclEntryPermission.READ_DATA, AclEntryPermission.READ_NAMED_ATTRS);
  private static final Set<AclEntryPermission> CHANGING =
      EnumSet.of(AclEntryPermission.WRITE_DATA, AclEntryPermission.APPEND_DATA);
  private static final Set<AclEntryPermission> WRITING =
      EnumSet.of(
          AclEntryPermission.WRITE_DATA,
          AclEntryPermission.APPEND_DATA,
          AclEntryPermission.WRITE_NAMED_ATTRS,
          AclEntryPermission.DELETE_CHILD);

  /// Whoever finds a file may look at it.
  private static final Set<AclEntryPermission> EVERYBODY =
      EnumSet.of(
          AclEntryPermission.READ_ATTRIBUTES,
          AclEntryPermission.READ_ACL,
          AclEntryPermission.SYNCHRONIZE);

  private static final Set<AclEntryPermission> OWNER =
      EnumSet.of(AclEntryPermission.WRITE_ATTRIBUTES, AclEntryPermission.WRITE_ACL);

  private AclPermissions() {}

  /// What an entry that allows these rights shows.
  static Set<AclEntryPermission> allowed(int rights, boolean owner) {
    Set<AclEntryPermission> all = denied(rights);
    all.addAll(EVERYBODY);
    if (owner) {
      all.addAll(OWNER);
    }
    return all;
  }

  /// What an entry that denies these rights shows.
  static Set<AclEntryPermission> denied(int rights) {
    Set<AclEntryPermission> all = EnumSet.noneOf(AclEntryPermission.class);
    if ((rights & READ) != 0) {
      all.addAll(READING);
    }
    if ((rights & WRITE) != 0) {
      all.addAll(WRITING);
    }
    if ((rights & EXECUTE) != 0) {
      all.add(AclEntryPermission.EXECUTE);
    }
    return all;
  }

  /// The rights that permissions are, if they are some.
  ///
  /// @param allows whether they are given; else they are taken
  /// @param owner whether to the file's owner
  /// @throws AclMapping.Inexpressible if not
  static int rights(Set<AclEntryPermission> permissions, boolean allows, boolean owner)
      throws AclMapping.Inexpressible {
    int rights = 0;
    if (permissions.contains(AclEntryPermission.READ_DATA)) {
      rights |= READ;
    }
    if (permissions.containsAll(CHANGING)) {
      rights |= WRITE;
    } else if (permissions.stream().anyMatch(CHANGING::contains)) {
      throw new AclMapping.Inexpressible("WRITE_DATA and APPEND_DATA are one right here");
    }
    if (permissions.contains(AclEntryPermission.EXECUTE)) {
      rights |= EXECUTE;
    }
    Set<AclEntryPermission> rest = EnumSet.noneOf(AclEntryPermission.class);
    rest.addAll(permissions);
    rest.removeAll(denied(rights));
    if (allows) {
      rest.removeAll(EVERYBODY);
    }
    if (allows == owner) {
      // An owner has them always, nobody else ever.
      rest.removeAll(OWNER);
    }
    if (!allows) {
      rest.remove(AclEntryPermission.WRITE_OWNER);
    }
    if (!rest.isEmpty()) {
      throw new AclMapping.Inexpressible(
          "no entry can " + (allows ? "allow " : "deny ") + rest + " alone");
    }
    return rights;
  }
}
