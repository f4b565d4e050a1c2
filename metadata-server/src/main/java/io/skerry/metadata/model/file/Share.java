package io.skerry.metadata.model.file;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;

/// A role that is limited to a file or directory tree (ADR 0047). At format level 1, the
/// namespace's [Roles] store these records; from level 2 on, the shared inode stores a `Grant`.
///
/// @param role READER or WRITER; NONE once the removal has begun
/// @param grantor uid of the user who added the share
/// @param endedMillis when the removal finished, or 0. The record then remains, unlisted, for as
///   long as the trash can hold files with the grantee's ACL entries.
public record Share(
    InodeId directory,
    Grantee grantee,
    NamespaceRole role,
    int grantor,
    Authority authority,
    long endedMillis) {
  /// Bounds the depth of a link's target, and of the paths in the audit log.
  public static final int MAX_DEPTH = 64;

  /// The limit of format level 1.
  public static final int MAX_PER_NAMESPACE = 1_024;

  /// A user or a user group.
  ///
  /// @param tag USER or GROUP
  /// @param id the uid or gid
  public record Grantee(Acl.Tag tag, int id) {
    public static Grantee user(int uid) {
      return new Grantee(Acl.Tag.USER, uid);
    }

    public static Grantee group(int gid) {
      return new Grantee(Acl.Tag.GROUP, gid);
    }

    /// Returns whether an ACL entry names this grantee.
    public boolean isNamedBy(Acl.Entry entry) {
      return entry.tag() == tag && entry.id() == id;
    }
  }

  /// What entitled the grantor to share, which limits the effect. The numbers are persisted.
  public enum Authority {
    /// Leads through the grantor's own private directories, but confers no role.
    DIRECTORY_OWNER(1),
    /// Also confers the share's role.
    NAMESPACE_OWNER(2),
    /// Also leads through the private directories of other users.
    ADMINISTRATOR(3);

    private final int number;

    Authority(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Authority ofNumber(int number) {
      return EnumNumbers.find(values(), Authority::number, number, "share authority");
    }
  }

  public boolean hasEnded() {
    return endedMillis != 0;
  }

  public boolean isActive() {
    return role != NamespaceRole.NONE;
  }

  /// Returns the role that the grantee has in the tree even without one in the namespace.
  public NamespaceRole conferredRole() {
    return authority == Authority.DIRECTORY_OWNER ? NamespaceRole.NONE : role;
  }

  /// Returns whether this is a share of the directory, which may be its copy in a snapshot.
  public boolean isAt(InodeId id) {
    return directory.number() == id.number();
  }

  public boolean matches(InodeId id, Grantee other) {
    return isAt(id) && grantee.equals(other);
  }
}
