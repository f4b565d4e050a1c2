package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.PosixId;
import java.util.Set;
import java.util.TreeSet;

/// Allocates uids and gids: the requested ID, which must be free, or the next free one if 0 is
/// requested. Files may still carry the ID of a deleted account, so it is assigned only on request.
final class PosixIds {
  private PosixIds() {}

  static int allocateUid(Overlay state, int requested) throws RejectedException {
    Set<Integer> taken = new TreeSet<>();
    state.scanAll(User.all()).forEach(user -> taken.add(user.uid()));
    return allocate(state, Counter.Kind.UID, taken, requested);
  }

  static int allocateGid(Overlay state, int requested) throws RejectedException {
    return allocate(state, Counter.Kind.GID, gids(state), requested);
  }

  /// Allocates a gid, by convention equal to the uid if that is free.
  static int allocatePrimaryGid(Overlay state, int uid) throws RejectedException {
    Set<Integer> taken = gids(state);
    addDeleted(state, Counter.Kind.GID, taken);
    return taken.contains(uid) ? allocate(state, Counter.Kind.GID, taken, 0) : uid;
  }

  private static void addDeleted(Overlay state, Counter.Kind kind, Set<Integer> ids) {
    state
        .scanAll(kind == Counter.Kind.UID ? DeletedAccount.users() : DeletedAccount.groups())
        .forEach(account -> ids.add(account.id()));
    state.scanAll(LinkedAccount.of(kind == Counter.Kind.GID)).forEach(it -> ids.add(it.id()));
  }

  private static Set<Integer> gids(Overlay state) {
    Set<Integer> taken = new TreeSet<>();
    state.scanAll(UserGroup.all()).forEach(group -> taken.add(group.gid()));
    return taken;
  }

  private static int allocate(Overlay state, Counter.Kind kind, Set<Integer> taken, int requested)
      throws RejectedException {
    if (requested == PosixId.INVALID) {
      throw invalid(PosixId.RULE);
    }
    if (requested != 0) {
      if (taken.contains(requested)) {
        throw alreadyExists("ID " + Integer.toUnsignedString(requested) + " is already in use");
      }
      if (state
          .get(LinkedAccount.key(kind == Counter.Kind.GID, requested))
          .filter(it -> it.history().life() == 0)
          .isPresent()) {
        throw alreadyExists(
            "ID %s is reserved for an account of a mirrored cluster"
                .formatted(Integer.toUnsignedString(requested)));
      }
      return requested;
    }
    addDeleted(state, kind, taken);
    int next = (int) state.next(kind, 0);
    while (taken.contains(next)) {
      next = (int) state.next(kind, 0);
    }
    return next;
  }
}
