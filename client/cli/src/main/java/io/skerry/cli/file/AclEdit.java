package io.skerry.cli.file;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import java.util.ArrayList;
import java.util.List;

/// Edits an ACL with `setfacl` semantics: unless set explicitly, the mask becomes the union of the
/// entries that it limits.
final class AclEdit {
  private final List<AclEntry> entries = new ArrayList<>();

  /// Starts from an existing ACL.
  ///
  /// @param minimal whether to keep only the owner, owning group and other entries
  AclEdit(List<AclEntry> before, boolean minimal) {
    entries.addAll(before);
    if (minimal) {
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

  void apply(List<AclText.EntrySpec> toSet, List<AclText.EntrySpec> toRemove, boolean defaultAcl) {
    boolean explicitMask = false;
    for (AclText.EntrySpec spec : toRemove) {
      if (spec.defaultAcl() == defaultAcl) {
        remove(spec.entry());
      }
    }
    for (AclText.EntrySpec spec : toSet) {
      if (spec.defaultAcl() == defaultAcl) {
        remove(spec.entry());
        entries.add(spec.entry());
        explicitMask |= spec.entry().tag() == Tag.MASK;
      }
    }
    if (!explicitMask) {
      recalculateMask();
    }
  }

  private void remove(AclEntry match) {
    entries.removeIf(entry -> entry.tag() == match.tag() && entry.name().equals(match.name()));
  }

  private void recalculateMask() {
    entries.removeIf(entry -> entry.tag() == Tag.MASK);
    if (entries.stream().noneMatch(entry -> entry.tag().isNamed())) {
      return;
    }
    int union = 0;
    for (AclEntry entry : entries) {
      if (entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP) {
        union |= entry.permissions();
      }
    }
    entries.add(new AclEntry(Tag.MASK, "", union));
  }

  List<AclEntry> entries() {
    return List.copyOf(entries);
  }
}
