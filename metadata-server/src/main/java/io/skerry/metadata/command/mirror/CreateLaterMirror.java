package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import java.util.Optional;

/// Creates one side of a later namespace's link, or takes over one that was never used. The
/// partner, its CA, the role and the settings are those of the sponsor, so the service chooses none
/// of them (ADR 0073).
///
/// @param partner the sponsor's partner
/// @param leaf whether the namespace must have no other link
public record CreateLaterMirror(
    long nowMillis, MirrorAccess access, LaterNamespaces later, MirrorPartner partner, boolean leaf)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Namespace namespace = state.require(Namespace.key(access.namespace()), ErrorCode.STALE);
    later.requireLinkable(state, namespace);
    Optional<Mirror> unused =
        state.mirrors(namespace.id()).stream().filter(later::isToPartner).findFirst();
    if (unused.isPresent()) {
      takeOver(state, unused.get());
      return Outcome.done();
    }
    Outcome outcome = creation(namespace).execute(state);
    state.put(
        new MirrorPartner(
            namespace.id(),
            access.id(),
            partner.site(),
            partner.sealingKey(),
            partner.issuedMillis(),
            /* digest= */ "",
            partner.namespaces(),
            nowMillis));
    return outcome;
  }

  private void takeOver(Overlay state, Mirror link) throws RejectedException {
    if (!link.id().equals(access.id()) || link.role() != later.sponsor().role()) {
      throw notPermitted("The namespace already belongs to mirror " + link.name());
    }
    state.put(
        link.withConfig(link.config().withPrincipal(access.caller().principal()), link.promotion())
            .withFence(Mirror.Fence.NONE));
  }

  /// Returns the command that creates the row. A sponsor named `NAMESPACE-SUFFIX` passes on its
  /// suffix.
  public CreateMirror creation(Namespace namespace) {
    MirrorConfig model = later.sponsor().config();
    String prefix = model.peer().namespace() + '-';
    String sponsorName = later.sponsor().name();
    String suffix =
        sponsorName.startsWith(prefix) ? sponsorName.substring(prefix.length() - 1) : "";
    var config =
        new MirrorConfig(
            model.role(),
            Optional.empty(),
            /* epoch= */ 1,
            new MirrorConfig.Peer(model.peer().clusterId(), namespace.name(), model.peer().site()),
            access.caller().principal(),
            model.settings(),
            Optional.empty());
    return new CreateMirror(
        nowMillis, access, namespace.name() + suffix, config, leaf, /* allowLeavingSites= */ false);
  }
}
