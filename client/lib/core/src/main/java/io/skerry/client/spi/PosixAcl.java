package io.skerry.client.spi;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The Linux xattr format of POSIX ACLs: a version followed by a tag, permissions and ID per entry,
/// all little-endian. See `linux/posix_acl_xattr.h`.
public final class PosixAcl {
  /// The name of the xattr that holds the access ACL.
  public static final String ACCESS = "system.posix_acl_access";

  /// The name of the xattr that holds a directory's default ACL.
  public static final String DEFAULT = "system.posix_acl_default";

  private static final int VERSION = 2;
  private static final int HEADER_BYTES = 4;
  private static final int ENTRY_BYTES = 8;
  private static final int UNDEFINED_ID = -1;

  /// Tag number n is encoded as bit n.
  private static final List<Tag> TAGS =
      List.of(Tag.OWNER, Tag.USER, Tag.OWNING_GROUP, Tag.GROUP, Tag.MASK, Tag.OTHER);

  private PosixAcl() {}

  /// Encodes an ACL whose named entries have decimal IDs as their names.
  public static byte[] encode(List<AclEntry> entries) {
    ByteBuffer out =
        ByteBuffer.allocate(HEADER_BYTES + ENTRY_BYTES * entries.size())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(VERSION);
    for (AclEntry entry : entries) {
      out.putShort((short) (1 << TAGS.indexOf(entry.tag())))
          .putShort((short) entry.permissions())
          .putInt(entry.tag().isNamed() ? Integer.parseUnsignedInt(entry.name()) : UNDEFINED_ID);
    }
    return out.array();
  }

  /// Decodes an ACL, with decimal IDs as names. Returns empty if the value is malformed.
  public static Optional<List<AclEntry>> decode(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    if (value.length % ENTRY_BYTES != HEADER_BYTES || in.getInt() != VERSION) {
      return Optional.empty();
    }
    List<AclEntry> entries = new ArrayList<>();
    while (in.hasRemaining()) {
      int code = in.getShort();
      int permissions = in.getShort();
      String id = Integer.toUnsignedString(in.getInt());
      if (Integer.bitCount(code) != 1 || code >= 1 << TAGS.size() || (permissions & ~7) != 0) {
        return Optional.empty();
      }
      Tag tag = TAGS.get(Integer.numberOfTrailingZeros(code));
      entries.add(new AclEntry(tag, tag.isNamed() ? id : "", permissions));
    }
    return Optional.of(entries);
  }
}
