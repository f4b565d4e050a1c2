package io.skerry.sync.internal.plan;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.EntrySharing;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A change to the permissions of an entry. Both attributes have an owner.
public record PermissionChange(Attributes before, Attributes after) {
  private static final int READ = 4;
  private static final int ALL = 7;
  private static final int STICKY = 01000;

  /// Returns other attributes of the same entry without what the change took away. Adds nothing
  /// that the change granted. Unrelated ACL entries, such as those of another share, keep their
  /// effect.
  public Attributes restrict(Attributes own) {
    EntrySharing kept = SharingMerge.of(own);
    EntrySharing merged = SharingMerge.merge(SharingMerge.of(before), kept, SharingMerge.of(after));
    Attributes restricted =
        SharingMerge.with(restrictPermissions(own), SharingMerge.intersection(kept, merged));
    return SharingMerge.isPrivate(after) && !SharingMerge.isPrivate(before)
        ? SharingMerge.madePrivate(restricted)
        : restricted;
  }

  private Attributes restrictPermissions(Attributes own) {
    PosixMetadata was = before.metadata();
    PosixMetadata now = after.metadata();
    if (after.differsInOwner(before) || !now.group().equals(was.group()) || addsDenial()) {
      return AttributeMerge.intersection(after, own);
    }
    PosixMetadata kept = own.metadata();
    int mode = own.mode() | (after.mode() & ~before.mode() & STICKY);
    for (int bits : new int[] {06000, 0700, 07}) {
      mode &= limit(before.mode() & bits, after.mode() & bits) | ~bits;
    }
    // The mask of a remaining ACL also limits the entries that only `own` has.
    if ((owningGroup(before) & ~owningGroup(after)) != 0
        || (!now.acl().isEmpty() && narrowsMask())) {
      int mask = kept.acl().isEmpty() ? owningGroup(after) : after.mode() >> 3 & ALL;
      mode &= ~077 | mask << 3 | (after.mode() & ALL);
    }
    var restricted =
        new PosixMetadata(
            kept.owner(),
            kept.group(),
            restrictAcl(was.acl(), now.acl(), kept.acl()),
            restrictAcl(was.defaultAcl(), now.defaultAcl(), kept.defaultAcl()),
            kept.xattrs());
    return new Attributes(mode, own.mtime(), restricted.encode());
  }

  /// Applies this change of a directory to an entry that was created in it without knowledge of the
  /// change, as adding or removing a share would have. Only the named entries of the default ACL
  /// matter. An entry that is private to its owner gains nothing.
  public Attributes inherit(Attributes child, boolean directory) {
    List<AclEntry> was = before.metadata().defaultAcl();
    List<AclEntry> now = after.metadata().defaultAcl();
    if (was.equals(now)) {
      return child;
    }
    PosixMetadata own = child.metadata();
    List<AclEntry> acl = restrictAcl(named(was), named(now), own.acl());
    List<AclEntry> defaults = restrictAcl(named(was), named(now), own.defaultAcl());
    int mode = child.mode();
    int usable = directory || (mode & 0100) != 0 ? ALL : ALL - 1;
    for (AclEntry entry : named(now)) {
      if ((entry.permissions() & ~permissions(was, entry).orElse(0)) != 0 && (mode & 077) != 0) {
        mode = grant(acl, mode, entry, usable);
        if (directory) {
          defaults = defaults.isEmpty() ? new ArrayList<>(now) : defaults;
          put(defaults, entry);
        }
      }
    }
    var result =
        new PosixMetadata(own.owner(), own.group(), acl, defaults, own.xattrs(), own.sharing());
    return new Attributes(mode, child.mtime(), result.encode());
  }

  /// Adds an entry to an access ACL. Returns the mode, whose mask grows unless that would extend
  /// the effect of another entry.
  private static int grant(List<AclEntry> acl, int mode, AclEntry entry, int usable) {
    int mask = mode >> 3 & ALL;
    if (acl.isEmpty()) {
      acl.add(new AclEntry(Tag.OWNING_GROUP, "", mask));
    }
    int missing = entry.permissions() & usable & ~mask;
    boolean masked = acl.stream().anyMatch(it -> (it.permissions() & missing) != 0);
    put(acl, new AclEntry(entry.tag(), entry.name(), entry.permissions() & usable));
    return masked ? mode : mode | missing << 3;
  }

  private static void put(List<AclEntry> acl, AclEntry entry) {
    acl.removeIf(it -> it.tag() == entry.tag() && it.name().equals(entry.name()));
    acl.add(entry);
  }

  private static List<AclEntry> named(List<AclEntry> acl) {
    return acl.stream().filter(it -> it.tag().isNamed()).toList();
  }

  /// Returns whether the change gave no user or group other than the owner a permission.
  public boolean grantsNothing() {
    PosixMetadata was = before.metadata();
    PosixMetadata now = after.metadata();
    return !after.differsInOwner(before)
        && SharingMerge.includes(before, after)
        && now.group().equals(was.group())
        && (after.mode() & ~before.mode() & 06007) == 0
        && (before.mode() & ~after.mode() & STICKY) == 0
        && (owningGroup(after) & ~owningGroup(before)) == 0
        && (now.acl().isEmpty() || (after.mode() & ~before.mode() & 070) == 0)
        && isSubset(now.acl(), was.acl())
        && isSubset(now.defaultAcl(), was.defaultAcl());
  }

  /// Without an entry that denies everything, its user or group may have access.
  private static boolean isSubset(List<AclEntry> now, List<AclEntry> was) {
    return now.stream().allMatch(it -> (it.permissions() & ~permissions(was, it).orElse(0)) == 0)
        && was.stream()
            .noneMatch(it ->
                it.tag().isNamed() && it.permissions() == 0 && permissions(now, it).isEmpty());
  }

  /// Returns the new bits if some were taken away, and otherwise -1.
  private static int limit(int was, int now) {
    return (was & ~now) == 0 ? -1 : now;
  }

  private boolean narrowsMask() {
    return (before.mode() & ~after.mode() & 070) != 0;
  }

  private static int owningGroup(Attributes attributes) {
    return permissions(attributes.metadata().acl(), new AclEntry(Tag.OWNING_GROUP, "", 0))
            .orElse(ALL)
        & attributes.mode() >> 3;
  }

  /// A new entry that cannot read excludes its user or group.
  private boolean addsDenial() {
    List<AclEntry> was = before.metadata().acl();
    return after.metadata().acl().stream()
        .anyMatch(it ->
            it.tag().isNamed() && (it.permissions() & READ) == 0 && permissions(was, it).isEmpty());
  }

  private static List<AclEntry> restrictAcl(
      List<AclEntry> was, List<AclEntry> now, List<AclEntry> own) {
    List<AclEntry> result = new ArrayList<>();
    for (AclEntry entry : own) {
      Optional<Integer> old = permissions(was, entry);
      Optional<Integer> changed = permissions(now, entry);
      boolean removed = entry.tag().isNamed() && old.orElse(0) != 0 && changed.isEmpty();
      if (!removed || entry.permissions() == 0) {
        int limit = limit(old.orElse(ALL), changed.orElse(ALL));
        result.add(new AclEntry(entry.tag(), entry.name(), entry.permissions() & limit));
      }
    }
    return result;
  }

  private static Optional<Integer> permissions(List<AclEntry> acl, AclEntry like) {
    return acl.stream()
        .filter(it -> it.tag() == like.tag() && it.name().equals(like.name()))
        .map(AclEntry::permissions)
        .findFirst();
  }
}
