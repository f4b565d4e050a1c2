package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests decoding of the ACL xattr format that `setfacl` writes.
final class AclXattrsTest {
  /// The result of `setfacl -m u:1001:rw` on a file with mode 0640.
  private static final String ENCODED_ACL =
      "02000000"
          + "01000600ffffffff"
          + "02000600e9030000"
          + "04000400ffffffff"
          + "10000600ffffffff"
          + "20000000ffffffff";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  @Test
  void decodesEntries() throws Exception {
    assertEquals(
        List.of(
            new AclEntry(Tag.OWNER, "", 6),
            new AclEntry(Tag.USER, "1001", 6),
            new AclEntry(Tag.OWNING_GROUP, "", 4),
            new AclEntry(Tag.MASK, "", 6),
            new AclEntry(Tag.OTHER, "", 0)),
        AclXattrs.decode(bytes(ENCODED_ACL)));
  }

  @Test
  void rejectsMalformedAcl() {
    for (String malformed :
        List.of(
            "",
            "0200",
            "01000000",
            "0200000001",
            "0200000003000600ffffffff",
            "0200000001000900ffffffff")) {
      FuseException error =
          assertThrows(FuseException.class, () -> AclXattrs.decode(bytes(malformed)), malformed);
      assertEquals(Errno.EINVAL, error.errno());
    }
  }
}
