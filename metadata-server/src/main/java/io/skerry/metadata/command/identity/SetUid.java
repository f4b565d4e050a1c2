package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.FormatLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Gives a user another uid, with the roles of the former one. The user is suspended until
/// [ReassignFiles] has changed all files and the command is repeated with `finish`, because ACL
/// entries that exclude the user do not apply meanwhile. Idempotent. Outcome: the uid that files
/// may still have, or 0.
public record SetUid(Caller caller, String name, int uid, boolean finish)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (!state.hasFormat(FormatLevel.RELEASE_0_2)) {
      throw notPermitted(FormatLevel.notFinalized("Changing a uid"));
    }
    User user = user(state, name);
    if (user.uid() == 0 || uid == 0) {
      throw notPermitted("Only the first administrator has uid 0, and always does");
    }
    long former = state.counter(Counter.Kind.FORMER_UID, user.uid());
    if (user.uid() == uid) {
      ChosenIds.set(state, false, uid, uid);
      if (finish) {
        state.delete(Counter.key(Counter.Kind.FORMER_UID, uid));
      }
      return Outcome.done(finish ? 0 : former);
    }
    if (former != 0 || finish) {
      throw notPermitted(
          "The uid of %s is being changed to %s; complete that first"
              .formatted(name, Integer.toUnsignedString(user.uid())));
    }
    if (user.uid() == caller.uid()) {
      throw notPermitted(
          "You cannot change your own uid; run the command as another administrator");
    }
    renumber(state, user);
    return Outcome.done((long) user.uid());
  }

  static User user(Overlay state, String name) throws RejectedException {
    return state
        .get(User.key(name))
        .filter(row -> !row.isMirror())
        .orElseThrow(() -> notFound("No such user: " + name));
  }

  private void renumber(Overlay state, User user) throws RejectedException {
    int old = user.uid();
    Optional<LinkedAccount> linked = state.get(LinkedAccount.key(false, old));
    swapLinks(state, linked);
    state.put(user.withUid(uid));
    // Without a name, this retires the uid and revokes nobody.
    state.put(new DeletedAccount(false, old, "", 0));
    state.put(new Counter(Counter.Kind.FORMER_UID, uid, old));
    ChosenIds.set(state, false, old, 0);
    ChosenIds.set(state, false, uid, uid);
    TransferGrants.apply(state, IdChange.renumbering(old, uid), Collections.emptySet());
    String cluster = state.clusterIdentity().cluster();
    for (User mount : state.scanAll(User.all())) {
      // The ranges of an imported user have the numbers of its home.
      boolean local =
          state
              .get(LinkedAccount.key(false, mount.uid()))
              .map(it -> it.hasHome(cluster))
              .orElse(true);
      if (local && mount.mayImpersonate(old) && !mount.mayImpersonate(uid)) {
        List<IdRange> ranges = new ArrayList<>(mount.impersonatedUids());
        if (linked.isEmpty()) {
          ranges.remove(new IdRange(old, old));
        }
        ranges.add(new IdRange(uid, uid));
        state.put(mount.withImpersonatedUids(ranges));
      }
    }
  }

  /// Mirror partners go on knowing the user by the former uid, and the former uid by the new one.
  private void swapLinks(Overlay state, Optional<LinkedAccount> linked) throws RejectedException {
    String cluster = state.clusterIdentity().cluster();
    Optional<LinkedAccount> target = state.get(LinkedAccount.key(false, uid));
    if (target.filter(it -> it.history().life() > 0 || !it.hasHome(cluster)).isPresent()) {
      throw alreadyExists(
          "ID %s belongs to an account that a mirror link has carried"
              .formatted(Integer.toUnsignedString(uid)));
    }
    state.delete(LinkedAccount.key(false, uid));
    PosixIds.requireAvailable(state, false, uid);
    if (linked.isPresent() || target.isPresent()) {
      int old = user(state, name).uid();
      state.put(moved(linked, cluster, old, uid));
      state.put(moved(target, cluster, uid, old));
    }
  }

  private static LinkedAccount moved(
      Optional<LinkedAccount> account, String cluster, int from, int to) {
    LinkedAccount it =
        account.orElse(LinkedAccount.reserved(from, List.of(new AccountKey(false, cluster, from))));
    return new LinkedAccount(to, it.keys(), it.origin(), it.partners(), it.history(), it.seen());
  }
}
