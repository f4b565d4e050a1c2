package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.permission.AccessProbe;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the smallest ACL with which the shares above an entry give every user the permissions that
/// the user has now. Each candidate is checked against the rules that requests use.
final class AccessPlanner {
  private final Inode converted;
  private final EntryAccess present;
  private final ShareEntries entries;
  private final List<AccessProbe> probes;

  /// The present result of each probe.
  private final List<Integer> expected;

  /// @param converted `inode` with the grants that it gets
  /// @param probes see [Accounts#representatives]
  AccessPlanner(
      Inode inode,
      Inode converted,
      EntryAccess present,
      ShareEntries entries,
      List<AccessProbe> probes) {
    this.converted = converted;
    this.present = present;
    this.entries = entries;
    this.probes = probes;
    this.expected = probes.stream().map(it -> it.requests(inode, present.control(inode))).toList();
  }

  /// @param inner whether a directory above the entry has a share of format level 1
  /// @param named the users who have a probe of their own
  EntryAccess plan(boolean inner, Set<Share.Grantee> named) {
    boolean shared = !converted.sharing().grants().isEmpty();
    EntryAccess start =
        inner && present.offer() == Sharing.Offer.INHERITED
            ? present.withOffer(Sharing.Offer.BY_OWNER)
            : present;
    // The default origin would open a namespace's root to every writer.
    boolean open =
        entries.areIn(present.acl())
            && ShareEntries.mask(present.acl()) != 0
            && !converted.id().equals(InodeId.ROOT);
    if (open && isOwnerOnly(present)) {
      start = start.withOrigin(ModeOrigin.DEFAULT);
    }
    EntryAccess limited = limited(start, named);
    EntryAccess withheld = start.withOffer(inner ? Sharing.Offer.WITHHELD : start.offer());
    // The owner of an entry that has none of the shares' ACL entries never agreed to them.
    boolean agreed =
        shared
            || present.offer() != Sharing.Offer.INHERITED
            || entries.areIn(present.acl())
            || entries.areIn(present.defaults());
    EntryAccess result =
        stripped(
            (agreed ? Stream.of(limited, withheld) : Stream.of(withheld, limited))
                .filter(this::isEquivalent)
                .findFirst()
                .orElse(limited));
    return result.offer() == Sharing.Offer.WITHHELD && !shared
        ? result
        : result.withDefaults(
            entries.convertedDefaults(
                present.defaults(), result.acl(), probes.stream().map(AccessProbe::user).toList()));
  }

  static boolean isOwnerOnly(EntryAccess access) {
    return Privacy.isOwnerOnly(
        AclRules.mode(access.acl(), 0), AclRules.storedEntries(access.acl()));
  }

  /// Adds entries for those who would gain: members without one, and the owners of directories.
  private EntryAccess limited(EntryAccess start, Set<Share.Grantee> named) {
    EntryAccess result = start;
    List<Share.Grantee> groups =
        entries.members().keySet().stream().filter(it -> it.tag() == Acl.Tag.GROUP).toList();
    List<Share.Grantee> users = named.stream().filter(it -> it.tag() == Acl.Tag.USER).toList();
    for (Share.Grantee subject : Stream.concat(groups.stream(), users.stream()).toList()) {
      boolean differs = false;
      int bits = Permissions.ALL;
      for (int i = 0; i < probes.size(); i++) {
        Caller user = probes.get(i).user();
        // Named users get their own entries afterwards.
        if (user.is(subject)
            && (subject.tag() == Acl.Tag.USER || !named.contains(Share.Grantee.user(user.uid())))) {
          differs |= requests(i, result) != expected.get(i);
          bits &= permissions(expected.get(i));
        }
      }
      if (differs
          && result.acl().stream().noneMatch(subject::isNamedBy)
          && result.acl().size() + 2 <= AclRules.MAX_ENTRIES) {
        result = result.withAcl(ShareEntries.with(result.acl(), subject, bits));
      }
    }
    return result;
  }

  /// On a file, execution goes with reading, as far as the mask allows it.
  private int permissions(int requests) {
    int bits = 0;
    for (int bit : List.of(Permissions.READ, Permissions.WRITE, Permissions.EXECUTE)) {
      bits |= (requests & 1 << bit) == 0 ? 0 : bit;
    }
    return converted.isDirectory() || (bits & Permissions.READ) == 0
        ? bits
        : bits | (ShareEntries.mask(present.acl()) & Permissions.EXECUTE);
  }

  /// Drops the entries of shares, except for those that make a difference.
  private EntryAccess stripped(EntryAccess start) {
    List<Acl.Entry> own =
        start.acl().stream()
            .filter(it -> entries.isUnchanged(it, converted.isDirectory()))
            .toList();
    EntryAccess all = start.withAcl(ShareEntries.without(start.acl(), own::contains));
    if (isEquivalent(all)) {
      return all;
    }
    EntryAccess result = start;
    for (Acl.Entry entry : own) {
      EntryAccess candidate = result.withAcl(ShareEntries.without(result.acl(), entry::equals));
      result = isEquivalent(candidate) ? candidate : result;
    }
    return result;
  }

  private boolean isEquivalent(EntryAccess candidate) {
    return IntStream.range(0, probes.size())
        .allMatch(i -> requests(i, candidate) == expected.get(i));
  }

  private int requests(int probe, EntryAccess candidate) {
    return probes
        .get(probe)
        .requests(
            converted.withSharing(converted.sharing().withOffer(candidate.offer())),
            candidate.control(converted));
  }
}
