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

  static byte[] encode(List<AclEntry> entries, AccountIdCache accounts) throws SkerryException {
    List<AclEntry> numeric = new ArrayList<>();
    for (AclEntry entry : entries) {
      String id =
          switch (entry.tag()) {
            case USER -> Integer.toUnsignedString(accounts.uid(entry.name()));
            case GROUP -> Integer.toUnsignedString(accounts.gid(entry.name()));
            case OWNER, OWNING_GROUP, MASK, OTHER -> "";
          };
      numeric.add(new AclEntry(entry.tag(), id, entry.permissions()));
    }
    return PosixAcl.encode(numeric);
  }

  /// @throws FuseException EINVAL if the value is malformed
  static List<AclEntry> decode(byte[] value) throws FuseException {
    return PosixAcl.decode(value).orElseThrow(() -> new FuseException(Errno.EINVAL));
  }
}
