package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.mirror.SiteOperations.Change;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.service.Takeover;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a change of the primary would lose, and who could not connect afterward, as far as this
/// cluster knows. Computing it needs neither the other cluster nor the service.
///
/// @param warnings those that concern the whole site
public record ChangePreview(
    List<LinkPreview> links, DisconnectedClients disconnected, List<String> warnings) {
  /// The effect on one link.
  ///
  /// @param refusal why the change would fail
  /// @param effect what would happen otherwise
  /// @param loss present if the other side's latest changes would be missing
  public record LinkPreview(
      String name,
      Optional<String> refusal,
      String effect,
      Optional<Loss> loss,
      List<String> warnings) {}

  /// What the service last knew to be missing at a replica. Later changes are not counted.
  ///
  /// @param sinceReport the age of that knowledge; empty if the service has never reported
  public record Loss(
      Optional<Instant> recoveryPoint,
      Duration lag,
      long backlogFiles,
      long backlogBytes,
      Optional<Duration> sinceReport) {}

  /// Examines links to one partner. Changes nothing.
  ///
  /// @param wholeSite whether to warn about namespaces without a link
  /// @param force see [MirrorOperations#failover]
  public static ChangePreview of(
      Skerry admin, List<MirrorLink> links, Change change, boolean wholeSite, boolean force)
      throws IOException {
    List<LinkPreview> previews = new ArrayList<>();
    for (MirrorLink link : links) {
      previews.add(preview(link, change, force));
    }
    List<String> warnings = new ArrayList<>();
    if (wholeSite) {
      (change == Change.FAILOVER
              ? unlinkedAtPartner(admin.cluster(), links.getFirst())
              : unlinked(admin.cluster(), links.getFirst()))
          .ifPresent(warnings::add);
    }
    DisconnectedClients disconnected =
        change == Change.FAILOVER ? DisconnectedClients.of(admin, links) : DisconnectedClients.NONE;
    return new ChangePreview(previews, disconnected, warnings);
  }

  /// Returns whether the change would fail for some link.
  public boolean hasRefusals() {
    return links.stream().anyMatch(it -> it.refusal().isPresent());
  }

  static LinkPreview preview(MirrorLink link, Change change, boolean force) {
    boolean promotes = link.role() != Role.PRIMARY || (force && change == Change.FAILOVER);
    Optional<Loss> loss = Optional.empty();
    List<String> warnings = new ArrayList<>();
    if (change == Change.FAILOVER && promotes) {
      MirrorReport report = link.status().report();
      loss =
          Optional.of(
              new Loss(
                  link.recoveryPoint().map(MirrorRecoveryPoint::sourceTime),
                  report.lag(),
                  report.backlogFiles(),
                  report.backlogBytes(),
                  link.status().sinceReport()));
      if (link.role() == Role.REPLICA && reachesPartner(link)) {
        warnings.add(
            "the service reached %1$s just now; if it is up, a switchover there loses nothing"
                .formatted(link.peer().siteName()));
      }
    } else if (change != Change.FAILOVER && !isRunning(link)) {
      warnings.add("no service is reporting; start skerry mirror run, or run this on its machine");
    }
    link.status().omissions().forEach(it -> warnings.add("not mirrored: " + it));
    unequalNames(link).ifPresent(warnings::add);
    return new LinkPreview(
        link.name(), refusal(link, change, force), effect(link, change, promotes), loss, warnings);
  }

  /// Returns a warning if clients cannot follow the link's primary.
  static Optional<String> unequalNames(MirrorLink link) {
    return link.role() == Role.PEER || link.namespace().equals(link.peer().namespace())
        ? Optional.empty()
        : Optional.of(
            "clients do not follow between /%s and %s, because the names differ"
                .formatted(link.namespace(), link.peer().describe()));
  }

  /// A failover clears the name of the service, whose last report may be from before the loss.
  static boolean reachesPartner(MirrorLink link) {
    return isRunning(link)
        && !link.status().service().isEmpty()
        && link.status().report().error().isEmpty();
  }

  private static boolean isRunning(MirrorLink link) {
    return link.status().sinceReport().filter(it -> it.compareTo(Takeover.SILENCE) < 0).isPresent();
  }

  private static Optional<String> refusal(MirrorLink link, Change change, boolean force) {
    try {
      MirrorOperations.requireOneWay(link);
      if (change != Change.FAILOVER) {
        return Optional.of(MirrorPlanner.pausedMessage(link.name()))
            .filter(_ -> link.settings().paused());
      } else if (!force && !(link.role() == Role.PRIMARY && link.promoted())) {
        MirrorOperations.requirePromotable(link);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(LinkFailures.describe(e));
    }
  }

  private static String effect(MirrorLink link, Change change, boolean promotes) {
    String other = link.peer().describe();
    return switch (change) {
      case FAILOVER ->
          "/" + link.namespace() + (promotes ? " would become" : " is already") + " the primary";
      case SWITCHOVER ->
          other
              + (link.role() == Role.REPLICA
                  ? " is already the primary"
                  : " would become the primary, without losing a write");
      case FAILBACK ->
          link.promoted()
              ? other + " would become the primary again, with the changes of both sides"
              : ("if a failover has promoted %s, it would be reversed, with the changes of"
                      + " both sides")
                  .formatted(other);
    };
  }

  /// Names this cluster's namespaces that have no link to a link's partner.
  public static Optional<String> unlinked(ClusterAdmin cluster, MirrorLink any) throws IOException {
    List<String> names =
        new ArrayList<>(cluster.namespaces().stream().map(NamespaceStatus::name).toList());
    names.removeAll(linked(cluster, any));
    return Optional.of(
            "no link to %s protects /%s; to add one, see: skerry mirror token --help"
                .formatted(any.peer().siteName(), String.join(", /", names)))
        .filter(_ -> !names.isEmpty());
  }

  /// A partner states only the number of its namespaces, because it may keep some from this site.
  private static Optional<String> unlinkedAtPartner(ClusterAdmin cluster, MirrorLink any)
      throws IOException {
    int missing = any.status().partnerNamespaces() - linked(cluster, any).size();
    return Optional.of(
            ("%d namespace(s) of %s have no link to this site, and stay unavailable; skerry mirror"
                    + " status names them there")
                .formatted(missing, any.peer().siteName()))
        .filter(_ -> missing > 0);
  }

  private static List<String> linked(ClusterAdmin cluster, MirrorLink any) throws IOException {
    return cluster.mirrors().list().stream()
        .filter(it -> it.peer().clusterId().equals(any.peer().clusterId()))
        .map(MirrorLink::namespace)
        .toList();
  }
}
