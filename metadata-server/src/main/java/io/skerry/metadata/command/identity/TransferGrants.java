package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.PosixId;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Gives a person's roles and namespaces to another user. [ReassignFiles] does so for the files.
/// Idempotent. Outcome: the person's uid and the user's.
///
/// @param from the name of a present or deleted user, or a decimal uid
/// @param replicas the namespaces whose roles a mirror link maintains
public record TransferGrants(Caller caller, String from, String to, Set<Integer> replicas)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User heir = SetUid.user(state, to);
    IdChange change = IdChange.of(state, source(state), heir.uid());
    apply(state, change, replicas);
    return Outcome.done((long) change.fromUid(), (long) heir.uid());
  }

  static void apply(Overlay state, IdChange change, Set<Integer> skipped) {
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      Namespace changed = change.apply(namespace);
      if (!skipped.contains(namespace.id()) && !changed.equals(namespace)) {
        var _ = Namespaces.update(state, changed);
      }
    }
  }

  private int source(Overlay state) throws RejectedException {
    OptionalInt number = PosixId.parse(from);
    if (number.isPresent()) {
      return number.getAsInt();
    }
    List<Integer> uids =
        Stream.concat(
                state.get(User.key(from)).map(User::uid).stream(),
                state.scanAll(DeletedAccount.users()).stream()
                    .filter(it -> it.name().equals(from))
                    .map(DeletedAccount::id))
            .distinct()
            .toList();
    if (uids.isEmpty()) {
      throw notFound("No such user: " + from);
    }
    if (uids.size() > 1) {
      throw invalid(
          "Several users have had the name %s; give one of their uids instead: %s"
              .formatted(
                  from,
                  uids.stream().map(Integer::toUnsignedString).collect(Collectors.joining(", "))));
    }
    return uids.getFirst();
  }
}
