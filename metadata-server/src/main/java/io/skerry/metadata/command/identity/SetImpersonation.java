package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Sets the uids that a user may impersonate in file operations, as a multi-user mount does (ADR
/// 0007).
///
/// @param ranges replaces the previous ranges; empty disables impersonation
public record SetImpersonation(Caller caller, String name, List<IdRange> ranges)
    implements ClientCommand.Administration {
  static final int MAX_RANGES = 100;

  public SetImpersonation {
    ranges = List.copyOf(ranges);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .filter(row -> !row.isMirror())
            .orElseThrow(() -> notFound("No such user: " + name));
    if (ranges.size() > MAX_RANGES) {
      throw invalid("At most " + MAX_RANGES + " uid ranges are allowed");
    }
    if (ranges.stream().anyMatch(range -> range.contains(0))) {
      throw invalid("The initial administrator (uid 0) cannot be impersonated");
    }
    state.put(user.withImpersonatedUids(ranges));
    return Outcome.done();
  }
}
