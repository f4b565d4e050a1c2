package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import java.util.List;
import java.util.Optional;

/// Deletes one side of a link and its snapshots.
///
/// @param pairing whether the caller is a mirror identity that may still undo its pairing
public record DeleteMirror(MirrorAccess access, boolean pairing)
    implements ClientCommand.FreeingAdministration {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.find(state);
    // The service must not end the protection of a source, or make a replica writable.
    boolean unused =
        pairing
            && link.config().epoch() == 1
            && link.role() != MirrorConfig.Role.PROMOTING
            && link.snapshots().recoveryPoint().isEmpty();
    boolean reserved = link.role() != MirrorConfig.Role.PEER && !unused;
    if (!MirrorAccess.mayUse(access.caller(), link) || (reserved && access.caller().isMirror())) {
      throw notPermitted("Only an administrator of this cluster can delete mirror " + link.name());
    }
    new LinkSnapshots(state, link).retain(Optional.empty(), List.of());
    state.delete(MirrorPartner.key(link));
    Mirror last = state.mirrors(link.namespace()).getLast();
    state.put(last.withSlot(link.slot()));
    state.delete(last.key());
    return Outcome.done();
  }
}
