package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import java.util.Optional;

/// Limits what a link's service may change in its row (ADR 0053). A side gives up the primary role
/// only at its own administrator's request, or when the partner states that it was promoted.
///
/// @param next the proposed configuration
/// @param partner the other side's configuration, from a verified statement that may be old
record ServiceTransitions(Mirror link, MirrorConfig next, Optional<MirrorConfig> partner) {
  void check() throws RejectedException {
    MirrorConfig old = link.config();
    if (!next.principal().equals(old.principal()) || !next.peer().equals(old.peer())) {
      throw notPermitted("Only an administrator can assign a mirror");
    }
    if (next.pendingRoleChange().isPresent()
        && !(next.pendingRoleChange().equals(old.pendingRoleChange())
            && isPending(old, next.request().orElseThrow().kind()))) {
      throw notPermitted("Only an administrator can request a switchover or failback");
    }
    boolean same = next.role() == old.role() && next.freezeReason().equals(old.freezeReason());
    if (!same && !mayChangeRole(old)) {
      throw notPermitted(
          ("The service of mirror %s cannot change the role from %s to %s without a request by this"
                  + " cluster's administrator, or a current statement by %s")
              .formatted(
                  link.name(), old.role().label(), next.role().label(), old.peer().siteName()));
    }
  }

  private boolean mayChangeRole(MirrorConfig old) {
    boolean requested = link.promotion().demotionRequested();
    boolean yields =
        requested && (link.promotion().promoted() || isPending(old, Request.Kind.SWITCHOVER));
    boolean switching = isFrozen(old, FreezeReason.SWITCHOVER);
    return switch (next.role()) {
      case PRIMARY ->
          old.role() == Role.REPLICA
              ? partnerHasSteppedDown()
              : (switching || isFrozen(old, FreezeReason.RESTORED)) && next.epoch() == old.epoch();
      case REPLICA ->
          isFrozen(old, FreezeReason.RESTORED_REPLICA)
              || (switching
                  ? yields && next.epoch() > old.epoch()
                  : old.role() == Role.FROZEN
                      && requested
                      && isPending(old, Request.Kind.FAILBACK));
      case FROZEN ->
          isFrozen(next, FreezeReason.SUPERSEDED)
              ? (old.role() == Role.PRIMARY || switching)
                  && (yields || !link.promotion().promoted())
                  && partnerIsPrimary(switching ? 0 : old.epoch())
              : isFrozen(next, FreezeReason.SWITCHOVER) && old.role() == Role.PRIMARY && yields;
      case PEER, PROMOTING -> false;
    };
  }

  /// A side steps down to an epoch above the replica's, which no earlier statement can have.
  private boolean partnerHasSteppedDown() {
    return partner
        .filter(it -> it.role() == Role.REPLICA && it.epoch() == next.epoch())
        .isPresent();
  }

  private boolean partnerIsPrimary(long minEpoch) {
    return partner
        .filter(it -> it.role() == Role.PRIMARY)
        .filter(it -> it.epoch() >= minEpoch && it.epoch() <= next.epoch())
        .isPresent();
  }

  private static boolean isPending(MirrorConfig config, Request.Kind kind) {
    return config.pendingRoleChange().isPresent() && config.request().orElseThrow().kind() == kind;
  }

  private static boolean isFrozen(MirrorConfig config, FreezeReason reason) {
    return config.freezeReason().equals(Optional.of(reason));
  }
}
