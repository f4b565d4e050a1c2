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
  private static final Set<AclEntryPermission> DATA_WRITES =
      EnumSet.of(AclEntryPermission.WRITE_DATA, AclEntryPermission.APPEND_DATA);
  private static final Set<AclEntryPermission> WRITING =
      EnumSet.of(
          AclEntryPermission.WRITE_DATA,
          AclEntryPermission.APPEND_DATA,
          AclEntryPermission.WRITE_NAMED_ATTRS,
          AclEntryPermission.DELETE_CHILD);

  /// Implied by the ability to look up the file.
  private static final Set<AclEntryPermission> ALWAYS_GRANTED =
      EnumSet.of(
          AclEntryPermission.READ_ATTRIBUTES,
          AclEntryPermission.READ_ACL,
          AclEntryPermission.SYNCHRONIZE);

  private static final Set<AclEntryPermission> OWNER_ONLY =
      EnumSet.of(AclEntryPermission.WRITE_ATTRIBUTES, AclEntryPermission.WRITE_ACL);

  private AclPermissions() {}

  /// Returns the permissions of an ALLOW entry for the given rwx bits.
  static Set<AclEntryPermission> allowed(int bits, boolean owner) {
    Set<AclEntryPermission> result = denied(bits);
    result.addAll(ALWAYS_GRANTED);
    if (owner) {
      result.addAll(OWNER_ONLY);
    }
    return result;
  }

  /// Returns the permissions of a DENY entry for the given rwx bits.
  static Set<AclEntryPermission> denied(int bits) {
    Set<AclEntryPermission> result = EnumSet.noneOf(AclEntryPermission.class);
    if ((bits & READ) != 0) {
      result.addAll(READING);
    }
    if ((bits & WRITE) != 0) {
      result.addAll(WRITING);
    }
    if ((bits & EXECUTE) != 0) {
      result.add(AclEntryPermission.EXECUTE);
    }
    return result;
  }

  /// Converts NFSv4 permissions to rwx bits.
  ///
  /// @param allows true for an ALLOW entry, false for a DENY entry
  /// @param owner whether the entry applies to the file's owner
  /// @throws AclMapping.UnmappableAclException if rwx bits cannot express the permissions
  static int toBits(Set<AclEntryPermission> permissions, boolean allows, boolean owner)
      throws AclMapping.UnmappableAclException {
    int bits = 0;
    if (permissions.contains(AclEntryPermission.READ_DATA)) {
      bits |= READ;
    }
    if (permissions.containsAll(DATA_WRITES)) {
      bits |= WRITE;
    } else if (permissions.stream().anyMatch(DATA_WRITES::contains)) {
      throw new AclMapping.UnmappableAclException(
          "WRITE_DATA and APPEND_DATA must be set together");
    }
    if (permissions.contains(AclEntryPermission.EXECUTE)) {
      bits |= EXECUTE;
    }
    Set<AclEntryPermission> unmapped = EnumSet.noneOf(AclEntryPermission.class);
    unmapped.addAll(permissions);
    unmapped.removeAll(denied(bits));
    if (allows) {
      unmapped.removeAll(ALWAYS_GRANTED);
    }
    if (allows == owner) {
      // The owner always has these permissions; other users never do.
      unmapped.removeAll(OWNER_ONLY);
    }
    if (!allows) {
      unmapped.remove(AclEntryPermission.WRITE_OWNER);
    }
    if (!unmapped.isEmpty()) {
      throw new AclMapping.UnmappableAclException(
          "cannot " + (allows ? "allow " : "deny ") + unmapped + " separately");
    }
    return bits;
  }
}
