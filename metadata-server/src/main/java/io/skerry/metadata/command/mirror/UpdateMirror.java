package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.Optional;

/// Replaces the configuration of a link if it still has the given revision.
///
/// @param partner the other side's configuration, if the caller presented it in a valid statement
public record UpdateMirror(
    MirrorAccess access, long revision, MirrorConfig config, Optional<MirrorConfig> partner)
    implements ClientCommand.Administration {
  /// Leaves room for later failovers, whatever epoch a service stores.
  private static final long MAX_SERVICE_EPOCH = Integer.MAX_VALUE;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.find(state);
    boolean wasPromoting = link.role() == Role.PROMOTING;
    boolean promoting = config.role() == Role.PROMOTING;
    if (access.caller().isMirror() || (wasPromoting && !promoting)) {
      access.requireHeld(state);
    }
    if (link.revision() != revision) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "Mirror " + link.name() + " was changed concurrently");
    }
    requireTransition(link);
    if (access.caller().isMirror()) {
      requireAllowedForService(link);
    }
    if (!promoting) {
      MirrorRules.requireSingleSource(state.mirrors(link.namespace()), link.id(), config);
    }
    Mirror next = link.withConfig(MirrorRules.validated(config), promotion(link));
    if (promoting && !wasPromoting) {
      next = next.withFence(access.newFence());
    } else if (!promoting && !config.principal().equals(link.config().principal())) {
      next = next.withFence(Mirror.Fence.NONE);
    }
    state.put(config.role().isWritable() ? next.withDirty(false) : next);
    return Outcome.done();
  }

  private void requireTransition(Mirror link) throws RejectedException {
    if ((link.role() == Role.PEER) != (config.role() == Role.PEER)) {
      throw notPermitted("A mirror cannot change between one-way and two-way");
    }
    if (config.epoch() < link.config().epoch()) {
      throw notPermitted("The epoch of a mirror cannot decrease");
    }
    if (link.role() == Role.REPLICA
        && config.role() == Role.PRIMARY
        && config.epoch() == link.config().epoch()) {
      throw notPermitted("A replica can become the primary only at a later epoch");
    }
  }

  private void requireAllowedForService(Mirror link) throws RejectedException {
    if (config.epoch() > Math.max(MAX_SERVICE_EPOCH, link.config().epoch())) {
      throw invalid("The epoch of the mirror is too large");
    }
    new ServiceTransitions(link, config, partner).check();
  }

  private Mirror.Promotion promotion(Mirror link) {
    if (link.role() == Role.PROMOTING && config.role() == Role.PRIMARY) {
      // A request from before the failover does not authorize undoing it.
      return new Mirror.Promotion(true, false);
    }
    Optional<String> pending = config.pendingRoleChange();
    boolean requested =
        pending.equals(link.config().pendingRoleChange())
            ? link.promotion().demotionRequested()
            : pending.isPresent() && !access.caller().isMirror();
    // A request authorizes one demotion, however long the service leaves it pending.
    return config.role() == Role.REPLICA && link.role() != Role.REPLICA
        ? Mirror.Promotion.NONE
        : new Mirror.Promotion(link.promotion().promoted(), requested);
  }
}
