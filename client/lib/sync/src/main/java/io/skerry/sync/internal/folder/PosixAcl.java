package io.skerry.sync.internal.folder;

import io.skerry.client.AclEntry;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Reads the ACLs of local files from the extended attributes in which Linux presents them.
final class PosixAcl {
  static final String ACCESS = "system.posix_acl_access";
  static final String DEFAULT = "system.posix_acl_default";

  private static final int HEADER_BYTES = 4;
  private static final int ENTRY_BYTES = 8;
  private static final List<AclEntry.Tag> TAGS_BY_BIT =
      List.of(
          AclEntry.Tag.OWNER,
          AclEntry.Tag.USER,
          AclEntry.Tag.OWNING_GROUP,
          AclEntry.Tag.GROUP,
          AclEntry.Tag.MASK,
          AclEntry.Tag.OTHER);

  private PosixAcl() {}

  /// Returns the entries, with numeric names; empty if there is no such ACL.
  ///
  /// @param attribute [#ACCESS] or [#DEFAULT]
  static List<AclEntry> read(Descriptor file, String attribute) {
    byte[] value = file.xattr(attribute).orElse(new byte[0]);
    ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    List<AclEntry> entries = new ArrayList<>();
    for (int at = HEADER_BYTES; at + ENTRY_BYTES <= value.length; at += ENTRY_BYTES) {
      AclEntry.Tag tag = TAGS_BY_BIT.get(Integer.numberOfTrailingZeros(in.getChar(at)));
      String name = tag.isNamed() ? Integer.toUnsignedString(in.getInt(at + 4)) : "";
      entries.add(new AclEntry(tag, name, in.getChar(at + 2)));
    }
    return entries;
  }
}
