package io.skerry.transfer.tree;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.transfer.tree.AclChange.EntrySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Edits an ACL with `setfacl` semantics: unless set explicitly, the mask becomes the union of the
/// entries that it limits. Unlike `setfacl`, it never widens an entry that the user did not name,
/// as a wider mask or none would: such an entry is reduced to what the old mask left of it.
final class AclEdit {
  private final List<AclEntry> entries = new ArrayList<>();
  private final int oldMask;

  /// Starts from an existing ACL.
  ///
  /// @param minimal whether to keep only the owner, owning group and other entries
  AclEdit(List<AclEntry> before, boolean minimal) {
    entries.addAll(before);
    oldMask =
        before.stream()
            .filter(it -> it.tag() == Tag.MASK)
            .mapToInt(AclEntry::permissions)
            .findFirst()
            .orElse(7);
    if (minimal) {
      limit(it -> true, oldMask);
      entries.removeIf(entry -> entry.tag().isNamed() || entry.tag() == Tag.MASK);
    }
  }

  /// Copies any missing owner, owning group and other entries from the access ACL.
  void addMissingBaseEntries(List<AclEntry> access) {
    for (AclEntry entry : access) {
      boolean basic = !entry.tag().isNamed() && entry.tag() != Tag.MASK;
      if (basic && entries.stream().noneMatch(existing -> existing.tag() == entry.tag())) {
        entries.add(entry);
      }
    }
  }

  void apply(List<EntrySpec> toSet, List<EntrySpec> toRemove, boolean defaultAcl) {
    boolean explicitMask = false;
    for (EntrySpec spec : toRemove) {
      if (spec.defaultAcl() == defaultAcl) {
        remove(spec.entry());
      }
    }
    for (EntrySpec spec : toSet) {
      if (spec.defaultAcl() == defaultAcl) {
        remove(spec.entry());
        entries.add(spec.entry());
        explicitMask |= spec.entry().tag() == Tag.MASK;
      }
    }
    if (!explicitMask) {
      recalculateMask(
          toSet.stream()
              .filter(it -> it.defaultAcl() == defaultAcl)
              .map(EntrySpec::entry)
              .toList());
    }
  }

  private void limit(Predicate<AclEntry> selected, int bits) {
    entries.replaceAll(it ->
        isMasked(it) && selected.test(it)
            ? new AclEntry(it.tag(), it.name(), it.permissions() & bits)
            : it);
  }

  private static boolean isMasked(AclEntry entry) {
    return entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP;
  }

  private void remove(AclEntry match) {
    entries.removeIf(entry -> entry.tag() == match.tag() && entry.name().equals(match.name()));
  }

  private void recalculateMask(List<AclEntry> named) {
    entries.removeIf(entry -> entry.tag() == Tag.MASK);
    int union = 0;
    for (AclEntry entry : entries) {
      if (isMasked(entry)) {
        union |= entry.permissions() & (named.contains(entry) ? 7 : oldMask);
      }
    }
    boolean extended = entries.stream().anyMatch(entry -> entry.tag().isNamed());
    limit(entry -> !named.contains(entry), extended ? oldMask | ~union : oldMask);
    if (extended) {
      entries.add(new AclEntry(Tag.MASK, "", union));
    }
  }

  List<AclEntry> entries() {
    return List.copyOf(entries);
  }
}
