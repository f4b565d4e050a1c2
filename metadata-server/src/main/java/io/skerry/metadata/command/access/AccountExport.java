package io.skerry.metadata.command.access;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The accounts that a link carries from this cluster to its partner: the users with a role or a
/// share in the namespace, their groups, the groups with a role or share, and everything that was
/// exchanged with that partner before. Of the others, only the IDs are sent.
///
/// @param users the existing users among the carried accounts
/// @param unrecorded the accounts that need [RecordExport] before the partner may see the export
public record AccountExport(
    List<CarriedAccount> accounts, List<User> users, List<AccountKey> unrecorded) {
  /// Computes the export from the root group.
  ///
  /// @param grantees see [#grantees]
  public static AccountExport of(
      StateReader state, Namespace namespace, Set<Share.Grantee> grantees, String partner) {
    AccountIndex index = new AccountIndex(state);
    Set<Integer> uids = new TreeSet<>();
    Set<Integer> gids = new TreeSet<>(namespace.roles().groups().keySet());
    gids.add(namespace.gid());
    grantees.stream().filter(it -> it.tag() == Acl.Tag.GROUP).forEach(it -> gids.add(it.id()));
    Set<Integer> populated = new TreeSet<>();
    for (User user : index.users()) {
      List<Integer> own = Stream.concat(Stream.of(user.gid()), user.groups().stream()).toList();
      populated.addAll(own);
      if (hasAccess(Caller.of(state, user), namespace, grantees)
          || index
              .get(false, user.uid())
              .filter(it -> it.partners().contains(partner))
              .isPresent()) {
        uids.add(user.uid());
        gids.addAll(own);
      }
    }
    // A group without members can own files, and is a secret only if the namespace is restricted.
    boolean open = namespace.roles().defaultRole() != NamespaceRole.NONE;
    return collect(
        state,
        index,
        partner,
        it ->
            it.isGroup()
                ? gids.contains(it.id()) || (open && !populated.contains(it.id()))
                : uids.contains(it.id()));
  }

  /// Returns the users and groups that have a share in a namespace. Reads one row for each.
  ///
  /// @param data the namespace's metadata group
  public static Set<Share.Grantee> grantees(StateReader data, Namespace namespace) {
    Set<Share.Grantee> grantees = new LinkedHashSet<>();
    namespace.roles().shares().forEach(it -> grantees.add(it.grantee()));
    RowRange<ShareIndex> all = ShareIndex.ofGrantees(namespace.id());
    List<ShareIndex> next = data.scan(all, 1);
    while (!next.isEmpty() && next.getFirst().kind() != ShareIndex.Kind.LINK) {
      ShareIndex row = next.getFirst();
      grantees.add(row.grantee());
      var last = ShareIndex.key(namespace.id(), row.kind(), row.subject(), InodeId.MAX_NUMBER);
      next = data.scan(all.after(last), 1);
    }
    return grantees;
  }

  /// Returns whether a user has a role or a share in the namespace.
  public static boolean hasAccess(Caller caller, Namespace namespace, Set<Share.Grantee> grantees) {
    return Permissions.hasRole(caller, namespace, NamespaceRole.READER)
        || caller.grantees().stream().anyMatch(grantees::contains);
  }

  private static AccountExport collect(
      StateReader state, AccountIndex index, String partner, Predicate<LinkedAccount> needed) {
    List<CarriedAccount> accounts = new ArrayList<>();
    List<User> users = new ArrayList<>();
    List<AccountKey> unrecorded = new ArrayList<>();
    for (LinkedAccount stored : index.all()) {
      boolean exists = !index.name(stored.isGroup(), stored.id()).isEmpty();
      if (!stored.partners().contains(partner) && !(exists && needed.test(stored))) {
        accounts.add(
            new CarriedAccount(
                stored.id(),
                stored.keys(),
                LinkedAccount.Origin.UNKNOWN,
                0,
                AccountHistory.RESERVED));
        continue;
      }
      LinkedAccount account = index.current(stored).withPartner(partner);
      if (!account.equals(stored)) {
        unrecorded.add(account.keys().getFirst());
      }
      Optional<User> user = account.isGroup() ? Optional.empty() : index.user(account.id());
      user.ifPresent(users::add);
      int gid = user.map(User::gid).orElse(0);
      accounts.add(
          new CarriedAccount(
              account.id(),
              account.keys(),
              account.origin(),
              gid,
              account.history(),
              ChosenIds.of(state, account.isGroup(), account.id())));
    }
    return new AccountExport(accounts, users, unrecorded);
  }
}
