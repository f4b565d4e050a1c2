package io.skerry.client;

import io.skerry.client.AclEntry.Tag;
import io.skerry.client.admin.UserAccount;
import java.util.List;
import java.util.Optional;

/// The POSIX ACLs of a file or directory.
///
/// @param status the file's attributes
/// @param access the access ACL, including the owner, group and other entries; empty if the mode
///   bits alone apply
/// @param defaults the default ACL that new entries of a directory inherit; empty if there is none
public record FileAcls(FileStatus status, List<AclEntry> access, List<AclEntry> defaults) {
  private static final String SUPERUSER = "admin";

  public FileAcls {
    access = List.copyOf(access);
    defaults = List.copyOf(defaults);
  }

  /// Evaluates the mode bits and access ACL locally, by the server's rules. The result is advisory:
  /// the server checks each operation again.
  ///
  /// @param caller the user to check
  /// @param permissions bit mask: read 4, write 2, execute 1
  /// @return whether all requested permissions are granted
  public boolean allow(UserAccount caller, int rights) {
    if (caller.role().equals(SUPERUSER)) {
      // Even a superuser needs at least one execute bit to execute a file.
      return (rights & 1) == 0 || status.isDirectory() || (status.mode() & 0111) != 0;
    }
    if (caller.uid() == status.uid()) {
      return (status.mode() >> 6 & rights) == rights;
    }
    if (!access.isEmpty()) {
      return allowedByList(caller, rights);
    }
    int granted = isIn(caller, status.group()) ? status.mode() >> 3 : status.mode();
    return (granted & rights) == rights;
  }

  /// Returns the permission bits to use when copying the file without its ACL. The group bits are
  /// the owning group's effective permissions, whereas [FileStatus#mode] shows the ACL mask there.
  public int modeAlone() {
    int group = rights(Tag.OWNING_GROUP).orElse(7);
    return status.mode() & (~070 | group << 3);
  }

  private boolean allowedByList(UserAccount caller, int wanted) {
    int mask = rights(Tag.MASK).orElse(7);
    boolean inGroup = false;
    for (AclEntry entry : access) {
      if (entry.tag() == Tag.USER && entry.name().equals(caller.name())) {
        return (entry.rights() & mask & wanted) == wanted;
      }
    }
    for (AclEntry entry : access) {
      boolean own = entry.tag() == Tag.OWNING_GROUP && isIn(caller, status.group());
      if (own || (entry.tag() == Tag.GROUP && isIn(caller, entry.name()))) {
        inGroup = true;
        if ((entry.rights() & mask & wanted) == wanted) {
          return true;
        }
      }
    }
    return !inGroup && (rights(Tag.OTHER).orElse(0) & wanted) == wanted;
  }

  private static boolean isIn(UserAccount caller, String group) {
    return caller.group().equals(group) || caller.groups().contains(group);
  }

  private Optional<Integer> rights(Tag tag) {
    return access.stream().filter(entry -> entry.tag() == tag).map(AclEntry::rights).findFirst();
  }
}
