package io.skerry.metadata.command.access;

import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.AccountKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds or creates the local counterparts of a partner's accounts. [AccountUpdate] then applies
/// their changes.
final class AccountImporter {
  private static final int MAX_NAME_LENGTH = 32;

  private final Overlay state;
  private final ImportAccounts command;
  private final ImportAccounts.Partner partner;
  private final AccountIndex index;
  private final List<String> notices = new ArrayList<>();

  AccountImporter(Overlay state, ImportAccounts command) {
    this.state = state;
    this.command = command;
    this.partner = command.partner();
    this.index = new AccountIndex(state);
  }

  List<String> notices() {
    return notices;
  }

  void apply(CarriedAccount sent) throws RejectedException {
    Optional<LinkedAccount> known = index.find(sent.keys());
    if (sent.history().life() == 0) {
      if (known.isEmpty()) {
        store(reserve(sent));
      }
      return;
    }
    LinkedAccount account = merge(sent, known).or(() -> known).orElseGet(() -> reserve(sent));
    if (isReassigned(sent, account)) {
      notice(
          sent,
          "is not imported: a restore gave its ID, and so its files, to %s; delete that account"
              .formatted(index.name(account.isGroup(), account.id())));
      return;
    }
    if (!mayChange(account)) {
      if (sent.isDeleted() != index.name(account.isGroup(), account.id()).isEmpty()) {
        notice(sent, "exists at only one site, and this link may not change it here");
      }
      return;
    }
    List<AccountKey> keys = new ArrayList<>(account.keys());
    sent.keys().stream()
        .filter(it -> index.find(List.of(it)).isEmpty() && !keys.contains(it))
        .filter(it -> !it.home().equals(index.cluster()))
        .forEach(keys::add);
    account = index.current(account).withKeys(keys).withPartner(partner.cluster());
    store(update(sent, account));
    if (!account.hasHome(index.cluster())) {
      ChosenIds.set(state, account.isGroup(), account.id(), sent.chosenId());
    }
  }

  private void store(LinkedAccount account) {
    index.put(account);
    if (!state.get(account.key()).equals(Optional.of(account))) {
      state.put(account);
    }
  }

  /// A key of this cluster that it does not know was issued before a restore from a backup.
  private LinkedAccount reserve(CarriedAccount sent) {
    AccountKey key = sent.keys().getFirst();
    int id =
        key.home().equals(index.cluster())
            ? AccountIdMap.place(key.id(), it -> index.isTaken(key.isGroup(), it))
            : place(key.isGroup(), key.id());
    return LinkedAccount.reserved(id, sent.keys());
  }

  private int place(boolean isGroup, int id) {
    return AccountIdMap.place(
        id, it -> index.isTaken(isGroup, it) || command.mentioned().contains(isGroup, it));
  }

  /// Returns whether this cluster gave the account's ID to another after it was restored from an
  /// older backup.
  private boolean isReassigned(CarriedAccount sent, LinkedAccount account) {
    LinkedAccount current = index.current(account);
    return sent.keys().getFirst().home().equals(index.cluster())
        && sent.history().exists()
        && sent.history().life() == current.history().life()
        && !sent.origin().name().equals(current.origin().name());
  }

  /// A partner may change its own accounts, those that it has exchanged with this cluster, and
  /// those that this cluster knows nothing about.
  private boolean mayChange(LinkedAccount account) {
    return account.partners().contains(partner.cluster())
        || account.hasHome(partner.cluster())
        || (account.partners().isEmpty()
            && !(account.hasHome(index.cluster())
                && index.isTaken(account.isGroup(), account.id())));
  }

  /// Returns the local account of the same name, if an administrator has declared it the same.
  private Optional<LinkedAccount> merge(CarriedAccount sent, Optional<LinkedAccount> known)
      throws RejectedException {
    String name = sent.origin().name();
    Optional<LinkedAccount> local =
        (sent.isGroup()
                ? state.get(UserGroup.key(name)).map(UserGroup::gid)
                : state.get(User.key(name)).map(User::uid))
            .flatMap(id -> index.get(sent.isGroup(), id))
            .filter(it -> known.filter(other -> other.id() == it.id()).isEmpty());
    if (local.isEmpty() || sent.isDeleted() || !partner.merged().test(name)) {
      return Optional.empty();
    }
    if (!local.get().hasHome(index.cluster())
        || local.get().hasHome(partner.cluster())
        || (known.isPresent() && !release(known.get()))) {
      notice(sent, "cannot be merged, because a link already uses it as a separate account");
      return Optional.empty();
    }
    LinkedAccount account = index.current(local.get());
    // Revocations and deletions from before the merge concerned only one of the two accounts.
    AccountHistory history =
        account.history().withLife(Math.max(account.history().life(), sent.history().life()));
    long earlier = account.partners().isEmpty() ? 0 : history.revokedAtMillis();
    history = history.withRevokedAt(Math.max(earlier, sent.history().revokedAtMillis()));
    notice(sent, "is merged with the local " + noun(sent) + " of that name");
    return Optional.of(
        account
            .withKeys(Stream.concat(account.keys().stream(), sent.keys().stream()).toList())
            .withPartner(partner.cluster())
            .withHistory(history));
  }

