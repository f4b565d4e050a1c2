package io.skerry.client.internal.location;

import io.skerry.proto.types.Handover;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Where the client sends the calls of one namespace.
///
/// @param sinceMillis the time of the handover that led to `cluster`; 0 if there was none
/// @param handovers the latest list that any cluster has presented. It may end at a cluster that
///   the client has not reached, or that does not accept it.
/// @param clusters those that may speak for the namespace, including `cluster`
public record Route(
    String cluster,
    long sinceMillis,
    Route.Standing standing,
    List<Handover> handovers,
    Set<String> clusters) {
  /// What `cluster` is to the namespace. The names are persisted.
  public enum Standing {
    PRIMARY,
    /// It was the primary, and is frozen, demoted or superseded. The client looks for a successor.
    DISPLACED,
    /// It has never been the primary. Its own users stay with it.
    REPLICA
  }

  public Route {
    handovers = List.copyOf(handovers);
    clusters = Set.copyOf(clusters);
  }

  static Route first(String cluster, NamespaceLocation location) {
    return new Route(cluster, 0, Standing.REPLICA, List.of(), Set.of(cluster))
        .with(cluster, location);
  }

  /// Returns the route after one of [#clusters] has described the namespace.
  Route with(String speaker, NamespaceLocation location) {
    boolean outdated = lastMillis(location.handovers()) < lastMillis(handovers);
    if (outdated && !speaker.equals(cluster)) {
      return this;
    }
    List<Handover> latest = outdated ? handovers : location.handovers();
    boolean successor = !latest.isEmpty() && latest.get(latest.size() - 1).to().equals(speaker);
    boolean primary = location.writable() && (successor || latest.isEmpty());
    boolean current = successor || speaker.equals(cluster);
    // Only the primary's list of partners is complete.
    Set<String> known = new TreeSet<>(current && primary ? Set.of(speaker) : clusters);
    location.partners().stream().map(PartnerSite::cluster).forEach(known::add);
    if (!current) {
      boolean superseded =
          standing == Standing.PRIMARY && lastMillis(latest) > lastMillis(handovers);
      return new Route(
          cluster, sinceMillis, superseded ? Standing.DISPLACED : standing, latest, known);
    }
    boolean wasPrimary =
        successor
            || standing != Standing.REPLICA
            || location.writable()
            || latest.stream().anyMatch(it -> it.from().equals(speaker));
    return new Route(
        speaker,
        successor ? lastMillis(latest) : sinceMillis,
        primary ? Standing.PRIMARY : wasPrimary ? Standing.DISPLACED : Standing.REPLICA,
        latest,
        known);
  }

  private static long lastMillis(List<Handover> list) {
    return list.isEmpty() ? 0 : list.get(list.size() - 1).atMillis();
  }

  public boolean hasPartners() {
    return clusters.size() > 1;
  }
}
