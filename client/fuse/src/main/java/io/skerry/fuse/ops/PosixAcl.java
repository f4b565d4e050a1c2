package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes the Linux xattr format of POSIX ACLs: a version followed by a tag,
/// permissions and ID per entry, all little-endian.
final class PosixAcl {
  static final String ACCESS = "system.posix_acl_access";
  static final String DEFAULT = "system.posix_acl_default";

  private static final int VERSION = 2;
  private static final int HEADER_BYTES = 4;
  private static final int ENTRY_BYTES = 8;
  private static final int UNDEFINED_ID = -1;

  private PosixAcl() {}

  static boolean isAclName(String name) {
    return name.equals(ACCESS) || name.equals(DEFAULT);
  }

  static byte[] encode(List<AclEntry> entries, AccountIdCache accounts) throws SkerryException {
    ByteBuffer out =
        ByteBuffer.allocate(HEADER_BYTES + ENTRY_BYTES * entries.size())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(VERSION);
    for (AclEntry entry : entries) {
      int id =
          switch (entry.tag()) {
            case USER -> accounts.uid(entry.name());
            case GROUP -> accounts.gid(entry.name());
            case OWNER, OWNING_GROUP, MASK, OTHER -> UNDEFINED_ID;
          };
      out.putShort((short) tagCode(entry.tag())).putShort((short) entry.permissions()).putInt(id);
    }
    return out.array();
  }

  /// @throws FuseException EINVAL if the value is malformed
  static List<AclEntry> decode(byte[] value) throws FuseException {
    ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    if (value.length < HEADER_BYTES
        || (value.length - HEADER_BYTES) % ENTRY_BYTES != 0
        || in.getInt() != VERSION) {
      throw new FuseException(Errno.EINVAL);
    }
    List<AclEntry> entries = new ArrayList<>();
    while (in.hasRemaining()) {
      Tag tag = tag(in.getShort());
      int permissions = in.getShort();
      String id = Integer.toUnsignedString(in.getInt());
      if (permissions < 0 || permissions > 7) {
        throw new FuseException(Errno.EINVAL);
      }
      entries.add(new AclEntry(tag, tag.isNamed() ? id : "", permissions));
    }
    return entries;
  }

  private static int tagCode(Tag tag) {
    return switch (tag) {
      case OWNER -> 0x01;
      case USER -> 0x02;
      case OWNING_GROUP -> 0x04;
      case GROUP -> 0x08;
      case MASK -> 0x10;
      case OTHER -> 0x20;
    };
  }

  private static Tag tag(int code) throws FuseException {
    for (Tag tag : Tag.values()) {
      if (tagCode(tag) == code) {
        return tag;
      }
    }
    throw new FuseException(Errno.EINVAL);
  }
}
