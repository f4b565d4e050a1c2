package io.skerry.client;

import io.skerry.client.AclEntry.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// What an entry withholds from the members of a share. Whatever derives from the entry, such as a
/// copy, must have the same restrictions. Immutable.
///
/// @param isPrivate see [FileStatus#isPrivate]
/// @param exclusions the users and groups whom the ACL denies reading, as named entries. Their
///   permissions are set to 0.
public record Restrictions(boolean isPrivate, List<AclEntry> exclusions) {
  /// Withholds nothing.
  public static final Restrictions NONE = new Restrictions(false, List.of());

  /// Withholds an entry from all members.
  public static final Restrictions PRIVATE = new Restrictions(true, List.of());

  private static final int READ = 4;

  public Restrictions {
    exclusions = exclusions.stream().map(Restrictions::denial).distinct().toList();
  }

  private static AclEntry denial(AclEntry entry) {
    return new AclEntry(entry.tag(), entry.name(), 0);
  }

  /// Returns the restrictions of an entry with these attributes.
  public static Restrictions of(EntryAttributes attributes) {
    return of(
        attributes.isOwnerOnly() && !attributes.fromUmask(), attributes.mode(), attributes.acl());
  }

  static Restrictions of(boolean isPrivate, int mode, List<AclEntry> acl) {
    int mask = isPrivate ? READ : mode >> 3 & READ;
    return new Restrictions(
        isPrivate,
        acl.stream().filter(it -> it.tag().isNamed() && (it.permissions() & mask) == 0).toList());
  }

  /// Returns the restrictions of an entry that derives from two sources.
  public Restrictions and(Restrictions other) {
    return new Restrictions(
        isPrivate || other.isPrivate,
        Stream.concat(exclusions.stream(), other.exclusions.stream()).toList());
  }

  /// Returns whether these withhold all that `other` does. Both must identify accounts in the same
  /// way.
  public boolean includes(Restrictions other) {
    return other.isPrivate ? isPrivate : exclusions.containsAll(other.exclusions);
  }

  /// Returns the attributes of a copy, which have these restrictions and are private only if these
  /// are. They grant no more than `attributes`.
  public EntryAttributes applyTo(EntryAttributes attributes) {
    EntryAttributes result =
        isPrivate && !attributes.isOwnerOnly()
            ? attributes.withMode(attributes.mode() & ~077)
            : attributes;
    if (!of(isPrivate, result.mode(), result.acl()).exclusions.containsAll(exclusions)) {
      result = result.withAcls(excluding(result.mode(), result.acl()), result.defaultAcl());
    }
    return result.withFromUmask(!isPrivate && result.isOwnerOnly());
  }

  private List<AclEntry> excluding(int mode, List<AclEntry> acl) {
    List<AclEntry> entries = new ArrayList<>(acl);
    if (entries.isEmpty()) {
      entries.add(new AclEntry(Tag.OWNER, "", mode >> 6 & 7));
      entries.add(new AclEntry(Tag.OWNING_GROUP, "", mode >> 3 & 7));
      entries.add(new AclEntry(Tag.OTHER, "", mode & 7));
    }
    entries.removeIf(it -> it.tag() == Tag.MASK || exclusions.contains(denial(it)));
    entries.addAll(exclusions);
    entries.add(new AclEntry(Tag.MASK, "", mode >> 3 & 7));
    entries.sort(Comparator.comparing(AclEntry::tag));
    return entries;
  }
}
