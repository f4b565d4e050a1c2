package io.skerry.sync.internal.plan;

import io.skerry.client.EntrySharing;
import io.skerry.client.FileAcls;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import java.util.HashMap;
import java.util.Map;

/// Combines concurrent changes to attributes that have an owner. The owner, group, mode and ACLs
/// are one value, because a mixture of two values could grant what neither does. Shares and links
/// merge one by one, in [SharingMerge].
public final class AttributeMerge {
  private static final int SET_ID = 06000;
  private static final int STICKY = 01000;
  private static final int OWNER = 0700;

  private AttributeMerge() {}

  /// Returns `own` with the changes from `before` to `after`. If both changed the permissions, the
  /// result is their [#intersection]. Extended attributes merge by name, and `after` wins a tie.
  public static Attributes merge(Attributes before, Attributes own, Attributes after) {
    if (own.equals(before)) {
      return after;
    }
    Attributes agreed = SharingMerge.permissions(before);
    boolean changedHere = SharingMerge.permissions(own).differsInAccess(agreed);
    Attributes access = changedHere ? own : after;
    if (changedHere && SharingMerge.permissions(after).differsInAccess(agreed)) {
      access = after.differsInOwner(before) ? intersection(own, after) : intersection(after, own);
    }
    EntrySharing sharing =
        SharingMerge.merge(SharingMerge.of(before), SharingMerge.of(own), SharingMerge.of(after))
            .withOrigin(SharingMerge.of(access).origin());
    Map<String, String> old = before.metadata().xattrs();
    Map<String, String> changed = after.metadata().xattrs();
    Map<String, String> xattrs = new HashMap<>(own.metadata().xattrs());
    old.forEach((name, value) -> {
      if (!changed.containsKey(name)) {
        xattrs.remove(name, value);
      }
    });
    changed.forEach((name, value) -> {
      if (!value.equals(old.get(name))) {
        xattrs.put(name, value);
      }
    });
    return new Attributes(
        access.mode(),
        own.withChanges(before, after).mtime(),
        access.metadata().withXattrs(xattrs).withSharing(sharing).encode());
  }

  /// Returns `preferred` without the permissions that `other` may deny, and with the extended
  /// attributes of both. An owner can change the mode, so the owner's own access is not considered.
  public static Attributes intersection(Attributes other, Attributes preferred) {
    PosixMetadata kept = preferred.metadata();
    PosixMetadata dropped = other.metadata();
    int mode = other.mode() & preferred.mode();
    if (!kept.group().equals(dropped.group()) || !kept.acl().equals(dropped.acl())) {
      int everyone = everyone(other) & everyone(preferred);
      mode = (mode & OWNER) | everyone << 3 | everyone;
    }
    Map<String, String> xattrs = new HashMap<>(dropped.xattrs());
    xattrs.putAll(kept.xattrs());
    EntrySharing sharing =
        SharingMerge.intersection(kept.sharing(), dropped.sharing())
            .withOrigin(SharingMerge.commonOrigin(other, preferred));
    return new Attributes(
        mode | ((other.mode() | preferred.mode()) & STICKY),
        preferred.mtime(),
        kept.withXattrs(xattrs).withSharing(sharing).encode());
  }

  /// Returns the permissions, from 0 to 7, that all users other than the owner have.
  public static int everyone(Attributes attributes) {
    int plain = FileAcls.modeWithoutAcl(attributes.mode(), attributes.metadata().acl());
    return plain & (plain >> 3) & 7;
  }

  /// Returns whether `after` is known to permit everything that `before` does.
  public static boolean includes(Attributes after, Attributes before) {
    boolean samePrincipals = !principals(after).differsInAccess(principals(before));
    int granted = (before.mode() | before.mode() >> 3) & 7;
    return !after.differsInOwner(before)
        && SharingMerge.includes(after, before)
        && (after.mode() & ~before.mode() & STICKY) == 0
        && (samePrincipals
            ? (before.mode() & ~after.mode() & 077) == 0
            : (granted & ~everyone(after)) == 0);
  }

  private static Attributes principals(Attributes attributes) {
    return SharingMerge.with(attributes, EntrySharing.NONE).withMode(0);
  }

  /// Returns whether a change may take a permission away from a user other than the owner.
  public static boolean restricts(Attributes before, Attributes after) {
    return after.hasOwner()
        ? after.differsInAccess(before) && !includes(after, before)
        : Modes.restricts(before.mode(), after.mode());
  }

  /// Clears setuid and setgid unless the content already had them, with the same permissions.
  public static Attributes forContent(Attributes wanted, Attributes ofContent) {
    return wanted.differsInAccess(ofContent) ? withoutSetId(wanted) : wanted;
  }

  /// Clears setuid and setgid, as a write does.
  public static Attributes withoutSetId(Attributes attributes) {
    return attributes.withMode(attributes.mode() & ~SET_ID);
  }
}
