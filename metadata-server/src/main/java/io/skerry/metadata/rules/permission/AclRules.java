package io.skerry.metadata.rules.permission;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.file.Acl.Entry;
import io.skerry.metadata.model.file.Acl.Tag;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PosixId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The POSIX 1003.1e ACL algorithms, as pure functions on lists of entries.
public final class AclRules {
  public static final int MAX_ENTRIES = 64;

  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::tag).thenComparing(Entry::id, Integer::compareUnsigned);

  private AclRules() {}

  /// The access ACL that a new inode inherits.
  ///
  /// @param mode the resulting mode bits
  /// @param entries the entries stored in addition to the mode; empty for a minimal ACL
  public record Inherited(int mode, List<Entry> entries) {}

  /// Validates and sorts an ACL. It needs owner, owning group and other entries, a mask if there
  /// are named entries, and no duplicates.
  public static List<Entry> validate(List<Entry> entries) throws RejectedException {
    if (entries.size() > MAX_ENTRIES) {
      throw new RejectedException(
          ErrorCode.NO_SPACE, entries.size() + " ACL entries exceed the limit of " + MAX_ENTRIES);
    }
    Set<Entry> seen = new TreeSet<>(ORDER);
    boolean named = false;
    for (Entry entry : entries) {
      if (!seen.add(entry)) {
        throw invalidAcl("duplicate entry");
      }
      if (entry.permissions() < 0 || entry.permissions() > 7 || entry.id() == PosixId.INVALID) {
        throw invalidAcl("permissions must be a combination of r, w and x, and " + PosixId.RULE);
      }
      named |= entry.tag().isNamed();
    }
    for (Tag tag : List.of(Tag.OWNER, Tag.OWNING_GROUP, Tag.OTHER)) {
      if (find(entries, tag).isEmpty()) {
        throw invalidAcl("entries for the owner, the owning group and others are required");
      }
    }
    if (named && find(entries, Tag.MASK).isEmpty()) {
      throw invalidAcl("named user or group entries require a mask");
    }
    return List.copyOf(seen);
  }

  /// Returns the mode that corresponds to an access ACL. The mask, if any, becomes the group bits.
  public static int mode(List<Entry> acl, int before) {
    int group = find(acl, Tag.MASK).or(() -> find(acl, Tag.OWNING_GROUP)).orElse(0);
    int permissions =
        (find(acl, Tag.OWNER).orElse(0) << 6) | (group << 3) | find(acl, Tag.OTHER).orElse(0);
    return (before & ~0777) | permissions;
  }

  /// Returns the entries of an access ACL that the mode cannot represent; empty if there is no
  /// mask.
  public static List<Entry> storedEntries(List<Entry> acl) {
    if (find(acl, Tag.MASK).isEmpty()) {
      return List.of();
    }
    return acl.stream()
        .filter(entry -> entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP)
        .toList();
  }

  /// Reconstructs an inode's complete access ACL.
  ///
  /// @param stored the entries stored in addition to the mode
  public static List<Entry> expand(int mode, List<Entry> stored) {
    List<Entry> acl = new ArrayList<>(stored);
    acl.add(new Entry(Tag.OWNER, 0, mode >> 6 & 7));
    acl.add(new Entry(Tag.OTHER, 0, mode & 7));
    acl.add(new Entry(stored.isEmpty() ? Tag.OWNING_GROUP : Tag.MASK, 0, mode >> 3 & 7));
    acl.sort(ORDER);
    return List.copyOf(acl);
  }

  /// Completes an ACL that has no mask entry. Without named entries it needs none, and the owning
  /// group keeps its effective permissions.
  public static List<Entry> withMask(List<Entry> entries, int mask) {
    List<Entry> acl = new ArrayList<>(entries);
    if (entries.stream().anyMatch(entry -> entry.tag().isNamed())) {
      acl.add(new Entry(Tag.MASK, 0, mask));
    } else {
      acl.replaceAll(entry -> entry.tag() == Tag.OWNING_GROUP ? entry.limitedTo(mask) : entry);
    }
    acl.sort(ORDER);
    return List.copyOf(acl);
  }

  /// Like [#inherited], in a share of format level 1: named entries get what the mode requests for
  /// the owner, so that members can edit files that a program creates with mode 0644.
  public static Inherited inheritedFromShare(List<Entry> defaults, int bits) {
    int gained = bits >> 6 & ~(bits >> 3) & 7;
    List<Entry> limited =
        defaults.stream()
            .map(it -> it.tag() == Tag.OWNING_GROUP ? it.limitedTo(~gained) : it)
            .toList();
    return inherited(limited, bits | gained << 3);
  }

  /// Intersects the requested mode with a directory's default ACL. The umask does not apply.
  public static Inherited inherited(List<Entry> defaults, int bits) {
    int group = find(defaults, Tag.MASK).or(() -> find(defaults, Tag.OWNING_GROUP)).orElse(0);
    int allowed =
        (find(defaults, Tag.OWNER).orElse(0) << 6)
            | (group << 3)
            | find(defaults, Tag.OTHER).orElse(0);
    return new Inherited(bits & (~0777 | allowed), storedEntries(defaults));
  }

  /// Returns whether the ACL grants all requested permissions to a caller other than the owner.
  ///
  /// @param stored the entries stored in addition to the mode
  static boolean allows(
      Caller caller, List<Entry> stored, Inode.Ownership ownership, int requested) {
    int mask = ownership.mode() >> 3 & 7;
    boolean member = false;
    for (Entry entry : stored) {
      boolean grants = (entry.permissions() & mask & requested) == requested;
      switch (entry.tag()) {
        case USER -> {
          if (entry.id() == caller.uid()) {
            return grants;
          }
        }
        case OWNING_GROUP, GROUP -> {
          if (caller.isInGroup(entry.tag() == Tag.GROUP ? entry.id() : ownership.gid())) {
            member = true;
            if (grants) {
              return true;
            }
          }
        }
        case OWNER, MASK, OTHER ->
            throw new IllegalStateException("unexpected stored ACL entry " + entry);
      }
    }
    return !member && (ownership.mode() & requested) == requested;
  }

  private static Optional<Integer> find(List<Entry> acl, Tag tag) {
    return acl.stream().filter(entry -> entry.tag() == tag).map(Entry::permissions).findFirst();
  }

  private static RejectedException invalidAcl(String reason) {
    return invalid("Invalid ACL: " + reason);
  }
}
