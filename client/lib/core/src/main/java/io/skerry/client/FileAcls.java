package io.skerry.client;

import io.skerry.client.AclEntry.Tag;
import io.skerry.client.admin.UserAccount;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The POSIX ACLs of a file or directory.
///
/// @param status the file's attributes
/// @param access the access ACL, including the owner, group and other entries; only those three if
///   the mode bits alone apply
/// @param defaults the default ACL that new entries of a directory inherit; empty if there is none
public record FileAcls(FileStatus status, List<AclEntry> access, List<AclEntry> defaults) {

  public FileAcls {
    access = List.copyOf(access);
    defaults = List.copyOf(defaults);
  }

  /// Evaluates the mode bits and access ACL locally, by the server's rules. Shares and roles are
  /// not considered; [FileSystem#access] gives the complete answer.
  ///
  /// @param caller the user to check
  /// @param permissions bit mask: read 4, write 2, execute 1
  /// @return whether all requested permissions are granted
  public boolean allows(UserAccount caller, int permissions) {
    if ((permissions & 2) != 0 && status.isHistory()) {
      return false;
    }
    if (caller.role().equals(Optional.of(Role.ADMIN))) {
      // Even a superuser needs at least one execute bit to execute a file.
      return (permissions & 1) == 0 || status.isDirectory() || (status.mode() & 0111) != 0;
    }
    if (caller.uid() == status.uid()) {
      return (status.mode() >> 6 & permissions) == permissions;
    }
    if (!access.isEmpty()) {
      return isAllowedByAcl(caller, permissions);
    }
    int granted = isMember(caller, status.group()) ? status.mode() >> 3 : status.mode();
    return (granted & permissions) == permissions;
  }

  /// Returns the permission bits to use when copying the file without its ACL. The group bits are
  /// the owning group's effective permissions, whereas [FileStatus#mode] shows the ACL mask there.
  /// What a named entry denies is removed from every class that its users could fall into.
  public int modeWithoutAcl() {
    return modeWithoutAcl(status.mode(), access);
  }

  /// Returns the widest mode that grants no user more than an ACL does. A named entry can deny as
  /// well as grant, so it also limits the group and other bits.
  ///
  /// @param mode the file's mode, whose group bits are the ACL's mask
  public static int modeWithoutAcl(int mode, List<AclEntry> acl) {
    int mask = mode >> 3 & 7;
    int group = mask;
    int other = mode & 7;
    for (AclEntry entry : acl) {
      if (entry.tag() == Tag.OWNING_GROUP || entry.tag() == Tag.USER) {
        group &= entry.permissions();
      }
      if (entry.tag().isNamed()) {
        other &= entry.permissions() & mask;
      }
    }
    return (mode & ~077) | group << 3 | other;
  }

  /// Returns the access ACL for a copy that gets another owner and group. The present ones become
  /// named entries, and the new group gets no permissions.
  public List<AclEntry> accessForNewOwner() {
    List<AclEntry> result = new ArrayList<>();
    int group = permissionsOf(Tag.OWNING_GROUP).orElse(0);
    for (AclEntry entry : access) {
      if (entry.tag() == Tag.GROUP && entry.name().equals(status.group())) {
        group |= entry.permissions();
      } else if (entry.tag() != Tag.USER || !entry.name().equals(status.owner())) {
        result.add(entry.tag() == Tag.OWNING_GROUP ? new AclEntry(entry.tag(), "", 0) : entry);
      }
    }
    result.add(new AclEntry(Tag.USER, status.owner(), status.mode() >> 6 & 7));
    result.add(new AclEntry(Tag.GROUP, status.group(), group));
    if (permissionsOf(Tag.MASK).isEmpty()) {
      result.add(new AclEntry(Tag.MASK, "", status.mode() >> 3 & 7));
    }
    return result;
  }

  private boolean isAllowedByAcl(UserAccount caller, int requested) {
    int mask = permissionsOf(Tag.MASK).orElse(7);
    boolean inGroup = false;
    for (AclEntry entry : access) {
      if (entry.tag() == Tag.USER && entry.name().equals(caller.name())) {
        return (entry.permissions() & mask & requested) == requested;
      }
    }
    for (AclEntry entry : access) {
      boolean inOwningGroup = entry.tag() == Tag.OWNING_GROUP && isMember(caller, status.group());
      if (inOwningGroup || (entry.tag() == Tag.GROUP && isMember(caller, entry.name()))) {
        inGroup = true;
        if ((entry.permissions() & mask & requested) == requested) {
          return true;
        }
      }
    }
    return !inGroup && (permissionsOf(Tag.OTHER).orElse(0) & requested) == requested;
  }

  private static boolean isMember(UserAccount caller, String group) {
    return caller.group().equals(group) || caller.groups().contains(group);
  }

  private Optional<Integer> permissionsOf(Tag tag) {
    return access.stream()
        .filter(entry -> entry.tag() == tag)
        .map(AclEntry::permissions)
        .findFirst();
  }
}
