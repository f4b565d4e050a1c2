package io.skerry.metadata.model.file;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.UUID;

/// The fields of an inode that serve S3 clients (ADR 0050). A change to a file's data resets them.
///
/// @param etag the ETag that the writer supplied; empty if there is none
/// @param checksum the writer's checksum, in the gateway's format; empty if there is none
/// @param parts the parts of a multipart object; empty for other objects
/// @param kind how a directory appears as a key
/// @param versioning the setting of a directory, which applies to its whole tree
@RecordBuilder
public record ObjectAttributes(
    String etag,
    String checksum,
    List<PartRun> parts,
    ObjectVersion version,
    DirectoryKind kind,
    Versioning versioning)
    implements ObjectAttributesBuilder.With {
  public static final ObjectAttributes NONE = ofContent("", "", List.of());

  /// Consecutive parts with the same size in bytes and the same checksum.
  ///
  /// @param checksum empty if it is not recorded
  public record PartRun(long size, int count, String checksum) {}

  /// The numbers are persisted.
  public enum DirectoryKind {
    /// A common prefix, even while it is empty.
    ORDINARY(0),
    /// Created for the keys below it, and deleted with the last of them.
    IMPLICIT(1),
    /// Also an empty object, whose key ends in `/`.
    MARKER(2);

    private final int number;

    DirectoryKind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static DirectoryKind ofNumber(int number) {
      return EnumNumbers.find(values(), DirectoryKind::number, number, "directory kind");
    }
  }

  /// The numbers are persisted. Of the settings along a path, the last constant applies.
  public enum Versioning {
    NEVER_ENABLED(0),
    SUSPENDED(1),
    ENABLED(2);

    private final int number;

    Versioning(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Versioning ofNumber(int number) {
      return EnumNumbers.find(values(), Versioning::number, number, "versioning state");
    }
  }

  public ObjectAttributes {
    parts = List.copyOf(parts);
  }

  public static ObjectAttributes ofContent(String etag, String checksum, List<PartRun> parts) {
    return new ObjectAttributes(
        etag,
        checksum,
        parts,
        ObjectVersion.NONE,
        DirectoryKind.ORDINARY,
        Versioning.NEVER_ENABLED);
  }

  /// Returns the ETag of a file without a supplied one. Its suffix tells S3 clients that it is not
  /// an MD5 digest.
  public static String derivedEtag(int namespace, long inode, long version) {
    byte[] identity = new KeyBytes().int32(namespace).int64(inode).int64(version).build();
    return UUID.nameUUIDFromBytes(identity).toString().replace("-", "") + "-1";
  }
}
