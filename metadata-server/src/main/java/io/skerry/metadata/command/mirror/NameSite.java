package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.PartnerSite;

/// Sets the name by which mirror partners know this cluster.
public record NameSite(Caller caller, String name) implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (!PartnerSite.isValidName(name)) {
      throw invalid(
          "A site name must have 1 to 24 characters from a-z 0-9 - and start with a letter or"
              + " digit");
    }
    state.put(new SiteName(name));
    return Outcome.done();
  }
}
