package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The ACL entries that shares of format level 1 gave the inodes at one place. All ACLs here are
/// complete ones, with entries for the owner and for others.
///
/// @param members the permissions of the grantees and of the owners of the shared directories
/// @param removed the grantees of removed shares whose entries may remain
record ShareEntries(Map<Share.Grantee, Integer> members, List<Share.Grantee> removed) {
  private static final int READ_EXECUTE = Permissions.READ | Permissions.EXECUTE;

  /// @param inodes an inode and its ancestors
  /// @param trashed whether the inode was in the trash, where removing a share changed nothing
  static ShareEntries of(LegacyShares legacy, List<Inode> inodes, boolean trashed) {
    Map<Share.Grantee, Integer> members = new LinkedHashMap<>();
    List<Share.Grantee> removed = new ArrayList<>();
    for (Inode directory : inodes) {
      for (Share stored : legacy.at(directory)) {
        // A mirror partner's conversion stores the grant here, and ends the record.
        Share share =
            directory
                .sharing()
                .grant(stored.grantee())
                .map(it -> it.of(directory.id()))
                .orElse(stored);
        if (share.isActive()) {
          int bits = share.role() == NamespaceRole.READER ? READ_EXECUTE : Permissions.ALL;
          members.merge(share.grantee(), bits, (a, b) -> a | b);
          members.put(Share.Grantee.user(directory.ownership().uid()), Permissions.ALL);
        } else if (trashed || !share.hasEnded()) {
          removed.add(share.grantee());
        }
      }
    }
    removed.removeAll(members.keySet());
    return new ShareEntries(members, removed);
  }

  static Share.Grantee subject(Acl.Entry entry) {
    return new Share.Grantee(entry.tag(), entry.id());
  }

  boolean isEmpty() {
    return members.isEmpty() && removed.isEmpty();
  }

  boolean areIn(List<Acl.Entry> acl) {
    return acl.stream().anyMatch(it -> members.containsKey(subject(it)));
  }

  /// Returns whether an entry is as the share wrote it, and not an exclusion or another choice.
  boolean isUnchanged(Acl.Entry entry, boolean directory) {
    Integer bits = members.get(subject(entry));
    int compared = directory ? Permissions.ALL : Permissions.READ | Permissions.WRITE;
    return bits != null && (entry.permissions() & compared) == (bits & compared);
  }

  /// Returns an ACL without the permissions that have been withdrawn since it was written.
  ///
  /// @param trashed whether the inode has missed changes of roles too
  List<Acl.Entry> withoutWithdrawn(List<Acl.Entry> acl, boolean trashed) {
    List<Acl.Entry> limited =
        acl.stream()
            .map(it -> trashed ? it.limitedTo(members.getOrDefault(subject(it), -1)) : it)
            .toList();
    return without(limited, it -> it.permissions() != 0 && removed.contains(subject(it)));
  }

  /// Returns what remains of a default ACL.
  ///
  /// @param access the directory's access ACL
  /// @param users see [Accounts#representatives]
  List<Acl.Entry> convertedDefaults(
      List<Acl.Entry> defaults, List<Acl.Entry> access, List<Caller> users) {
    if (!areIn(defaults) || mask(defaults) != Permissions.ALL) {
      return defaults;
    }
    List<Acl.Entry> rest =
        without(defaults, it -> isUnchanged(it, true) && !limitsGroupShare(it, users));
    int mode = AclRules.mode(rest, 0);
    int needed = AclRules.mode(without(access, it -> it.tag().isNamed()), 0) & 055;
    if (AclRules.storedEntries(rest).isEmpty()
        && (mode & ~055) == 0700
        && (mode & needed) == needed) {
      return List.of(); // the share added it, and the umask applies again
    }
    // New entries would be private without the members' entries.
    return Privacy.isOwnerOnly(mode, AclRules.storedEntries(rest)) ? defaults : rest;
  }

  /// A user's entry takes precedence over that of a group, whereas shares add up.
  private boolean limitsGroupShare(Acl.Entry entry, List<Caller> users) {
    return entry.tag() == Acl.Tag.USER
        && users.stream()
            .filter(it -> it.uid() == entry.id())
            .flatMap(it -> it.grantees().stream())
            .anyMatch(it -> (members.getOrDefault(it, 0) & ~entry.permissions()) != 0);
  }

  static int mask(List<Acl.Entry> acl) {
    return AclRules.mode(acl, 0) >> 3 & 7;
  }

  static List<Acl.Entry> without(List<Acl.Entry> acl, Predicate<Acl.Entry> dropped) {
    return acl.stream().noneMatch(dropped)
        ? acl
        : AclRules.withMask(
            acl.stream().filter(it -> it.tag() != Acl.Tag.MASK && !dropped.test(it)).toList(),
            mask(acl));
  }

  /// Returns an ACL with a new or changed entry. A mask that it widens opens no other entry.
  static List<Acl.Entry> with(List<Acl.Entry> acl, Share.Grantee subject, int bits) {
    int gained = bits & ~mask(acl);
    List<Acl.Entry> entries = new ArrayList<>();
    for (Acl.Entry entry : acl) {
      if (entry.tag() != Acl.Tag.MASK && !subject.isNamedBy(entry)) {
        boolean masked = entry.tag().isNamed() || entry.tag() == Acl.Tag.OWNING_GROUP;
        entries.add(masked ? entry.limitedTo(~gained) : entry);
      }
    }
    entries.add(new Acl.Entry(subject.tag(), subject.id(), bits));
    return AclRules.withMask(entries, mask(acl) | gained);
  }
}
