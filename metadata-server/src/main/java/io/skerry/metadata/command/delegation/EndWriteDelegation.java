package io.skerry.metadata.command.delegation;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.WriteDelegationId;

/// Returns or revokes a write delegation. Outcome: 1 if it was held, otherwise 0.
public record EndWriteDelegation(Caller caller, WriteDelegationId delegation) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (delegation.find(state).isEmpty()) {
      return Outcome.done(0L);
    }
    if (!caller.equals(Caller.SERVICE)
        && state.get(Session.key(delegation.session())).filter(caller::owns).isEmpty()) {
      throw RejectedException.notPermitted("The write delegation belongs to another user");
    }
    WriteDelegationRules.delete(state, delegation.namespace(), delegation.id());
    return Outcome.done(1L);
  }
}
