package io.skerry.client.nio;

import java.nio.file.attribute.AclEntryPermission;
import java.util.EnumSet;
import java.util.Set;

/// Maps the POSIX rwx bits to the fourteen NFSv4 permissions. Permissions without a matching bit
/// are held by everyone, held by the owner only, or cannot be granted.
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

  /// Implied by the ability to look up the file.
  private static final Set<AclEntryPermission> EVERYBODY =
      EnumSet.of(
          AclEntryPermission.READ_ATTRIBUTES,
          AclEntryPermission.READ_ACL,
          AclEntryPermission.SYNCHRONIZE);

  private static final Set<AclEntryPermission> OWNER =
      EnumSet.of(AclEntryPermission.WRITE_ATTRIBUTES, AclEntryPermission.WRITE_ACL);

  private AclPermissions() {}

  /// Returns the permissions of an ALLOW entry for the given rwx bits.
  static Set<AclEntryPermission> allowed(int rights, boolean owner) {
    Set<AclEntryPermission> all = denied(rights);
    all.addAll(EVERYBODY);
    if (owner) {
      all.addAll(OWNER);
    }
    return all;
  }

  /// Returns the permissions of a DENY entry for the given rwx bits.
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

  /// Converts NFSv4 permissions to rwx bits.
  ///
  /// @param allows true for an ALLOW entry, false for a DENY entry
  /// @param owner whether the entry applies to the file's owner
  /// @throws AclMapping.UnmappableAclException if rwx bits cannot express the permissions
  static int rights(Set<AclEntryPermission> permissions, boolean allows, boolean owner)
      throws AclMapping.Inexpressible {
    int rights = 0;
    if (permissions.contains(AclEntryPermission.READ_DATA)) {
      rights |= READ;
    }
    if (permissions.containsAll(CHANGING)) {
      rights |= WRITE;
    } else if (permissions.stream().anyMatch(CHANGING::contains)) {
      throw new AclMapping.Inexpressible("WRITE_DATA and APPEND_DATA must be set together");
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
      // The owner always has these permissions; other users never do.
      rest.removeAll(OWNER);
    }
    if (!allows) {
      rest.remove(AclEntryPermission.WRITE_OWNER);
    }
    if (!rest.isEmpty()) {
      throw new AclMapping.Inexpressible(
          "cannot " + (allows ? "allow " : "deny ") + rest + " separately");
    }
    return rights;
  }
}
