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
    change(path, spec, AclChanges::merged);
  }

  void remove(String path, List<org.apache.hadoop.fs.permission.AclEntry> spec) throws IOException {
    // Ignore absent entries, so that an unaffected ACL keeps its mask.
    FileAcls lists = attributes.acl(path);
    change(path, spec.stream().filter(entry -> has(lists, entry)).toList(), AclChanges::without);
  }

  private static boolean has(FileAcls lists, org.apache.hadoop.fs.permission.AclEntry entry) {
    List<AclEntry> there =
        entry.getScope() == AclEntryScope.ACCESS ? lists.access() : lists.defaults();
    return without(there, AclMapper.entries(List.of(entry), entry.getScope())).size()
        < there.size();
  }

  /// Computes a new ACL from the existing one and the caller's entries.
  private interface Change {
    List<AclEntry> apply(List<AclEntry> there, List<AclEntry> given);
  }

  private void change(
      String path, List<org.apache.hadoop.fs.permission.AclEntry> spec, Change change)
      throws IOException {
    FileAcls lists = attributes.acl(path);
    List<AclEntry> access = AclMapper.entries(spec, AclEntryScope.ACCESS);
    List<AclEntry> defaults = AclMapper.entries(spec, AclEntryScope.DEFAULT);
    List<AclEntry> now = lists.access();
    if (!access.isEmpty()) {
      now = masked(change.apply(now, access), access);
      attributes.setAcl(path, now);
    }
    if (!defaults.isEmpty()) {
      List<AclEntry> there = lists.defaults().isEmpty() ? classes(now) : lists.defaults();
      attributes.setDefaultAcl(path, masked(change.apply(there, defaults), defaults));
    }
  }

  /// Replaces the access and default ACLs. A scope with no entries in `spec` is left unchanged.
  void set(String path, List<org.apache.hadoop.fs.permission.AclEntry> spec) throws IOException {
    List<AclEntry> access = AclMapper.entries(spec, AclEntryScope.ACCESS);
    List<AclEntry> defaults = AclMapper.entries(spec, AclEntryScope.DEFAULT);
    List<AclEntry> now = attributes.acl(path).access();
    if (!access.isEmpty()) {
      now = masked(merged(classes(now), access), access);
      attributes.setAcl(path, now);
    }
    if (!defaults.isEmpty()) {
      attributes.setDefaultAcl(path, masked(merged(classes(now), defaults), defaults));
    }
  }

  void removeDefault(String path) throws IOException {
    attributes.setDefaultAcl(path, List.of());
  }

  /// Removes all but the base entries for owner, owning group and others.
  void removeAll(String path) throws IOException {
    FileAcls lists = attributes.acl(path);
    if (!lists.defaults().isEmpty()) {
      attributes.setDefaultAcl(path, List.of());
    }
    attributes.setAcl(path, classes(lists.access()));
  }

  private static List<AclEntry> merged(List<AclEntry> there, List<AclEntry> given) {
    List<AclEntry> all = without(there, given);
    all.addAll(given);
    return all;
  }

  private static List<AclEntry> without(List<AclEntry> there, List<AclEntry> given) {
    List<AclEntry> left = new ArrayList<>(there);
    left.removeIf(entry -> given.stream().anyMatch(one -> sameSubject(one, entry)));
    return left;
  }

  private static boolean sameSubject(AclEntry one, AclEntry other) {
    return one.tag() == other.tag() && one.name().equals(other.name());
  }

  /// Returns the owner, owning group and other entries.
  private static List<AclEntry> classes(List<AclEntry> access) {
    return access.stream()
        .filter(entry -> !entry.tag().named() && entry.tag() != Tag.MASK)
        .toList();
  }

  /// Returns the entries in canonical order. Unless the caller specified a mask, it is recalculated
  /// as the union of the group class, or omitted if there are no named entries.
  private static List<AclEntry> masked(List<AclEntry> entries, List<AclEntry> given) {
    List<AclEntry> all = new ArrayList<>(entries);
    boolean named = all.stream().anyMatch(entry -> entry.tag().named());
    if (given.stream().noneMatch(entry -> entry.tag() == Tag.MASK)) {
      all.removeIf(entry -> entry.tag() == Tag.MASK);
      int rights =
          all.stream()
              .filter(entry -> entry.tag().named() || entry.tag() == Tag.OWNING_GROUP)
              .mapToInt(AclEntry::rights)
              .reduce(0, (one, other) -> one | other);
      if (named) {
        all.add(new AclEntry(Tag.MASK, "", rights));
      }
    }
    all.sort(Comparator.comparing(AclEntry::tag).thenComparing(AclEntry::name));
    return all;
  }
}
