package io.skerry.metadata.command.mirror;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;

/// Gives the fence of a link to the calling client. A new mirror identity replaces the link's.
///
/// @param service names the caller for standby services; empty unless it will run the link
public record AcquireMirror(MirrorAccess access, String service)
    implements ClientCommand.Administration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.find(state);
    Caller caller = access.caller();
    if (caller.isMirror() && link.role() == MirrorConfig.Role.PROMOTING) {
      throw MirrorAccess.fenced(link);
    }
    if (!MirrorAccess.mayUse(caller, link)) {
      link = link.withConfig(link.config().withPrincipal(caller.principal()), link.promotion());
    }
    var status =
        new Mirror.Status(
            link.status().report(), link.status().atMillis(), MirrorRules.printable(service));
    state.put(link.withFence(access.newFence()).withStatus(status));
    return Outcome.done();
  }
}
