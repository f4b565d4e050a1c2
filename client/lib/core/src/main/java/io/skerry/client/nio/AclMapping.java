package io.skerry.client.nio;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import java.io.Serial;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts between POSIX ACLs and the NFSv4 ACLs used by `java.nio.file` ([ADR 0007](ADR 0007)). A
/// conversion either preserves the effective permissions of every principal or fails.
final class AclMapping {
  private static final Set<AclEntryFlag> INHERITED =
      EnumSet.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
  private static final Set<AclEntryFlag> INHERITED_ONLY =
      EnumSet.of(
          AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT, AclEntryFlag.INHERIT_ONLY);
  private static final Comparator<AclEntry> ORDER =
      Comparator.comparing(AclEntry::tag).thenComparing(AclEntry::name);
  private static final Subject OWNER = new Subject(Tag.OWNER, "");
  private static final Subject OWNING_GROUP = new Subject(Tag.OWNING_GROUP, "");
  private static final Subject EVERYONE = new Subject(Tag.OTHER, "");

  private AclMapping() {}

  /// Thrown when an NFSv4 ACL has no POSIX equivalent.
  static final class UnmappableAclException extends Exception {
    @Serial private static final long serialVersionUID = 1;

    UnmappableAclException(String reason) {
      super(reason);
    }
  }

  /// The principal that an entry applies to.
  private record Subject(Tag tag, String name) {
    static Subject of(UserPrincipal principal) {
      if (principal.equals(PrincipalLookupService.OWNER)) {
        return AclMapping.OWNER;
      }
      if (principal.equals(PrincipalLookupService.OWNING_GROUP)) {
        return AclMapping.OWNING_GROUP;
      }
      if (principal.equals(PrincipalLookupService.EVERYONE)) {
        return AclMapping.EVERYONE;
      }
      Tag tag = principal instanceof GroupPrincipal ? Tag.GROUP : Tag.USER;
      return new Subject(tag, principal.getName());
    }

    UserPrincipal principal() {
      return switch (tag) {
        case OWNER -> PrincipalLookupService.OWNER;
        case OWNING_GROUP -> PrincipalLookupService.OWNING_GROUP;
        case USER -> new PrincipalLookupService.User(name);
        case GROUP -> new PrincipalLookupService.Group(name);
        case OTHER, MASK -> PrincipalLookupService.EVERYONE;
      };
    }

    boolean isGroup() {
      return tag == Tag.GROUP || tag == Tag.OWNING_GROUP;
    }
  }

  /// An NFSv4 entry with its permissions reduced to POSIX rwx bits.
  private record Rule(Subject subject, boolean allows, int permissions) {}

  /// Converts a POSIX ACL to NFSv4 entries.
  ///
  /// @param list a complete POSIX ACL; its mask is applied to the resulting entries
  /// @param inherited whether it is the default ACL of a directory
  static List<java.nio.file.attribute.AclEntry> toNfs(List<AclEntry> list, boolean inherited) {
    Map<Subject, Integer> permissions = effectivePermissions(list);
    List<Subject> users =
        permissions.keySet().stream().filter(subject -> subject.tag() == Tag.USER).toList();
    List<Subject> groups = permissions.keySet().stream().filter(Subject::isGroup).toList();
    int others = permissionsOf(permissions, EVERYONE);
    int anyGroup = union(permissions, groups);
    int anyUser = union(permissions, users);

    // POSIX stops at the first matching class, so deny whatever a later entry would add.
    List<Rule> rules = new ArrayList<>();
    allowThenDeny(rules, permissions, List.of(OWNER), anyUser | anyGroup | others);
    users.forEach(user -> allowThenDeny(rules, permissions, List.of(user), anyGroup | others));
    allowThenDeny(rules, permissions, groups, others);
    rules.add(new Rule(EVERYONE, /* allows= */ true, others));
    return rules.stream().map(rule -> entry(rule, inherited)).toList();
  }

  private static void allowThenDeny(
      List<Rule> rules,
      Map<Subject, Integer> permissions,
      List<Subject> subjects,
      int allowedLater) {
    subjects.forEach(subject ->
        rules.add(new Rule(subject, /* allows= */ true, permissionsOf(permissions, subject))));
    for (Subject subject : subjects) {
      int denied = allowedLater & ~permissionsOf(permissions, subject);
      if (denied != 0) {
        rules.add(new Rule(subject, /* allows= */ false, denied));
      }
    }
  }

  private static int permissionsOf(Map<Subject, Integer> permissions, Subject subject) {
    return permissions.getOrDefault(subject, 0);
  }

  private static int union(Map<Subject, Integer> permissions, List<Subject> subjects) {
    return subjects.stream()
        .mapToInt(it -> permissionsOf(permissions, it))
        .reduce(0, (a, b) -> a | b);
  }

  private static Map<Subject, Integer> effectivePermissions(List<AclEntry> list) {
    int mask =
        list.stream()
            .filter(entry -> entry.tag() == Tag.MASK)
            .mapToInt(AclEntry::permissions)
            .findFirst()
            .orElse(7);
    Map<Subject, Integer> permissions = new LinkedHashMap<>();
    for (AclEntry entry : list.stream().sorted(ORDER).toList()) {
      boolean masked = entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP;
      if (entry.tag() != Tag.MASK) {
        permissions.put(
            new Subject(entry.tag(), entry.name()), entry.permissions() & (masked ? mask : 7));
      }
    }
    return permissions;
  }

