package io.skerry.metadata.rules.account;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Replaces one uid with another in owners, ACLs and roles. It either renumbers a user, which
/// changes nobody's access, or hands a person's files to another user.
///
/// @param fromGid the person's own group; [PosixId#INVALID] if no group changes
/// @param heirGroups the gids of the user who receives another person's files; empty when a user is
///   renumbered
public record IdChange(int fromUid, int toUid, int fromGid, int toGid, List<Integer> heirGroups) {
  private static final int SET_ID_BITS = 06000;

  /// Returns the change for two uids, of which the second must be a user's.
  public static IdChange of(StateReader root, int fromUid, int toUid) throws RejectedException {
    if (!root.hasFormat(FormatLevel.RELEASE_0_2)) {
      throw notPermitted(FormatLevel.notFinalized("Transferring files"));
    }
    if (fromUid == 0) {
      throw notPermitted("The files of the first administrator (uid 0) cannot be transferred");
    }
    if (fromUid == toUid) {
      throw invalid("The files already belong to that user");
    }
    List<User> users = root.scanAll(User.all()).stream().filter(it -> !it.isMirror()).toList();
    User heir =
        users.stream()
            .filter(it -> it.uid() == toUid)
            .findFirst()
            .orElseThrow(() -> notFound("No user has uid " + Integer.toUnsignedString(toUid)));
    if (root.counter(Counter.Kind.FORMER_UID, toUid) == fromUid) {
      return renumbering(fromUid, toUid);
    }
    List<Integer> groups = Stream.concat(Stream.of(heir.gid()), heir.groups().stream()).toList();
    return new IdChange(fromUid, toUid, ownGroup(root, users, fromUid), heir.gid(), groups);
  }

  public static IdChange renumbering(int fromUid, int toUid) {
    return new IdChange(fromUid, toUid, PosixId.INVALID, PosixId.INVALID, List.of());
  }

  /// Returns the primary group of a present or deleted user, unless it has other members.
  private static int ownGroup(StateReader root, List<User> users, int uid) {
    Stream<Integer> former =
        root.scanAll(DeletedAccount.users()).stream()
            .filter(it -> it.id() == uid)
            .flatMap(user ->
                root.scanAll(DeletedAccount.groups()).stream()
                    .filter(it -> it.name().equals(user.name()))
                    .map(DeletedAccount::id)
                    .sorted(Comparator.comparing(gid -> gid != uid)));
    return Stream.concat(users.stream().filter(it -> it.uid() == uid).map(User::gid), former)
        .findFirst()
        .filter(gid ->
            users.stream()
                .noneMatch(it -> it.uid() != uid && (it.gid() == gid || it.groups().contains(gid))))
        .orElse(PosixId.INVALID);
  }

  public boolean isRenumbering() {
    return heirGroups.isEmpty();
  }

  public int uid(int uid) {
    return uid == fromUid ? toUid : uid;
  }

  public int gid(int gid) {
    return gid == fromGid ? toGid : gid;
  }

  public Share.Grantee apply(Share.Grantee it) {
    return new Share.Grantee(it.tag(), it.tag() == Acl.Tag.USER ? uid(it.id()) : gid(it.id()));
  }

  /// As in `chown`, a program does not come to run as another person.
  Inode.Ownership apply(Inode.Ownership old, boolean isRegular) {
    var changed = old.withOwner(uid(old.uid()), gid(old.gid()));
    return isRegular && !isRenumbering() && !changed.equals(old)
        ? changed.withMode(old.mode() & ~SET_ID_BITS)
        : changed;
  }

  /// Of two shares for one grantee, the higher stays.
  Sharing apply(Sharing old) {
    Map<Share.Grantee, Grant> grants = new LinkedHashMap<>();
    for (Grant it : old.grants()) {
      Share.Grantee grantee = apply(it.grantee());
      grants.merge(
          grantee,
          new Grant(
              it.id(),
              it.writeId(),
              grantee,
              uid(it.grantor()),
              it.authority(),
              it.sinceNanos(),
              it.opensPrivate()),
          (first, second) -> first.role().includes(second.role()) ? first : second);
    }
    return old.withGrants(List.copyOf(grants.values()));
  }

