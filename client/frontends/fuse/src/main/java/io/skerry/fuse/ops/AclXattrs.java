package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PosixAcl;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import java.util.ArrayList;
import java.util.List;

/// Presents ACLs to the kernel as extended attributes.
final class AclXattrs {
  private AclXattrs() {}

  static boolean isAclName(String name) {
    return name.equals(PosixAcl.ACCESS) || name.equals(PosixAcl.DEFAULT);
  }

  static byte[] encode(List<AclEntry> entries, AccountIdCache accounts, HostIds.Maps ids)
      throws SkerryException {
    List<AclEntry> numeric = new ArrayList<>();
    for (AclEntry entry : entries) {
      numeric.add(
          switch (entry.tag()) {
            case USER -> withId(entry, ids.users().toLocal(accounts.uid(entry.name())));
            case GROUP -> withId(entry, ids.groups().toLocal(accounts.gid(entry.name())));
            case OWNER, OWNING_GROUP, MASK, OTHER -> entry;
          });
    }
    return PosixAcl.encode(numeric);
  }

  /// Replaces the local IDs in the result of [#decode] with those of the cluster.
  static List<AclEntry> toCluster(List<AclEntry> entries, HostIds.Maps ids) {
    return entries.stream()
        .map(entry -> {
          IdMap map = entry.tag() == AclEntry.Tag.USER ? ids.users() : ids.groups();
          return entry.tag().isNamed()
              ? withId(entry, map.toCluster(Integer.parseUnsignedInt(entry.name())))
              : entry;
        })
        .toList();
  }

  private static AclEntry withId(AclEntry entry, int id) {
    return new AclEntry(entry.tag(), Integer.toUnsignedString(id), entry.permissions());
  }

  /// @throws FuseException EINVAL if the value is malformed
  static List<AclEntry> decode(byte[] value) throws FuseException {
    return PosixAcl.decode(value).orElseThrow(() -> new FuseException(Errno.EINVAL));
  }
}
