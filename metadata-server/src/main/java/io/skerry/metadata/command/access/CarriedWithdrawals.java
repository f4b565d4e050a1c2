package io.skerry.metadata.command.access;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/// Translates entries of the withdrawal log between this cluster's terms and those of a mirror
/// link, in which an account is named by its key and the link's namespace has no name. Leaves out
/// what does not concern the link.
public final class CarriedWithdrawals {
  /// Stands for uid and gid 0, which all clusters share.
  private static final String ZERO = "0";

  private final Namespace namespace;
  private final Map<Name, String> carriedNames = new LinkedHashMap<>();
  private final Map<Name, String> localNames = new LinkedHashMap<>();

  private record Name(boolean isGroup, String text) {}

  CarriedWithdrawals(StateReader state, ImportWithdrawals.Link link) throws RejectedException {
    namespace = state.require(Namespace.key(link.namespace()), ErrorCode.STALE);
    String partner = link.partner().clusterId();
    AccountIndex index = new AccountIndex(state);
    for (boolean isGroup : List.of(false, true)) {
      add(isGroup, index.name(isGroup, 0), List.of(ZERO));
    }
    for (LinkedAccount account : index.all()) {
      share(account, index.name(account.isGroup(), account.id()), partner);
    }
    for (var range : List.of(DeletedAccount.users(), DeletedAccount.groups())) {
      for (DeletedAccount row : state.scanAll(range)) {
        RowKey<?> successor = row.isGroup() ? UserGroup.key(row.name()) : User.key(row.name());
        if (state.get(successor).isEmpty() && index.name(row.isGroup(), row.id()).isEmpty()) {
          index.get(row.isGroup(), row.id()).ifPresent(it -> share(it, row.name(), partner));
        }
      }
    }
  }

  private void share(LinkedAccount account, String name, String partner) {
    if (account.partners().contains(partner)) {
      List<String> keys = account.keys().stream().map(it -> it.home() + '/' + it.id()).toList();
      add(account.isGroup(), name, keys);
    }
  }

  private void add(boolean isGroup, String name, List<String> keys) {
    if (!name.isEmpty()) {
      carriedNames.put(new Name(isGroup, name), keys.getFirst());
      keys.forEach(key -> localNames.put(new Name(isGroup, key), name));
    }
  }

  /// Returns up to `limit` entries for the partner.
  ///
  /// @param received how far the partner has come; counts as the start if a rollback has lost it
  public static WithdrawalSegment export(
      StateReader state, ImportWithdrawals.Link link, WithdrawalPosition received, int limit)
      throws RejectedException {
    WithdrawalPosition from =
        WithdrawalLog.hasPassed(state, received) ? received : WithdrawalPosition.START;
    WithdrawalSegment page = WithdrawalLog.read(state, from, limit);
    if (page.entries().isEmpty()) {
      return page;
    }
    var carried = new CarriedWithdrawals(state, link);
    return new WithdrawalSegment(
        from,
        page.to(),
        page.entries().stream()
            .filter(it -> !it.imported() && concerns(it, link))
            .flatMap(it -> translate(it.fact(), carried.carriedNames, 0, "").map(it::with).stream())
            .toList());
  }

  private static boolean concerns(Withdrawal entry, ImportWithdrawals.Link link) {
    return switch (entry.fact()) {
      case AccessFact.Grant it -> it.namespace() == link.namespace();
      case AccessFact.Links it -> it.namespace() == link.namespace();
      default -> true;
    };
  }

  /// Returns a partner's entry in this cluster's terms.
  Optional<Withdrawal> local(Withdrawal sent) {
    return translate(sent.fact(), localNames, namespace.id(), namespace.name()).map(sent::with);
  }

  private static Optional<AccessFact> translate(
      AccessFact fact, Map<Name, String> names, int id, String namespace) {
    BiFunction<Boolean, String, Optional<String>> account =
        (isGroup, name) -> Optional.ofNullable(names.get(new Name(isGroup, name)));
    return switch (fact) {
      case AccessFact.ShareEnded _ -> Optional.of(fact);
      case AccessFact.CredentialEnded it ->
          account
              .apply(false, it.holder())
              .map(user ->
                  new AccessFact.CredentialEnded(
                      it.id(), user, it.expiresAtMillis(), it.withDependents(), it.spared()));
      case AccessFact.UserRevoked it ->
          account
              .apply(false, it.user())
              .map(user -> new AccessFact.UserRevoked(user, it.atMillis()));
      case AccessFact.Membership it ->
          account
              .apply(false, it.user())
              .flatMap(user ->
                  account
                      .apply(true, it.group())
                      .map(group -> new AccessFact.Membership(user, group, it.member())));
      case AccessFact.Grant it ->
          (it.account().isEmpty() ? Optional.of("") : account.apply(it.isGroup(), it.account()))
              .map(name -> new AccessFact.Grant(id, namespace, it.isGroup(), name, it.role()));
      case AccessFact.Links it -> Optional.of(new AccessFact.Links(id, namespace, it.allowed()));
      default -> Optional.empty();
    };
  }
}
