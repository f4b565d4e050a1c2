package io.skerry.hadoop;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.fs.permission.AclEntryScope;

/// Implements Hadoop's ACL updates. The metadata service only replaces whole ACLs, so a partial
/// update is a non-atomic read-modify-write, and one of two concurrent updates may be lost.
final class AclChanges {
  private final FileAttributes attributes;

  AclChanges(FileAttributes attributes) {
    this.attributes = attributes;
  }

  /// Adds entries or updates the permissions of existing ones.
  void modify(String path, List<org.apache.hadoop.fs.permission.AclEntry> spec) throws IOException {
    change(path, spec, AclChanges::merge);
  }

  void remove(String path, List<org.apache.hadoop.fs.permission.AclEntry> spec) throws IOException {
    // Ignore absent entries, so that an unaffected ACL keeps its mask.
    FileAcls acls = attributes.acl(path);
    change(
        path, spec.stream().filter(entry -> contains(acls, entry)).toList(), AclChanges::without);
  }

  private static boolean contains(FileAcls acls, org.apache.hadoop.fs.permission.AclEntry entry) {
    List<AclEntry> existing =
        entry.getScope() == AclEntryScope.ACCESS ? acls.access() : acls.defaults();
    return without(existing, AclMapper.entries(List.of(entry), entry.getScope())).size()
        < existing.size();
  }

  /// Computes a new ACL from the existing one and the caller's entries.
  private interface Change {
    List<AclEntry> apply(List<AclEntry> existing, List<AclEntry> specified);
  }

  private void change(
      String path, List<org.apache.hadoop.fs.permission.AclEntry> spec, Change change)
      throws IOException {
    FileAcls acls = attributes.acl(path);
    List<AclEntry> access = AclMapper.entries(spec, AclEntryScope.ACCESS);
    List<AclEntry> defaults = AclMapper.entries(spec, AclEntryScope.DEFAULT);
    List<AclEntry> accessAcl = acls.access();
    if (!access.isEmpty()) {
      accessAcl = withMask(change.apply(accessAcl, access), access);
      attributes.setAcl(path, accessAcl);
    }
    if (!defaults.isEmpty()) {
      List<AclEntry> existing =
          acls.defaults().isEmpty() ? baseEntries(accessAcl) : acls.defaults();
      attributes.setDefaultAcl(path, withMask(change.apply(existing, defaults), defaults));
    }
  }

  /// Replaces the access and default ACLs. A scope with no entries in `spec` is left unchanged.
  void set(String path, List<org.apache.hadoop.fs.permission.AclEntry> spec) throws IOException {
    List<AclEntry> access = AclMapper.entries(spec, AclEntryScope.ACCESS);
    List<AclEntry> defaults = AclMapper.entries(spec, AclEntryScope.DEFAULT);
    List<AclEntry> accessAcl = attributes.acl(path).access();
    if (!access.isEmpty()) {
      accessAcl = withMask(merge(baseEntries(accessAcl), access), access);
      attributes.setAcl(path, accessAcl);
    }
    if (!defaults.isEmpty()) {
      attributes.setDefaultAcl(path, withMask(merge(baseEntries(accessAcl), defaults), defaults));
    }
  }

  void removeDefault(String path) throws IOException {
    attributes.setDefaultAcl(path, List.of());
  }

  /// Removes all but the base entries for owner, owning group and others.
  void removeAll(String path) throws IOException {
    FileAcls acls = attributes.acl(path);
    if (!acls.defaults().isEmpty()) {
      attributes.setDefaultAcl(path, List.of());
    }
    attributes.setAcl(path, baseEntries(acls.access()));
  }

  private static List<AclEntry> merge(List<AclEntry> existing, List<AclEntry> specified) {
    List<AclEntry> result = without(existing, specified);
    result.addAll(specified);
    return result;
  }

  private static List<AclEntry> without(List<AclEntry> existing, List<AclEntry> specified) {
    List<AclEntry> remaining = new ArrayList<>(existing);
    remaining.removeIf(entry -> specified.stream().anyMatch(one -> sameSubject(one, entry)));
    return remaining;
  }

  private static boolean sameSubject(AclEntry one, AclEntry other) {
    return one.tag() == other.tag() && one.name().equals(other.name());
  }

  /// Returns the owner, owning group and other entries.
  private static List<AclEntry> baseEntries(List<AclEntry> access) {
    return access.stream()
        .filter(entry -> !entry.tag().isNamed() && entry.tag() != Tag.MASK)
        .toList();
  }

  /// Returns the entries in canonical order. Unless the caller specified a mask, it is recalculated
  /// as the union of the group class, or omitted if there are no named entries.
  private static List<AclEntry> withMask(List<AclEntry> entries, List<AclEntry> specified) {
    List<AclEntry> result = new ArrayList<>(entries);
    boolean named = result.stream().anyMatch(entry -> entry.tag().isNamed());
    if (specified.stream().noneMatch(entry -> entry.tag() == Tag.MASK)) {
      result.removeIf(entry -> entry.tag() == Tag.MASK);
      int permissions =
          result.stream()
              .filter(entry -> entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP)
              .mapToInt(AclEntry::permissions)
              .reduce(0, (one, other) -> one | other);
      if (named) {
        result.add(new AclEntry(Tag.MASK, "", permissions));
      }
    }
    result.sort(Comparator.comparing(AclEntry::tag).thenComparing(AclEntry::name));
    return result;
  }
}
