package io.skerry.client.internal.location;

import io.skerry.client.internal.transport.PartnerCall;
import io.skerry.proto.types.PartnerSite;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A mirror partner that does not accept the client for some namespaces. It never changes a route:
/// it only explains a failure, or shows that waiting for the known primary is pointless.
///
/// @param site the partner's name
/// @param sinceMillis for each of these namespaces, when it moved to the partner; 0 if it has not
public record PartnerRefusal(String site, String reason, Map<String, Long> sinceMillis) {
  public PartnerRefusal {
    sinceMillis = Map.copyOf(sinceMillis);
  }

  /// Asks the partner about the namespaces for which it does not accept the client, if any.
  ///
  /// @param accepted the other namespaces
  public static Optional<PartnerRefusal> ask(
      KnownLocations known, String cluster, String reason, Collection<String> accepted) {
    Map<String, String> primaries = new HashMap<>();
    known
        .routes()
        .forEach((name, route) -> {
          if (route.clusters().contains(cluster)
              && !route.cluster().equals(cluster)
              && route.standing() != Route.Standing.REPLICA
              && !accepted.contains(name)) {
            primaries.put(name, route.cluster());
          }
        });
    PartnerSite partner = known.sites().get(cluster);
    if (partner == null || primaries.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Long> moved = PartnerCall.findHandovers(partner, primaries);
    Map<String, Long> since = new HashMap<>();
    primaries.keySet().forEach(it -> since.put(it, moved.getOrDefault(it, 0L)));
    return Optional.of(new PartnerRefusal(partner.name(), reason, since));
  }

  private boolean hasMoved(KnownLocations known, String namespace) {
    return sinceMillis.getOrDefault(namespace, 0L) > known.tenure(namespace).sinceMillis();
  }

  /// A call without a known namespace concerns all those of its cluster.
  private static List<String> namespaces(KnownLocations known, String scope) {
    if (known.routes().containsKey(scope)) {
      return List.of(scope);
    }
    return known.routes().keySet().stream()
        .filter(it -> known.tenure(it).cluster().equals(known.accountCluster()))
        .sorted()
        .toList();
  }

  /// Returns whether the partner has shown that it is the primary of everything in a scope.
  public boolean isFinal(KnownLocations known, String scope) {
    List<String> names = namespaces(known, scope);
    return !names.isEmpty() && names.stream().allMatch(it -> hasMoved(known, it));
  }

  /// Returns the text for an error in a scope; empty if the refusal does not concern it.
  public Optional<String> describe(KnownLocations known, String scope) {
    List<String> names = namespaces(known, scope);
    if (names.stream().noneMatch(sinceMillis::containsKey)) {
      return Optional.empty();
    }
    String subject =
        names.stream()
            .filter(it -> hasMoved(known, it))
            .findFirst()
            .map(it -> "namespace " + it + " has moved to site " + site + ", which")
            .orElse("the mirror partner, site " + site + ",");
    return Optional.of(subject + " does not accept this client: " + reason);
  }
}
