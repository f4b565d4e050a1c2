package io.skerry.proto.types;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// At which sites the copies of a chunk lie, and nowhere else. As text: `berlin=2,paris=1`.
///
/// @param ofReplicas the site of each copy, sorted; none if copies may lie anywhere
public record SiteReplicas(List<String> ofReplicas) {
  public static final SiteReplicas ANYWHERE = new SiteReplicas(List.of());

  private static final Pattern PART = Pattern.compile("([^=,\\s]+)=([1-9])");

  public SiteReplicas {
    ofReplicas = ofReplicas.stream().sorted().toList();
  }

  /// @throws IllegalArgumentException with a line for a person
  public static SiteReplicas parse(String text) {
    List<String> sites = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      Matcher found = PART.matcher(part);
      if (!found.matches() || sites.contains(found.group(1))) {
        throw new IllegalArgumentException(
            "invalid sites: \"" + text + "\"; name each once with its copies: berlin=2,paris=1");
      }
      sites.addAll(Collections.nCopies(Integer.parseInt(found.group(2)), found.group(1)));
    }
    return new SiteReplicas(sites);
  }

  public boolean anywhere() {
    return ofReplicas.isEmpty();
  }

  /// The sites, each once.
  public List<String> names() {
    return ofReplicas.stream().distinct().toList();
  }

  /// How many copies are bound to a site.
  public int at(String site) {
    return Collections.frequency(ofReplicas, site);
  }

  /// Whether every site has at least as many copies here as there.
  public boolean covers(SiteReplicas wanted) {
    return wanted.names().stream().allMatch(site -> at(site) >= wanted.at(site));
  }

  /// Whether any copy may lie at a site.
  public boolean allows(String site) {
    return anywhere() || ofReplicas.contains(site);
  }

  @Override
  public String toString() {
    return anywhere()
        ? "anywhere"
        : names().stream().map(site -> site + "=" + at(site)).collect(Collectors.joining(","));
  }
}
