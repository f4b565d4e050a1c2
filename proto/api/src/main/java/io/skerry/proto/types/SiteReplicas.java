package io.skerry.proto.types;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A site constraint: the number of replicas that each site stores. Unlisted sites store none. The
/// text form is `berlin=2,paris=1`. Immutable.
///
/// @param replicaSites one site name per replica, sorted; empty if placement is unconstrained
public record SiteReplicas(List<String> replicaSites) {
  public static final SiteReplicas ANYWHERE = new SiteReplicas(List.of());

  private static final Pattern PART = Pattern.compile("([^=,\\s]+)=([1-9])");

  public SiteReplicas {
    replicaSites = replicaSites.stream().sorted().toList();
  }

  /// Parses the text form. Each site must appear once, with 1 to 9 replicas.
  ///
  /// @throws IllegalArgumentException if the text is invalid; the message is suitable for users
  public static SiteReplicas parse(String text) {
    List<String> sites = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      Matcher matcher = PART.matcher(part);
      if (!matcher.matches() || sites.contains(matcher.group(1))) {
        throw new IllegalArgumentException(
            "invalid sites: \""
                + text
                + "\"; list each site once with its replica count, as in berlin=2,paris=1");
      }
      sites.addAll(Collections.nCopies(Integer.parseInt(matcher.group(2)), matcher.group(1)));
    }
    return new SiteReplicas(sites);
  }

  public boolean isUnconstrained() {
    return replicaSites.isEmpty();
  }

  /// Returns the distinct site names, sorted.
  public List<String> names() {
    return replicaSites.stream().distinct().toList();
  }

  /// Returns the number of replicas assigned to the site.
  public int replicasAt(String site) {
    return Collections.frequency(replicaSites, site);
  }

  /// Returns whether every site has at least as many replicas as in `required`.
  public boolean covers(SiteReplicas required) {
    return required.names().stream()
        .allMatch(site -> replicasAt(site) >= required.replicasAt(site));
  }

  /// Returns whether the site may store a replica.
  public boolean allows(String site) {
    return isUnconstrained() || replicaSites.contains(site);
  }

  @Override
  public String toString() {
    return isUnconstrained()
        ? "anywhere"
        : names().stream()
            .map(site -> site + "=" + replicasAt(site))
            .collect(Collectors.joining(","));
  }
}
