package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.mirror.Handovers;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.proto.stored.HandoversRow;
import io.skerry.proto.stored.MirrorPartnerRow;
import io.skerry.proto.stored.SiteNameRow;
import io.skerry.proto.wire.PartnerMessages;

/// Converts partners, handovers and the site name to and from rows.
final class PartnerRows {
  private PartnerRows() {}

  static MessageLite message(MirrorPartner r) {
    return MirrorPartnerRow.newBuilder()
        .setNamespace(r.namespace())
        .setLinkId(r.linkId())
        .setSite(PartnerMessages.message(r.site()))
        .setSealingKey(r.sealingKey())
        .setIssuedMillis(r.issuedMillis())
        .setPairedMillis(r.pairedMillis())
        .setNamespaces(r.namespaces())
        .setDigest(r.digest())
        .build();
  }

  static MessageLite message(Handovers r) {
    return HandoversRow.newBuilder()
        .setNamespace(r.namespace())
        .addAllHandovers(PartnerMessages.messages(r.list()))
        .build();
  }

  static MessageLite message(SiteName r) {
    return SiteNameRow.newBuilder().setName(r.name()).build();
  }

  static MirrorPartner partner(MirrorPartnerRow r) {
    return new MirrorPartner(
        r.getNamespace(),
        r.getLinkId(),
        PartnerMessages.site(r.getSite()),
        r.getSealingKey(),
        r.getIssuedMillis(),
        r.getDigest(),
        r.getNamespaces(),
        r.getPairedMillis());
  }

  static Handovers handovers(HandoversRow r) {
    return new Handovers(r.getNamespace(), PartnerMessages.handovers(r.getHandoversList()));
  }
}
