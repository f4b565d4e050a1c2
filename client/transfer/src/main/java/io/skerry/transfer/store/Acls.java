package io.skerry.transfer.store;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.EntryAttributes;
import java.util.ArrayList;
import java.util.List;

/// Applies default ACLs, which stores do not.
public final class Acls {
  private Acls() {}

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
