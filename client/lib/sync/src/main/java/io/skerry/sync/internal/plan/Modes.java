package io.skerry.sync.internal.plan;

import io.skerry.client.AclEntry;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import java.util.List;

/// Rules for the modes of endpoints that do not carry owners and ACLs. The sides may disagree on a
/// mode permanently, so the group and others gain a permission only where both sides had the same
/// ones. All modes may include [Attributes#ACL]. Nothing travels from or to one that includes
/// [Attributes#NO_MODE].
public final class Modes {
  /// The owner's permissions.
  public static final int OWNER = 0700;

  /// The permissions of the group, or the mask, and of others.
  public static final int SHARED = 077;

  private static final int OWNER_EXECUTE = 0100;

  private Modes() {}

  /// Returns `own` after the other side has changed its mode from `before` to that of `source`. If
  /// an ACL is involved, only restrictions and the executable bit travel.
  public static int changed(int own, int before, Entry source) {
    int after = source.attributes().mode();
    if (((before ^ after) & 0777) == 0 || ((own | before | after) & Attributes.NO_MODE) != 0) {
      return own;
    }
    if (((own | before | after) & Attributes.ACL) == 0) {
      boolean agreed = ((own ^ before) & SHARED) == 0;
      boolean fromUmask = (own & Attributes.FROM_UMASK) != 0;
      int changed = (before ^ after) & OWNER;
      boolean sameReaders = ((before ^ after) & (source.isFile() ? 066 : SHARED)) == 0;
      if ((before & after & Attributes.FROM_UMASK) != 0
          || (sameReaders && (!agreed || fromUmask))) {
        int kept = source.isFile() ? withExecutable(own, isExecutable(after)) : own;
        return (kept & ~changed) | (after & changed);
      }
      return agreed || fromUmask
          ? after & 0777
          : (after & own & SHARED) | (own & OWNER & ~changed) | (after & changed);
    }
    int mode = own & ~(before & ~after & SHARED);
    return source.isFile() && isExecutable(before) != isExecutable(after)
        ? withExecutable(mode, isExecutable(after))
        : mode;
  }

  /// Returns the mode for an entry that meets `source` without a base. It grants what both do.
  public static int common(int own, Entry source) {
    int after = source.attributes().mode();
    if (((own | after) & Attributes.NO_MODE) != 0) {
      return own;
    }
    if (((own | after) & Attributes.ACL) == 0) {
      return after & (own | OWNER);
    }
    int mode = own & (after | ~SHARED);
    return source.isFile() ? withExecutable(mode, isExecutable(after)) : mode;
  }

  /// Returns whether a mode is known to give the group and others no permission.
  public static boolean isOwnerOnly(int mode) {
    return (mode & (SHARED | Attributes.NO_MODE)) == 0;
  }

  /// Returns whether a cluster entry with this mode is owner-only, and not by a umask.
  public static boolean isPrivate(int mode) {
    return isOwnerOnly(mode) && (mode & Attributes.FROM_UMASK) == 0;
  }

  /// Returns the widest mode that a default ACL permits. A mask follows the owning group's entry.
  public static int permittedBy(List<AclEntry> acl) {
    int group = 0;
    int other = 0;
    for (AclEntry entry : acl) {
      switch (entry.tag()) {
        case OWNING_GROUP, MASK -> group = entry.permissions();
        case OTHER -> other = entry.permissions();
        default -> {}
      }
    }
    return OWNER | group << 3 | other;
  }

  /// Only the owner's bit counts, because the mask of an ACL often includes `x`.
  public static boolean isExecutable(int mode) {
    return (mode & OWNER_EXECUTE) != 0;
  }

  /// Makes a mode executable for all who may read, or for nobody, unless it is so for the owner.
  public static int withExecutable(int mode, boolean executable) {
    if (executable == isExecutable(mode)) {
      return mode;
    }
    return executable ? mode | OWNER_EXECUTE | (mode & 044) >> 2 : mode & ~0111;
  }

  /// Returns whether `after` lacks a permission that `before` gives the group or others.
  public static boolean restricts(int before, int after) {
    return (before & ~after & SHARED) != 0;
  }

  /// Returns all bits of the classes, group and others, that may search a directory.
  public static int searchers(int mode) {
    return (mode & 011) * 7;
  }
}