  /// Deletes the separate account that an earlier import created, unless other links depend on it.
  private boolean release(LinkedAccount separate) throws RejectedException {
    if (!partner.oneWay()
        || separate.hasHome(index.cluster())
        || !List.of(partner.cluster()).containsAll(separate.partners())) {
      return false;
    }
    if (!separate.isGroup()
        && index
            .user(separate.id())
            .filter(it -> AccountUpdate.isAdministrator(state, it))
            .isPresent()) {
      return false;
    }
    new AccountUpdate(state, index, command, separate).remove();
    state.delete(separate.key());
    return true;
  }

  private LinkedAccount update(CarriedAccount sent, LinkedAccount account)
      throws RejectedException {
    AccountUpdate update = new AccountUpdate(state, index, command, account);
    int own = account.history().life();
    int other = sent.history().life();
    boolean home = account.hasHome(index.cluster());
    boolean replaced =
        !home
            && !account.origin().name().equals(sent.origin().name())
            && account.keys().getFirst().equals(sent.keys().getFirst());
    if (account.history().exists() && (replaced ? other >= own : other > own && sent.isDeleted())) {
      update.delete();
    }
    if (!update.exists() && sent.history().exists()) {
      if (own == 0 || (!home && other > own)) {
        create(sent, account.id());
        update.created(origin(sent));
      } else if (replaced) {
        // A deliberate reuse of an ID would have advanced its life.
        notice(
            sent,
            ("is not imported: a restore gave it the ID, and so the files, of %s; delete it and"
                    + " create it again")
                .formatted(account.origin().name()));
      } else {
        notice(sent, "stays deleted here");
      }
    }
    if (!sent.isGroup() && sent.history().exists()) {
      update.setPrimaryGroup(primaryGid(sent));
    }
    update.merge(sent);
    update.notices().forEach(it -> notice(sent, it));
    return update.result();
  }

  private LinkedAccount.Origin origin(CarriedAccount sent) {
    String site = sent.origin().site();
    return new LinkedAccount.Origin(sent.origin().name(), site.isEmpty() ? partner.site() : site);
  }

  private void create(CarriedAccount sent, int id) throws RejectedException {
    AccountName.requireAccount(sent.origin().name());
    int gid = sent.isGroup() ? id : primaryGid(sent);
    String name = freeName(sent, gid);
    if (sent.isGroup()) {
      state.put(new UserGroup(name, id));
      index.reloadGroup(state, id, name);
    } else {
      state.put(new User(name, id, gid, List.of()).revokedAt(index.deletedAtMillis(name)));
      index.reload(state, id, name);
    }
    String number = (sent.isGroup() ? "gid " : "uid ") + Integer.toUnsignedString(id);
    if (!name.equals(sent.origin().name())) {
      String advice =
          "; if both are the same, repeat mirror token and create with --merge "
              + sent.origin().name();
      boolean mergeable = state.get(User.key(sent.origin().name())).isPresent() != sent.isGroup();
      notice(
          sent,
          "is %s (%s) here, because its name is taken%s"
              .formatted(name, number, mergeable ? advice : ""));
    } else if (id != sent.id()) {
      notice(
          sent, "has %s here instead of %s".formatted(number, Integer.toUnsignedString(sent.id())));
    }
  }

  private int primaryGid(CarriedAccount user) {
    return user.gid() == 0
        ? 0
        : index
            .find(command.groups().getOrDefault(user.gid(), List.of()))
            .map(LinkedAccount::id)
            .orElseGet(() -> place(true, user.gid()));
  }

  /// A user and a group have the same name only if that is the user's primary group.
  private String freeName(CarriedAccount sent, int gid) {
    String own = sent.origin().name();
    String site = origin(sent).site().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_.-]", "-");
    String name = own;
    for (int attempt = 1; !isFree(name, sent.isGroup(), gid); attempt++) {
      String suffix = "." + prefix(site, MAX_NAME_LENGTH / 2) + (attempt == 1 ? "" : "-" + attempt);
      name = prefix(own, MAX_NAME_LENGTH - suffix.length()) + suffix;
    }
    return name;
  }

  private static String prefix(String text, int length) {
    return text.substring(0, Math.min(text.length(), length));
  }

  private boolean isFree(String name, boolean isGroup, int gid) {
    return state.get(UserGroup.key(name)).filter(it -> it.gid() != gid).isEmpty()
        && state
            .get(User.key(name))
            .filter(it -> !isGroup || index.group(it.gid()).isPresent())
            .isEmpty();
  }

  private static String noun(CarriedAccount sent) {
    return sent.isGroup() ? "group" : "user";
  }

  private void notice(CarriedAccount sent, String text) {
    notices.add("%s %s of %s %s".formatted(noun(sent), sent.origin().name(), partner.site(), text));
  }
}
