package io.skerry.metadata.command.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.identity.CredentialTree;
import io.skerry.metadata.command.withdrawal.WithdrawalReplay;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Appends and applies a page of a mirror partner's withdrawal log. The partner can withdraw only
/// what the link could have carried, and nothing of an administrator. Idempotent. Outcome: the
/// number of entries that were new, with a step error for each revocation that an administrator has
/// to repeat here.
///
/// @param page in the terms of [CarriedWithdrawals]
public record ImportWithdrawals(long nowMillis, Link link, WithdrawalSegment page)
    implements Command {
  /// This cluster's side of the link.
  ///
  /// @param pairedMillis when the link was paired, by the partner's clock
  public record Link(
      int namespace,
      String id,
      MirrorConfig.Role role,
      MirrorConfig.Peer partner,
      long pairedMillis) {}

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    String mark = WithdrawalMark.received(link.namespace(), link.id());
    if (!page.from().equals(WithdrawalPosition.START)
        && !page.from().equals(WithdrawalLog.mark(state, mark))) {
      return Outcome.done(0L);
    }
    state.put(new WithdrawalMark(mark, page.to()));
    return page.entries().isEmpty() ? Outcome.done(0L) : importEntries(state);
  }

  private Outcome importEntries(Overlay state) throws RejectedException {
    var carried = new CarriedWithdrawals(state, link);
    var replay = new WithdrawalReplay(state, nowMillis);
    long count = 0;
    List<String> notices = new ArrayList<>();
    for (Withdrawal sent : page.entries()) {
      Withdrawal entry = carried.local(sent).orElse(null);
      if (entry == null || !WithdrawalLog.isNew(state, entry)) {
        continue;
      }
      if (isAccepted(state, replay, entry)) {
        var _ = WithdrawalLog.merge(state, entry);
        count++;
        if (!isInAccessDocument(state, entry.fact())) {
          replay.apply(entry);
        }
      } else {
        remedy(state, replay, entry.fact())
            .ifPresent(it ->
                notices.add(
                    "a revocation at %s concerns an administrator here; to confirm it: %s"
                        .formatted(link.partner().siteName(), it)));
      }
    }
    return new Outcome.Done(List.of(count), List.of(), notices);
  }

  /// A side that receives access documents reports a refused revocation of a user with them.
  private Optional<ShellCommand> remedy(Overlay state, WithdrawalReplay replay, AccessFact fact) {
    return switch (fact) {
      case AccessFact.CredentialEnded it ->
          replay
              .credentials()
              .credential(it)
              .filter(row -> row.role() == Role.ADMIN)
              .map(row -> ShellCommand.of("skerry device revoke %s", row.id()));
      case AccessFact.UserRevoked it when !receivesDocuments() ->
          state
              .get(User.key(it.user()))
              .filter(user -> user.uid() != 0 && user.revokedAtMillis() < it.atMillis())
              .filter(user -> AccountUpdate.isAdministrator(state, user))
              .map(user -> ShellCommand.of("skerry user revoke %s", user.name()));
      default -> Optional.empty();
    };
  }

  private boolean receivesDocuments() {
    return link.role() == MirrorConfig.Role.REPLICA || link.role() == MirrorConfig.Role.PEER;
  }

  /// A fact that allows more than this cluster does is refused, because it would replace a
  /// withdrawal in the log.
  private boolean isAccepted(Overlay state, WithdrawalReplay replay, Withdrawal entry) {
    Namespace namespace = state.get(Namespace.key(link.namespace())).orElseThrow();
    // Before the pairing, the roles of the two namespaces were unrelated.
    boolean paired = entry.stamp() >= link.pairedMillis();
    return switch (entry.fact()) {
      case AccessFact.CredentialEnded it -> mayEnd(state, namespace, replay.credentials(), it);
      case AccessFact.UserRevoked it -> mayChange(state, it.user(), entry.stamp());
      case AccessFact.Membership it ->
          mayChange(state, it.user(), entry.stamp()) && (!it.member() || isMember(state, it));
      case AccessFact.Grant it ->
          paired && replay.roleOf(namespace.roles(), it).includes(it.role());
      case AccessFact.Links it -> paired && (!it.allowed() || namespace.roles().linksAllowed());
      default -> true;
    };
  }

  /// Returns whether the partner's access document makes the change, or has made it. Making it
  /// twice would look like a change of this side.
  private boolean isInAccessDocument(Overlay state, AccessFact fact) {
    return switch (fact) {
      case AccessFact.Membership _, AccessFact.Grant _, AccessFact.Links _ -> receivesDocuments();
      case AccessFact.UserRevoked it ->
          linked(state, it.user())
              .filter(account -> account.history().revokedAtMillis() >= it.atMillis())
              .isPresent();
      default -> false;
    };
  }

  /// What preceded the merge of two accounts concerned only one of them.
  private boolean mayChange(Overlay state, String name, long stamp) {
    return state
            .get(User.key(name))
            .filter(it -> it.uid() == 0 || AccountUpdate.isAdministrator(state, it))
            .isEmpty()
        && linked(state, name)
            .filter(it -> it.keys().size() > 1 && stamp < link.pairedMillis())
            .isEmpty();
  }

  private static Optional<LinkedAccount> linked(Overlay state, String user) {
    return state.get(User.key(user)).flatMap(it -> state.get(LinkedAccount.key(false, it.uid())));
  }

  private static boolean isMember(Overlay state, AccessFact.Membership fact) {
    return state
        .get(UserGroup.key(fact.group()))
        .flatMap(group ->
            state.get(User.key(fact.user())).filter(it -> it.groups().contains(group.gid())))
        .isPresent();
  }

  private static boolean mayEnd(
      Overlay state, Namespace namespace, CredentialTree tree, AccessFact.CredentialEnded fact) {
    boolean first = state.get(User.key(fact.holder())).filter(it -> it.uid() == 0).isPresent();
    Predicate<Credential> own =
        it ->
            it.role() == Role.USER
                && it.name().equals(fact.holder())
                && (!first || it.origin().limited());
    Optional<Credential> row = tree.credential(fact);
    if (row.isPresent()) {
      return own.test(row.get())
          && row.get().terms().scope().covers(namespace.name())
          && row.get().origin().covers(namespace.id());
    }
    return tree.invitation(fact).isEmpty()
        && tree.dependents(fact).credentials().stream().allMatch(own);
  }
}
