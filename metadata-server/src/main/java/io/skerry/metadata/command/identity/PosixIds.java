package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.PosixId;
import java.util.Set;
import java.util.TreeSet;

/// Allocates uids and gids: the requested ID, which no account may have, or if 0 is requested the
/// next one that no account has had and no file mentions.
final class PosixIds {
  private PosixIds() {}

  static int allocate(Overlay state, boolean isGroup, int requested, MentionedIds mentioned)
      throws RejectedException {
    if (requested != 0) {
      requireAvailable(state, isGroup, requested);
      ChosenIds.set(state, isGroup, requested, requested);
      return requested;
    }
    if (!mentioned.complete()) {
      throw notPermitted(
          state.hasFormat(FormatLevel.RELEASE_0_2)
              ? "The owners of existing files are still being indexed; try again in a few minutes"
              : FormatLevel.notFinalized("With this many files, assigning an unused ID"));
    }
    Set<Integer> taken = everAssigned(state, isGroup);
    Counter.Kind kind = isGroup ? Counter.Kind.GID : Counter.Kind.UID;
    int next;
    do {
      next = (int) state.next(kind, 0);
    } while (taken.contains(next) || mentioned.contains(isGroup, next));
    return next;
  }

  /// Allocates a gid, by convention equal to the uid if that is unused.
  static int allocatePrimaryGid(Overlay state, int uid, MentionedIds mentioned)
      throws RejectedException {
    if (everAssigned(state, true).contains(uid) || mentioned.contains(true, uid)) {
      return allocate(state, true, 0, mentioned);
    }
    ChosenIds.set(state, true, uid, ChosenIds.of(state, false, uid));
    return uid;
  }

  /// Fails unless an administrator may choose an ID. That gives the account the files that have it.
  static void requireAvailable(Overlay state, boolean isGroup, int id) throws RejectedException {
    if (id == PosixId.INVALID) {
      throw invalid(PosixId.RULE);
    }
    // A uid that is being replaced still owns some of its user's files.
    if (assigned(state, isGroup).contains(id)
        || (!isGroup
            && state.scanAll(Counter.of(Counter.Kind.FORMER_UID)).stream()
                .anyMatch(it -> it.value() == id))) {
      throw alreadyExists("ID " + Integer.toUnsignedString(id) + " is already in use");
    }
    if (state
        .get(LinkedAccount.key(isGroup, id))
        .filter(it -> it.history().life() == 0)
        .isPresent()) {
      throw alreadyExists(
          "ID %s is reserved for an account of a mirrored cluster"
              .formatted(Integer.toUnsignedString(id)));
    }
  }

  private static Set<Integer> assigned(Overlay state, boolean isGroup) {
    Set<Integer> ids = new TreeSet<>();
    if (isGroup) {
      state.scanAll(UserGroup.all()).forEach(group -> ids.add(group.gid()));
    } else {
      state.scanAll(User.all()).forEach(user -> ids.add(user.uid()));
    }
    return ids;
  }

  private static Set<Integer> everAssigned(Overlay state, boolean isGroup) {
    Set<Integer> ids = assigned(state, isGroup);
    state
        .scanAll(isGroup ? DeletedAccount.groups() : DeletedAccount.users())
        .forEach(account -> ids.add(account.id()));
    state.scanAll(LinkedAccount.of(isGroup)).forEach(it -> ids.add(it.id()));
    return ids;
  }
}
