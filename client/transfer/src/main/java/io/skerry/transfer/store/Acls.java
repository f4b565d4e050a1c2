package io.skerry.transfer.store;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.EntryAttributes;
import java.util.ArrayList;
import java.util.List;

/// Converts between POSIX ACLs and mode bits.
public final class Acls {
  private Acls() {}

  /// Returns the widest mode that grants no user more than an ACL does. A named entry can deny as
  /// well as grant, so it also limits the group and other bits.
  ///
  /// @param mode the file's mode, whose group bits are the ACL's mask
  public static int modeWithout(int mode, List<AclEntry> acl) {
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

  /// Returns the attributes of a file created with `mode` under a default ACL, as in `acl(5)`.
  public static EntryAttributes inherit(List<AclEntry> defaults, int mode) {
    boolean masked = defaults.stream().anyMatch(entry -> entry.tag() == Tag.MASK);
    List<Tag> classes = List.of(Tag.OTHER, masked ? Tag.MASK : Tag.OWNING_GROUP, Tag.OWNER);
    List<AclEntry> acl = new ArrayList<>();
    int result = mode;
    for (AclEntry entry : defaults) {
      int shift = 3 * classes.indexOf(entry.tag());
      if (shift < 0) {
        acl.add(entry);
      } else {
        result &= ~(7 << shift) | entry.permissions() << shift;
        acl.add(new AclEntry(entry.tag(), "", result >> shift & 7));
      }
    }
    return EntryAttributes.ofMode(result).withAcls(masked ? acl : List.of(), List.of());
  }
}
