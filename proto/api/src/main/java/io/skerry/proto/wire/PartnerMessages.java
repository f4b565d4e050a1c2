package io.skerry.proto.wire;

import io.skerry.proto.mirror.HandoverInfo;
import io.skerry.proto.mirror.PartnerSiteInfo;
import io.skerry.proto.rpc.LocateNamespacesReply;
import io.skerry.proto.rpc.NamespaceLocationInfo;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.SiteLocations;
import java.util.List;
import java.util.Optional;

/// Converts partners and handovers, which responses, statements and rows share.
public final class PartnerMessages {
  private PartnerMessages() {}

  /// Encodes a site.
  public static PartnerSiteInfo message(PartnerSite r) {
    return PartnerSiteInfo.newBuilder()
        .setCluster(r.cluster())
        .setName(r.name())
        .setCaPem(r.caPem())
        .addAllJoinServers(r.joinServers())
        .setS3Url(r.s3Url())
        .setConsoleUrl(r.consoleUrl())
        .build();
  }

  /// Encodes a cluster's locations.
  public static LocateNamespacesReply message(SiteLocations r) {
    var reply = LocateNamespacesReply.newBuilder().setSite(message(r.site()));
    for (NamespaceLocation location : r.namespaces()) {
      NamespaceLocationInfo.Builder info =
          reply
              .addNamespacesBuilder()
              .setNamespace(location.namespace())
              .setWritable(location.writable())
              .addAllHandovers(messages(location.handovers()));
      location.partners().forEach(it -> info.addPartners(message(it)));
    }
    return reply.build();
  }

  private static HandoverInfo message(Handover r) {
    HandoverInfo.Builder info =
        HandoverInfo.newBuilder()
            .setFromCluster(r.from())
            .setToCluster(r.to())
            .setAtMillis(r.atMillis())
            .setFailover(r.failover());
    r.recoveryPoint().ifPresent(it -> info.setRecoveryPoint(MirrorMessages.message(it)));
    return info.build();
  }

  /// Encodes handovers.
  public static List<HandoverInfo> messages(List<Handover> handovers) {
    return handovers.stream().map(PartnerMessages::message).toList();
  }

  /// Decodes a site.
  public static PartnerSite site(PartnerSiteInfo r) {
    return new PartnerSite(
        r.getCluster(),
        r.getName(),
        r.getCaPem(),
        r.getJoinServersList(),
        r.getS3Url(),
        r.getConsoleUrl());
  }

  /// Decodes a cluster's locations.
  public static SiteLocations locations(LocateNamespacesReply r) {
    return new SiteLocations(
        site(r.getSite()), r.getNamespacesList().stream().map(PartnerMessages::location).toList());
  }

  private static NamespaceLocation location(NamespaceLocationInfo r) {
    return new NamespaceLocation(
        r.getNamespace(),
        r.getWritable(),
        handovers(r.getHandoversList()),
        r.getPartnersList().stream().map(PartnerMessages::site).toList());
  }

  /// Decodes handovers.
  public static List<Handover> handovers(List<HandoverInfo> infos) {
    return infos.stream().map(PartnerMessages::handover).toList();
  }

  private static Handover handover(HandoverInfo r) {
    return new Handover(
        r.getFromCluster(),
        r.getToCluster(),
        r.getAtMillis(),
        r.getFailover(),
        r.hasRecoveryPoint()
            ? Optional.of(MirrorMessages.point(r.getRecoveryPoint()))
            : Optional.empty());
  }
}
