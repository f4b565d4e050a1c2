package io.skerry.sync.internal.endpoint;

import java.util.List;
import java.util.Map;

/// The synchronized attributes of an entry. An endpoint may store less than it is given, because
/// changes are detected against what that endpoint last reported.
///
/// @param mode permission bits, and possibly [#ACL], [#NO_MODE] or [#FROM_UMASK]; 0 for a symbolic
///   link
/// @param mtime modification time of a file in nanoseconds since 1970; 0 for other types. It is
///   copied, but never decides a conflict.
/// @param extended an encoded [PosixMetadata]; empty if the endpoint does not carry owners
public record Attributes(int mode, long mtime, String extended) {
  /// The attributes of an entry that has none.
  public static final Attributes NONE = new Attributes(0, 0, "");

  /// Marks the mode of an entry with an ACL that the attributes do not include. The group bits may
  /// then be the mask. Endpoints report this flag, and ignore it in a change.
  public static final int ACL = 1 << 16;

  /// Marks the mode of an entry on a disk that stores none. It applies to a new copy of the entry,
  /// and says nothing about an existing one. Endpoints ignore this flag in a change.
  public static final int NO_MODE = 1 << 17;

  /// Marks a mode that is owner-only in a cluster without making the entry private. Inside a share,
  /// it is reported with read permission for the group, which a change with this flag does not set.
  public static final int FROM_UMASK = 1 << 18;

  /// Returns a request for a new inode, which does not take over an existing file's owner or links.
  public Attributes asNewInode() {
    return new Attributes(
        mode, mtime, new PosixMetadata("", "", List.of(), List.of(), Map.of()).encode());
  }

  /// Returns whether the mode includes [#ACL].
  public boolean hasAcl() {
    return (mode & ACL) != 0;
  }

  /// Returns whether the mode lacks [#NO_MODE].
  public boolean hasMode() {
    return (mode & NO_MODE) == 0;
  }

  /// Returns these attributes with the changes from `before` to `after` applied.
  public Attributes withChanges(Attributes before, Attributes after) {
    return new Attributes(
        before.mode == after.mode ? mode : after.mode,
        before.mtime == after.mtime ? mtime : after.mtime,
        before.extended.equals(after.extended) ? extended : after.extended);
  }

  /// Returns a copy with another modification time.
  public Attributes withMtime(long newMtime) {
    return new Attributes(mode, newMtime, extended);
  }

  /// Returns a copy with other permission bits.
  public Attributes withMode(int newMode) {
    return new Attributes(newMode, mtime, extended);
  }

  /// Returns whether the attributes include [#metadata].
  public boolean hasOwner() {
    return !extended.isEmpty();
  }

  /// Returns the owner, group, ACLs and extended attributes. Requires [#hasOwner].
  public PosixMetadata metadata() {
    return PosixMetadata.parse(extended);
  }

  /// Returns whether both have an owner, and the owners differ.
  public boolean differsInOwner(Attributes other) {
    return hasOwner()
        && other.hasOwner()
        && !extended.equals(other.extended)
        && !metadata().owner().equals(other.metadata().owner());
  }

  /// Returns whether both have an owner, and the owners, groups, modes or ACLs differ.
  public boolean differsInAccess(Attributes other) {
    return hasOwner()
        && other.hasOwner()
        && (mode != other.mode
            || (!extended.equals(other.extended)
                && !metadata().withXattrs(Map.of()).equals(other.metadata().withXattrs(Map.of()))));
  }
}