  AccessControl apply(AccessControl old) {
    Inode.Ownership ownership = apply(old.ownership(), false);
    return new AccessControl(ownership, apply(old.acl(), ownership));
  }

  /// Returns the changed entries of an access or default ACL.
  ///
  /// @param file the changed ownership of the file
  List<Acl.Entry> apply(List<Acl.Entry> acl, Inode.Ownership file) {
    List<Acl.Entry> changed = new ArrayList<>(acl);
    move(changed, Acl.Tag.USER, fromUid, toUid, file);
    move(changed, Acl.Tag.GROUP, fromGid, toGid, file);
    return changed;
  }

  /// An entry can grant or exclude. Only its grants pass to an heir, who loses nothing and stays
  /// excluded. If it withholds what a group or everybody has, it also remains as it is.
  private void move(List<Acl.Entry> acl, Acl.Tag tag, int from, int to, Inode.Ownership file) {
    Acl.Entry old = find(acl, tag, from).orElse(null);
    if (old == null) {
      return;
    }
    Optional<Acl.Entry> own = find(acl, tag, to);
    int others = find(acl, Acl.Tag.OTHER, 0).map(Acl.Entry::permissions).orElse(file.mode() & 7);
    int granted = old.permissions();
    if (isRenumbering() || ((others | ofGroups(acl, file, _ -> true).orElse(0)) & ~granted) == 0) {
      acl.remove(old);
    }
    if (!isRenumbering()) {
      int had =
          own.map(Acl.Entry::permissions)
              .orElse(ofGroups(acl, file, heirGroups::contains).orElse(others));
      if (granted == 0 || (own.isPresent() && had == 0)) {
        return;
      }
      granted |= had;
    }
    own.ifPresent(acl::remove);
    acl.add(new Acl.Entry(tag, to, granted));
    acl.sort(
        Comparator.comparing(Acl.Entry::tag)
            .thenComparing(Acl.Entry::id, Integer::compareUnsigned));
  }

  private static Optional<Acl.Entry> find(List<Acl.Entry> acl, Acl.Tag tag, int id) {
    return acl.stream().filter(it -> it.tag() == tag && it.id() == id).findFirst();
  }

  /// Returns the permissions of some groups together, or empty if the ACL has none of them.
  private static OptionalInt ofGroups(
      List<Acl.Entry> acl, Inode.Ownership file, IntPredicate gids) {
    return acl.stream()
        .filter(it ->
            it.tag() == Acl.Tag.GROUP
                ? gids.test(it.id())
                : it.tag() == Acl.Tag.OWNING_GROUP && gids.test(file.gid()))
        .mapToInt(Acl.Entry::permissions)
        .reduce((a, b) -> a | b);
  }

  /// Returns a namespace with the changed owner, roles and shares. Of two grants, the higher stays.
  public Namespace apply(Namespace namespace) {
    Roles old = namespace.roles();
    Roles roles = old.withUser(fromUid, NamespaceRole.NONE).withGroup(fromGid, NamespaceRole.NONE);
    roles = roles.withUser(toUid, higher(old.users(), fromUid, toUid));
    roles = roles.withGroup(toGid, higher(old.groups(), fromGid, toGid));
    Map<List<Object>, Share> shares = new LinkedHashMap<>();
    for (Share it : old.shares()) {
      Share.Grantee grantee = apply(it.grantee());
      shares.merge(
          List.of(it.directory(), grantee),
          new Share(
              it.directory(),
              grantee,
              it.role(),
              uid(it.grantor()),
              it.authority(),
              it.endedMillis()),
          (first, second) -> first.role().includes(second.role()) ? first : second);
    }
    return namespace
        .withOwner(uid(namespace.uid()), gid(namespace.gid()))
        .withRoles(roles.withShares(List.copyOf(shares.values())));
  }

  private static NamespaceRole higher(Map<Integer, NamespaceRole> roles, int first, int second) {
    return roles
        .getOrDefault(first, NamespaceRole.NONE)
        .max(roles.getOrDefault(second, NamespaceRole.NONE));
  }
}
