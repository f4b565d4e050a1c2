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

/// Converts between POSIX ACLs and the NFSv4 ACLs used by `java.nio.file` ([ADR
/// 0042](docs/adr/0042-acl-view.md)). A conversion either preserves the effective permissions of
/// every principal or fails.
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
  static final class Inexpressible extends Exception {
    @Serial private static final long serialVersionUID = 1;

    Inexpressible(String reason) {
      super(reason);
    }
  }

  /// The principal that an entry applies to.
  private record Subject(Tag tag, String name) {
    static Subject of(UserPrincipal principal) {
      if (principal.equals(Accounts.OWNER)) {
        return AclMapping.OWNER;
      }
      if (principal.equals(Accounts.OWNING_GROUP)) {
        return AclMapping.OWNING_GROUP;
      }
      if (principal.equals(Accounts.EVERYONE)) {
        return AclMapping.EVERYONE;
      }
      Tag tag = principal instanceof GroupPrincipal ? Tag.GROUP : Tag.USER;
      return new Subject(tag, principal.getName());
    }

    UserPrincipal principal() {
      return switch (tag) {
        case OWNER -> Accounts.OWNER;
        case OWNING_GROUP -> Accounts.OWNING_GROUP;
        case USER -> new Accounts.User(name);
        case GROUP -> new Accounts.Group(name);
        case OTHER, MASK -> Accounts.EVERYONE;
      };
    }

    boolean group() {
      return tag == Tag.GROUP || tag == Tag.OWNING_GROUP;
    }
  }

  /// An NFSv4 entry with its permissions reduced to POSIX rwx bits.
  private record Rule(Subject subject, boolean allows, int rights) {}

  /// Converts a POSIX ACL to NFSv4 entries.
  ///
  /// @param list a complete POSIX ACL; its mask is applied to the resulting entries
  /// @param inherited whether it is the default ACL of a directory
  static List<java.nio.file.attribute.AclEntry> toNfs(List<AclEntry> list, boolean inherited) {
    Map<Subject, Integer> rights = effective(list);
    List<Subject> users = rights.keySet().stream().filter(one -> one.tag() == Tag.USER).toList();
    List<Subject> groups = rights.keySet().stream().filter(Subject::group).toList();
    int others = right(rights, EVERYONE);
    int anyGroup = groups.stream().mapToInt(one -> right(rights, one)).reduce(0, (a, b) -> a | b);
    int anyUser = users.stream().mapToInt(one -> right(rights, one)).reduce(0, (a, b) -> a | b);

    // POSIX stops at the first matching class, so deny whatever a later entry would add.
    List<Rule> rules = new ArrayList<>();
    allowThenDeny(rules, rights, List.of(OWNER), anyUser | anyGroup | others);
    users.forEach(user -> allowThenDeny(rules, rights, List.of(user), anyGroup | others));
    allowThenDeny(rules, rights, groups, others);
    rules.add(new Rule(EVERYONE, /* allows= */ true, others));
    return rules.stream().map(rule -> entry(rule, inherited)).toList();
  }

  private static void allowThenDeny(
      List<Rule> rules, Map<Subject, Integer> rights, List<Subject> subjects, int later) {
    subjects.forEach(one -> rules.add(new Rule(one, /* allows= */ true, right(rights, one))));
    for (Subject one : subjects) {
      int taken = later & ~right(rights, one);
      if (taken != 0) {
        rules.add(new Rule(one, /* allows= */ false, taken));
      }
    }
  }

  private static int right(Map<Subject, Integer> rights, Subject subject) {
    return rights.getOrDefault(subject, 0);
  }

  private static Map<Subject, Integer> effective(List<AclEntry> list) {
    int mask =
        list.stream()
            .filter(entry -> entry.tag() == Tag.MASK)
            .mapToInt(AclEntry::rights)
            .findFirst()
            .orElse(7);
    Map<Subject, Integer> rights = new LinkedHashMap<>();
    for (AclEntry entry : list.stream().sorted(ORDER).toList()) {
      boolean masked = entry.tag().named() || entry.tag() == Tag.OWNING_GROUP;
      if (entry.tag() != Tag.MASK) {
        rights.put(new Subject(entry.tag(), entry.name()), entry.rights() & (masked ? mask : 7));
      }
    }
    return rights;
  }

  private static java.nio.file.attribute.AclEntry entry(Rule rule, boolean inherited) {
    boolean owner = rule.subject().equals(OWNER);
    return java.nio.file.attribute.AclEntry.newBuilder()
        .setType(rule.allows() ? AclEntryType.ALLOW : AclEntryType.DENY)
        .setPrincipal(rule.subject().principal())
        .setPermissions(
            rule.allows()
                ? AclPermissions.allowed(rule.rights(), owner)
                : AclPermissions.denied(rule.rights()))
        .setFlags(inherited ? INHERITED_ONLY : Set.of())
        .build();
  }

  /// Converts NFSv4 entries to a POSIX ACL.
  ///
  /// @param inherited whether to extract the default ACL, which is empty if no entry is inheritable
  /// @throws UnmappableAclException if there is no equivalent POSIX ACL
  static List<AclEntry> toPosix(List<java.nio.file.attribute.AclEntry> list, boolean inherited)
      throws Inexpressible {
    List<Rule> rules = new ArrayList<>();
    for (java.nio.file.attribute.AclEntry entry : list) {
      if (counts(entry.flags(), inherited)) {
        rules.add(rule(entry));
      }
    }
    if (inherited && rules.isEmpty()) {
      return List.of();
    }
    Map<Subject, Integer> rights = new LinkedHashMap<>();
    List.of(OWNER, OWNING_GROUP, EVERYONE).forEach(one -> rights.put(one, 0));
    rules.forEach(rule -> rights.put(rule.subject(), 0));
    rights.replaceAll((subject, none) -> alone(rules, subject));
    for (Subject subject : rights.keySet()) {
      for (Subject other : rights.keySet()) {
        requireSame(rules, rights, subject, other);
      }
    }
    return entries(rights);
  }

  private static boolean counts(Set<AclEntryFlag> flags, boolean inherited) throws Inexpressible {
    if (!flags.isEmpty() && !flags.equals(INHERITED) && !flags.equals(INHERITED_ONLY)) {
      throw new Inexpressible(
          "an entry must be inherited by files and directories at every depth or not at all, but has flags "
              + flags);
    }
    return inherited ? !flags.isEmpty() : !flags.equals(INHERITED_ONLY);
  }

  private static Rule rule(java.nio.file.attribute.AclEntry entry) throws Inexpressible {
    if (entry.type() != AclEntryType.ALLOW && entry.type() != AclEntryType.DENY) {
      throw new Inexpressible("unsupported entry type " + entry.type());
    }
    boolean allows = entry.type() == AclEntryType.ALLOW;
    Subject subject = Subject.of(entry.principal());
    return new Rule(
        subject, allows, AclPermissions.rights(entry.permissions(), allows, subject.equals(OWNER)));
  }

  /// Returns the permissions of a caller that matches only `subject` and `EVERYONE@`. The first
  /// rule that mentions a permission decides it.
  private static int alone(List<Rule> rules, Subject subject) {
    int decided = 0;
    int granted = 0;
    for (Rule rule : rules) {
      if (rule.subject().equals(subject) || rule.subject().equals(EVERYONE)) {
        granted |= rule.allows() ? rule.rights() & ~decided : 0;
        decided |= rule.rights();
      }
    }
    return granted;
  }

  /// Checks that NFSv4 first-match evaluation agrees with POSIX for a caller that matches both
  /// subjects. POSIX gives the owner or a named user only that entry's permissions, and a group
  /// member the union over all matching groups. Checking pairs suffices because a single entry
  /// decides each permission.
  private static void requireSame(
      List<Rule> rules, Map<Subject, Integer> rights, Subject subject, Subject other)
      throws Inexpressible {
    boolean groups = subject.group() && other.group();
    boolean first =
        (subject.equals(OWNER) && !other.equals(EVERYONE))
            || (subject.tag() == Tag.USER && other.group());
    if (subject.equals(other) || (!groups && !first)) {
      return;
    }
    int wanted = right(rights, subject) | (groups ? right(rights, other) : 0);
    int decided = 0;
    int granted = 0;
    for (Rule rule : rules) {
      if (List.of(subject, other, EVERYONE).contains(rule.subject())) {
        granted |= rule.allows() ? rule.rights() & ~decided : 0;
        decided |= rule.rights();
      }
    }
    if (granted != wanted) {
      throw new Inexpressible(
          "the permissions of "
              + subject.principal().getName()
              + " would depend on whether it also matches "
              + other.principal().getName()
              + "; allow or deny "
              + AclPermissions.denied(granted ^ wanted)
              + " explicitly in an earlier entry");
    }
  }

  private static List<AclEntry> entries(Map<Subject, Integer> rights) {
    List<AclEntry> list = new ArrayList<>();
    int mask = 0;
    boolean named = false;
    for (Map.Entry<Subject, Integer> one : rights.entrySet()) {
      Tag tag = one.getKey().tag();
      list.add(new AclEntry(tag, one.getKey().name(), one.getValue()));
      named |= tag.named();
      mask |= tag.named() || tag == Tag.OWNING_GROUP ? one.getValue() : 0;
    }
    if (named) {
      list.add(new AclEntry(Tag.MASK, "", mask));
    }
    list.sort(ORDER);
    return list;
  }
}
