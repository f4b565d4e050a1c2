package io.skerry.testkit.differential;

import io.skerry.client.AclEntry;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.CRC32C;

/// The compared properties of a local or cluster file.
///
/// @param content the text of a symbolic link, or the result of [#describe]
/// @param firstName the first path of the same inode, in sorted order
/// @param xattrs user attributes, with hexadecimal values
record Entry(
    FileType type,
    int mode,
    Instant mtime,
    String content,
    String firstName,
    SortedMap<String, String> xattrs,
    List<AclEntry> acl,
    List<AclEntry> defaultAcl) {

  /// Summarizes file content. Holes are compared coarsely because block sizes differ.
  static String describe(byte[] data, long storedBytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(data);
    boolean sparse = data.length - storedBytes > Generator.HOLE_BYTES / 2;
    return "%d bytes, crc %x%s"
        .formatted(data.length, checksum.getValue(), sparse ? ", sparse" : "");
  }

  /// Returns the properties as text. All times that come from the clock are equivalent.
  Map<String, String> properties() {
    boolean recent = Duration.between(mtime, Instant.now()).abs().toHours() == 0;
    return Map.of(
        "type",
        type.name(),
        "mode",
        Integer.toOctalString(mode),
        "mtime",
        recent ? "now" : mtime.toString(),
        "content",
        content,
        "inode",
        firstName,
        "xattrs",
        xattrs.toString(),
        "acl",
        format(acl),
        "default acl",
        format(defaultAcl));
  }

  private static String format(List<AclEntry> acl) {
    return acl.stream().map(e -> e.tag() + e.name() + ':' + e.permissions()).toList().toString();
  }
}
