package io.skerry.client.internal.location;

import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.SiteLocations;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a client knows about the primaries of its namespaces. Immutable.
///
/// A cluster can only speak for the namespaces whose partner it is, and the client only moves to a
/// cluster that itself presents the latest handover. Namespaces without a mirror have routes too,
/// so that no partner can claim them.
///
/// @param home the cluster that issued the client's credential
/// @param digests what each cluster announced when it last described its namespaces
/// @param homeSilent whether the home has stopped responding
/// @param homeNames the namespaces that the home has listed
public record KnownLocations(
    String home,
    Map<String, Route> routes,
    Map<String, PartnerSite> sites,
    Map<String, Long> digests,
    boolean homeSilent,
    Set<String> homeNames) {
  /// A cluster's time as the primary of a namespace.
  public record Tenure(String cluster, long sinceMillis) {}

  public KnownLocations {
    routes = Map.copyOf(routes);
    sites = Map.copyOf(sites);
    digests = Map.copyOf(digests);
    homeNames = Set.copyOf(homeNames);
  }

  public static KnownLocations none(String home) {
    return new KnownLocations(home, Map.of(), Map.of(), Map.of(), false, Set.of());
  }

  /// @param scope a namespace, or the empty string for calls without one
  public Tenure tenure(String scope) {
    Route route = routes.get(scope);
    return route == null
        ? new Tenure(accountCluster(), 0)
        : new Tenure(route.cluster(), route.sinceMillis());
  }

  /// Returns the cluster for calls without a known namespace: the home, unless it is silent or
  /// serves nothing, and a namespace has moved elsewhere.
  public String accountCluster() {
    if (routes.isEmpty() || (!homeSilent && serves(home))) {
      return home;
    }
    return routes.values().stream()
        .filter(it -> !it.cluster().equals(home))
        .max(Comparator.comparingLong(Route::sinceMillis).thenComparing(Route::cluster))
        .map(Route::cluster)
        .orElse(home);
  }

  public boolean serves(String cluster) {
    return routes.values().stream().anyMatch(it -> it.cluster().equals(cluster));
  }

  public String name(String cluster) {
    PartnerSite site = sites.get(cluster);
    return site == null ? cluster : site.name();
  }

  /// Returns the knowledge after a cluster has described itself.
  ///
  /// @param names all its namespaces in the caller's scope, mirrored or not
  public KnownLocations with(SiteLocations answer, Collection<String> names, long digest) {
    String speaker = answer.site().cluster();
    boolean isHome = speaker.equals(home);
    Map<String, NamespaceLocation> listed = new HashMap<>();
    names.forEach(it -> listed.put(it, new NamespaceLocation(it, true, List.of(), List.of())));
    answer.namespaces().forEach(it -> listed.put(it.namespace(), it));
    Map<String, Route> next = new HashMap<>(routes);
    next.entrySet()
        .removeIf(
            it -> it.getValue().cluster().equals(speaker) && !listed.containsKey(it.getKey()));
    Map<String, PartnerSite> described = new HashMap<>(sites);
    boolean mayAdd = isHome || speaker.equals(accountCluster());
    for (NamespaceLocation location : listed.values()) {
      String name = location.namespace();
      Route route = routes.get(name);
      if (route != null && route.clusters().contains(speaker)) {
        next.put(name, route.with(speaker, location));
      } else if (route == null ? mayAdd : isHome && !homeNames.contains(name)) {
        next.put(name, Route.first(speaker, location));
      } else {
        continue;
      }
      location.partners().stream()
          .filter(it -> isHome || mayDescribe(speaker, it.cluster()))
          .forEach(it -> described.put(it.cluster(), it));
    }
    described.put(speaker, answer.site());
    Set<String> used = new HashSet<>(Set.of(home));
    next.values().forEach(it -> used.addAll(it.clusters()));
    described.keySet().retainAll(used);
    Map<String, Long> announced = new HashMap<>(digests);
    announced.put(speaker, digest);
    Set<String> ofHome = isHome ? listed.keySet() : homeNames;
    return new KnownLocations(home, next, described, announced, homeSilent, ofHome);
  }

  /// Otherwise one partner could replace the CA of another, and pose as it for other namespaces.
  private boolean mayDescribe(String speaker, String cluster) {
    return routes.values().stream()
        .filter(it -> it.clusters().contains(cluster))
        .allMatch(it -> it.clusters().contains(speaker));
  }

  /// Returns the knowledge for a client that logs in at this cluster. A token does so at a partner
  /// if its own cluster is lost, and an identity can be replaced by one of an unrelated cluster.
  public KnownLocations withHome(String cluster) {
    if (cluster.equals(home)) {
      return this;
    }
    return sites.containsKey(cluster)
        ? new KnownLocations(cluster, routes, sites, digests, false, routes.keySet())
        : none(cluster);
  }

  public KnownLocations withHomeSilent(boolean silent) {
    return new KnownLocations(home, routes, sites, digests, silent, homeNames);
  }

  /// Adds the handovers that another process of this device has followed.
  public KnownLocations withLater(KnownLocations other) {
    Map<String, Route> next = new HashMap<>(routes);
    Map<String, PartnerSite> described = new HashMap<>(sites);
    other.routes.forEach((name, theirs) -> {
      Route own = routes.get(name);
      if (own != null && theirs.sinceMillis() > own.sinceMillis()) {
        next.put(name, theirs);
        other.sites.forEach(described::putIfAbsent);
      }
    });
    return new KnownLocations(home, next, described, digests, homeSilent, homeNames);
  }
}
