package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.access.AccountExport;
import io.skerry.metadata.command.access.AccountUpdate;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.CheckAccountChangeRequest;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Peer;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the sites at which a change to an account does not take effect, or does not last (ADR
/// 0053). Accounts and credentials flow only with the data, so only a withdrawal at a replica
/// reaches the primary, and an account's home undoes what widens it elsewhere ([AccountUpdate]).
final class MirrorWarnings {
  /// This cluster's side of a link to another cluster.
  ///
  /// @param grantees the users and groups that have a share in the namespace
  record Link(Namespace namespace, MirrorConfig config, Set<Share.Grantee> grantees) {
    static List<Link> of(StateReader data, Namespace namespace) {
      return data.mirrors(namespace.id()).stream()
          .map(it -> new Link(namespace, it.config(), AccountExport.grantees(data, namespace)))
          .toList();
    }
  }

  private static final String ADD_DEVICE = "user invite --add-device";

  private final RootGroupSnapshot rows;
  private final List<Link> links;

  MirrorWarnings(RootGroupSnapshot rows, List<Link> links) {
    this.rows = rows;
    this.links = links;
  }

  /// Returns the warnings for a change that has not been made yet.
  List<String> of(CheckAccountChangeRequest change, String name) {
    return switch (change.getKind()) {
      case CREATE_USER -> creation(change, name, "user create");
      case INVITE_USER ->
          creation(change, name, user(name).isPresent() ? ADD_DEVICE : "user invite");
      case CREATE_TOKEN -> creation(change, name, "token create access");
      case CREATE_S3_KEY -> creation(change, name, "s3 key create");
      case BIND_WORKLOAD -> creation(change, name, "workload bind");
      case SET_GROUPS -> membership(name, change.getGroupsList(), mappedGroups(name));
      case UNLINK_USER -> membership(name, manualGroups(name), List.of());
      case SET_IMPERSONATION ->
          impersonation(name, change.getRangesList().stream().map(RequestMapper::range).toList());
      case REVOKE_USER ->
          carriesWithdrawals()
              ? List.of()
              : removal(user(name), it -> ShellCommand.of("skerry user revoke %s", it));
      case DELETE_USER -> removal(user(name), it -> ShellCommand.of("skerry user delete %s", it));
      case DELETE_GROUP ->
          removal(
              group(name), it -> ShellCommand.of("skerry group delete %s --remove-members", it));
      case KIND_UNSPECIFIED, UNRECOGNIZED -> List.of();
    };
  }

  /// Returns the warnings for revoking a credential.
  List<String> ofRevocation(Credential target) {
    String command =
        switch (target.kind()) {
          case DEVICE, SESSION -> "device";
          case TOKEN -> "token";
          case S3_KEY -> "s3 key";
          case LINK -> "share";
          case WORKLOAD -> "workload";
        };
    return primaries(it ->
            !carriesWithdrawals()
                && target.role().isUser()
                && target.terms().scope().covers(it.namespace().name())
                && target.origin().covers(it.namespace().id()))
        .map(peer ->
            notCarried(peer) + ShellCommand.of("skerry %s revoke %s", words(command), target.id()))
        .toList();
  }

  private List<String> creation(CheckAccountChangeRequest change, String name, String command) {
    List<Integer> gids =
        Stream.concat(groups(name).stream(), change.getGroupsList().stream())
            .flatMap(it -> rows.accounts().userGroup(it).stream())
            .map(UserGroup::gid)
            .toList();
    Optional<User> known = rows.accounts().user(name);
    User user = known.orElseGet(() -> new User(name, PosixId.MAX, PosixId.MAX, gids));
    String namespace = change.getNamespace();
    return primaries(it ->
            (namespace.isEmpty() || namespace.equals(it.namespace().name()))
                && (AccountExport.hasAccess(
                        rows.caller(user.withGroups(gids)), it.namespace(), it.grantees())
                    || (known.isEmpty() && isFormerPrimary(it.config()))))
        .map(peer ->
            ("this cluster is a replica of site %s, which does not learn of new users and"
                    + " credentials; for access there, run at %s instead, with the same"
                    + " options: %s%s")
                .formatted(
                    peer.siteName(),
                    peer.siteName(),
                    advice(command, user(name).map(it -> it.origin().name()).orElse(name)),
                    user(name).map(it -> ambiguity(peer, it)).orElse("")))
        .toList();
  }

  /// Only a primary sends its own users to the partner.
  private boolean isFormerPrimary(MirrorConfig link) {
    return rows.accounts().users().stream()
        .flatMap(it -> rows.accounts().linkedAccount(false, it.uid()).stream())
        .anyMatch(it ->
            !it.hasHome(link.peer().clusterId())
                && it.hasHome(rows.clusterId())
                && isShared(it, link.peer()));
  }

  /// @param kept the groups that the user remains in, besides the requested ones
  private List<String> membership(String name, List<String> requested, List<String> kept) {
    Set<String> before = new TreeSet<>(groups(name));
    Set<String> after = new TreeSet<>(requested);
    after.addAll(kept);
    List<String> added = after.stream().filter(it -> !before.contains(it)).toList();
    return repetition(
        user(name),
        peer ->
            carriesWithdrawals()
                ? !namesAt(peer, added).isEmpty()
                : !namesAt(peer, before).equals(namesAt(peer, after)),
        peer ->
            added.stream()
                .flatMap(it -> group(it).stream())
                .anyMatch(it -> it.hasHome(peer.clusterId())),
        (peer, user) ->
            ShellCommand.of("skerry user groups %s %s", user, list(namesAt(peer, after)))
                + (rows.accounts().importedProviderAccount(name).isPresent()
                        && user(name).filter(it -> it.hasHome(peer.clusterId())).isPresent()
                    ? " (omit the groups that the identity provider grants)"
                    : ""));
  }

  /// Links do not carry the ranges of merged accounts.
  private List<String> impersonation(String name, List<IdRange> after) {
    List<IdRange> before = rows.accounts().user(name).map(User::impersonatedUids).orElse(List.of());
    return repetition(
        user(name).filter(it -> it.keys().size() == 1),
        _ -> !before.equals(after),
        _ -> !AccountUpdate.covers(before, after),
        (_, user) ->
            ShellCommand.of(
                    "skerry user impersonate %s %s",
                    user, list(after.stream().map(MirrorWarnings::format).toList()))
                .toString());
  }

  private List<String> removal(
      Optional<LinkedAccount> account, Function<String, ShellCommand> command) {
    return repetition(account, _ -> true, _ -> false, (_, name) -> command.apply(name).toString());
  }

  private static ShellCommand advice(String command, String user) {
    return command.equals(ADD_DEVICE)
        ? ShellCommand.of("skerry user invite %s --add-device", user)
        : ShellCommand.of("skerry %s %s", words(command), user);
  }

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }

  /// Names the partners at which a change to an existing account must be repeated.
  ///
  /// @param concerns whether the change makes a difference at a partner
  /// @param widens whether a partner would undo it, if it is the account's home
  /// @param command formats the command for a partner and the account's name there
  private List<String> repetition(
      Optional<LinkedAccount> changed,
      Predicate<Peer> concerns,
      Predicate<Peer> widens,
      BiFunction<Peer, String, String> command) {
    if (changed.isEmpty()) {
      return List.of();
    }
    LinkedAccount account = changed.get();
    List<String> warnings = new ArrayList<>();
    for (Peer peer :
        peers(_ -> true).filter(it -> isShared(account, it)).filter(concerns).toList()) {
      String advice = command.apply(peer, account.origin().name()) + ambiguity(peer, account);
      if (account.hasHome(peer.clusterId()) && widens.test(peer)) {
        warnings.add(
            ("site %s is the account's home, and undoes this change unless it is made there too;"
                    + " run at %s: %s")
                .formatted(peer.siteName(), peer.siteName(), advice));
      } else if (!sendsTo(peer)) {
        warnings.add(notCarried(peer) + advice);
      }
    }
    return warnings;
  }

  private boolean carriesWithdrawals() {
    return rows.formatLevel() >= FormatLevel.RELEASE_0_2;
  }

  private String notCarried(Peer peer) {
    return ("this cluster is a replica of site %s, where the change %s until the roles change;"
            + " run at %s: ")
        .formatted(
            peer.siteName(),
            carriesWithdrawals() ? "only ends credentials and memberships" : "has no effect",
            peer.siteName());
  }

  /// Any link to a partner carries all accounts that were ever exchanged with it.
  private boolean sendsTo(Peer peer) {
    return peers(it -> it.config().role().isWritable())
        .anyMatch(it -> it.clusterId().equals(peer.clusterId()));
  }

  private Stream<Peer> primaries(Predicate<Link> filter) {
    return peers(it -> !it.config().role().isWritable() && filter.test(it));
  }

  /// Returns each partner once, however many namespaces it shares.
  private Stream<Peer> peers(Predicate<Link> filter) {
    return links.stream()
        .filter(filter)
        .map(it -> it.config().peer())
        .map(it -> new Peer(it.clusterId(), "", it.site()))
        .distinct();
  }

  private static boolean isShared(LinkedAccount account, Peer peer) {
    return account.partners().contains(peer.clusterId());
  }

  /// This cluster does not know whether a partner had to rename an account, and the advised command
  /// must not hit another one.
  private static String ambiguity(Peer peer, LinkedAccount account) {
    return account.hasHome(peer.clusterId()) || !isShared(account, peer)
        ? ""
        : " (if %s has its own %s, see the name in: %s)"
            .formatted(
                peer.siteName(),
                account.origin().name(),
                account.isGroup() ? "skerry group list" : "skerry user list");
  }

  /// Returns the names at a partner of those groups that it knows.
  private List<String> namesAt(Peer peer, Collection<String> groups) {
    return groups.stream()
        .flatMap(it -> group(it).stream())
        .filter(it -> isShared(it, peer))
        .map(it -> it.origin().name())
        .toList();
  }

  private static String format(IdRange range) {
    return Integer.toUnsignedString(range.first()) + "-" + Integer.toUnsignedString(range.last());
  }

  private static String list(List<String> items) {
    return items.isEmpty() ? "none" : String.join(",", items);
  }

  private Optional<LinkedAccount> user(String name) {
    return rows.accounts()
        .user(name)
        .flatMap(it -> rows.accounts().linkedAccount(false, it.uid()))
        .filter(it -> !it.partners().isEmpty());
  }

  private Optional<LinkedAccount> group(String name) {
    return rows.accounts()
        .userGroup(name)
        .flatMap(it -> rows.accounts().linkedAccount(true, it.gid()));
  }

  private List<String> groups(String user) {
    return rows.accounts().user(user).stream()
        .flatMap(it -> it.groups().stream())
        .map(rows.accounts()::groupName)
        .toList();
  }

  private List<String> manualGroups(String user) {
    return rows.accounts()
        .providerAccount(user)
        .filter(_ -> rows.accounts().importedProviderAccount(user).isEmpty())
        .map(it -> it.manualGroups().stream().map(rows.accounts()::groupName).toList())
        .orElseGet(() -> groups(user));
  }

  private List<String> mappedGroups(String user) {
    List<String> manual = manualGroups(user);
    return groups(user).stream().filter(it -> !manual.contains(it)).toList();
  }
}
