package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.PartnerSite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Stores a verified statement in which a link's other side describes its cluster.
///
/// @param verifiedWith the stored statement whose CA signed this one; empty when pairing
/// @param handovers those that the partner knows
public record UpdatePartner(
    MirrorAccess access,
    Optional<MirrorPartner> verifiedWith,
    MirrorPartner partner,
    List<Handover> handovers)
    implements ClientCommand.Administration {
  /// Keeps later handovers from overflowing, whatever a partner states.
  private static final long MAX_MILLIS = 1L << 53;

  private static final int MAX_SERVERS = 64;

  public UpdatePartner {
    handovers = List.copyOf(handovers);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.find(state);
    if (verifiedWith.isPresent()
        && (!verifiedWith.equals(state.get(partner.key()))
            || partner.issuedMillis() < verifiedWith.get().issuedMillis())) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "A later statement of the partner is already stored");
    }
    requireWellFormed();
    state.put(partner);
    MirrorConfig.Peer peer = link.config().peer();
    var named = new MirrorConfig.Peer(peer.clusterId(), peer.namespace(), partner.site().name());
    if (!named.equals(peer)) {
      state.put(link.withConfig(link.config().withPeer(named), link.promotion()));
    }
    if (!handovers.isEmpty() && RecordHandover.isFollowed(state, link)) {
      state.put(RecordHandover.handovers(state, link.namespace()).with(handovers));
    }
    return Outcome.done();
  }

  /// These texts reach the terminals of this cluster's users.
  private void requireWellFormed() throws RejectedException {
    PartnerSite site = partner.site();
    List<String> texts = new ArrayList<>(site.joinServers());
    texts.addAll(List.of(site.s3Url(), site.consoleUrl()));
    for (Handover handover : handovers) {
      texts.addAll(List.of(handover.from(), handover.to()));
      handover.recoveryPoint().ifPresent(it -> texts.add(it.snapshot()));
    }
    if (!PartnerSite.isValidName(site.name())
        || site.joinServers().size() > MAX_SERVERS
        || texts.stream().anyMatch(it -> !MirrorRules.printable(it).equals(it))
        || handovers.stream().anyMatch(it -> it.atMillis() <= 0 || it.atMillis() > MAX_MILLIS)) {
      throw invalid("The partner's statement is malformed");
    }
  }
}