  private static java.nio.file.attribute.AclEntry entry(Rule rule, boolean inherited) {
    boolean owner = rule.subject().equals(OWNER);
    return java.nio.file.attribute.AclEntry.newBuilder()
        .setType(rule.allows() ? AclEntryType.ALLOW : AclEntryType.DENY)
        .setPrincipal(rule.subject().principal())
        .setPermissions(
            rule.allows()
                ? AclPermissions.allowed(rule.permissions(), owner)
                : AclPermissions.denied(rule.permissions()))
        .setFlags(inherited ? INHERITED_ONLY : Set.of())
        .build();
  }

  /// Converts NFSv4 entries to a POSIX ACL.
  ///
  /// @param inherited whether to extract the default ACL, which is empty if no entry is inheritable
  /// @throws UnmappableAclException if there is no equivalent POSIX ACL
  static List<AclEntry> toPosix(List<java.nio.file.attribute.AclEntry> list, boolean inherited)
      throws UnmappableAclException {
    List<Rule> rules = new ArrayList<>();
    for (java.nio.file.attribute.AclEntry entry : list) {
      if (appliesTo(entry.flags(), inherited)) {
        rules.add(rule(entry));
      }
    }
    if (inherited && rules.isEmpty()) {
      return List.of();
    }
    Map<Subject, Integer> permissions = new LinkedHashMap<>();
    List.of(OWNER, OWNING_GROUP, EVERYONE).forEach(baseSubject -> permissions.put(baseSubject, 0));
    rules.forEach(rule -> permissions.put(rule.subject(), 0));
    permissions.replaceAll((subject, none) -> evaluate(rules, List.of(subject)));
    for (Subject subject : permissions.keySet()) {
      for (Subject other : permissions.keySet()) {
        requireEquivalent(rules, permissions, subject, other);
      }
    }
    return entries(permissions);
  }

  private static boolean appliesTo(Set<AclEntryFlag> flags, boolean inherited)
      throws UnmappableAclException {
    if (!flags.isEmpty() && !flags.equals(INHERITED) && !flags.equals(INHERITED_ONLY)) {
      throw new UnmappableAclException(
          "an entry must be inherited by files and directories at every depth or not at all, but"
              + " has flags "
              + flags);
    }
    return inherited ? !flags.isEmpty() : !flags.equals(INHERITED_ONLY);
  }

  private static Rule rule(java.nio.file.attribute.AclEntry entry) throws UnmappableAclException {
    if (entry.type() != AclEntryType.ALLOW && entry.type() != AclEntryType.DENY) {
      throw new UnmappableAclException("unsupported entry type " + entry.type());
    }
    boolean allows = entry.type() == AclEntryType.ALLOW;
    Subject subject = Subject.of(entry.principal());
    return new Rule(
        subject, allows, AclPermissions.toBits(entry.permissions(), allows, subject.equals(OWNER)));
  }

  /// Returns the permissions of a caller that matches only `subjects` and `EVERYONE@`. The first
  /// rule that mentions a permission decides it.
  private static int evaluate(List<Rule> rules, List<Subject> subjects) {
    int decided = 0;
    int granted = 0;
    for (Rule rule : rules) {
      if (subjects.contains(rule.subject()) || rule.subject().equals(EVERYONE)) {
        granted |= rule.allows() ? rule.permissions() & ~decided : 0;
        decided |= rule.permissions();
      }
    }
    return granted;
  }

  /// Checks that NFSv4 first-match evaluation agrees with POSIX for a caller that matches both
  /// subjects. POSIX gives the owner or a named user only that entry's permissions, and a group
  /// member the union over all matching groups. Checking pairs suffices because a single entry
  /// decides each permission.
  private static void requireEquivalent(
      List<Rule> rules, Map<Subject, Integer> permissions, Subject subject, Subject other)
      throws UnmappableAclException {
    boolean groups = subject.isGroup() && other.isGroup();
    boolean takesPrecedence =
        (subject.equals(OWNER) && !other.equals(EVERYONE))
            || (subject.tag() == Tag.USER && other.isGroup());
    if (subject.equals(other) || (!groups && !takesPrecedence)) {
      return;
    }
    int expected =
        permissionsOf(permissions, subject) | (groups ? permissionsOf(permissions, other) : 0);
    int granted = evaluate(rules, List.of(subject, other));
    if (granted != expected) {
      throw new UnmappableAclException(
          ("the permissions of %s would depend on whether it also matches %s; allow or "
                  + "deny %s explicitly in an earlier entry")
              .formatted(
                  subject.principal().getName(),
                  other.principal().getName(),
                  AclPermissions.denied(granted ^ expected)));
    }
  }

  private static List<AclEntry> entries(Map<Subject, Integer> permissions) {
    List<AclEntry> list = new ArrayList<>();
    int mask = 0;
    boolean named = false;
    for (Map.Entry<Subject, Integer> entry : permissions.entrySet()) {
      Tag tag = entry.getKey().tag();
      list.add(new AclEntry(tag, entry.getKey().name(), entry.getValue()));
      named |= tag.isNamed();
      mask |= tag.isNamed() || tag == Tag.OWNING_GROUP ? entry.getValue() : 0;
    }
    if (named) {
      list.add(new AclEntry(Tag.MASK, "", mask));
    }
    list.sort(ORDER);
    return list;
  }
}
