package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.model.namespace.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PreferredLeaderSitesTest {
  private static Namespace namespace(int group, String leaderSite) {
    Namespace.Policy policy = new Namespace.Policy(3, 2, 65_536, 1 << 24);
    return new Namespace(1, "demo", 0, 0, 0, group, policy, new byte[] {1}, 1)
        .withLeaderSite(leaderSite);
  }

  @Test
  void groupPrefersLeaderSiteOfMostNamespaces() {
    List<Namespace> all =
        List.of(
            namespace(1, ""),
            namespace(1, "oslo"),
            namespace(1, "berlin"),
            namespace(2, "berlin"),
            namespace(1, "oslo"),
            namespace(2, "berlin"),
            namespace(3, "rome"),
            namespace(3, "bonn"));
    assertEquals(Optional.of("oslo"), PreferredLeaderSites.of(1, all));
    assertEquals(Optional.of("berlin"), PreferredLeaderSites.of(2, all));
    assertEquals(Optional.of("bonn"), PreferredLeaderSites.of(3, all));
    assertEquals(Optional.empty(), PreferredLeaderSites.of(4, all));
  }

  @Test
  void tieBreakerPrefersTheRootLeaderAndAcceptsAnyVoter() {
    List<String> others = List.of("a:1", "b:1", "d:1");
    assertEquals(
        List.of("d:1", "b:1", "a:1"),
        LeaderEligibility.handoverOrder(others, Optional.of("d:1"), Set.of("a:1")));
    assertEquals(
        List.of("a:1", "b:1", "d:1"),
        LeaderEligibility.handoverOrder(others, Optional.of("d:1"), Set.of("d:1")));
  }

  @Test
  void failedTransfersBackOffExponentially() {
    assertEquals(Duration.ofSeconds(20), LeaderEligibility.preferredSiteBackoff(1));
    assertEquals(Duration.ofSeconds(80), LeaderEligibility.preferredSiteBackoff(3));
    assertEquals(Duration.ofMinutes(10), LeaderEligibility.preferredSiteBackoff(6));
    assertEquals(Duration.ofMinutes(10), LeaderEligibility.preferredSiteBackoff(Integer.MAX_VALUE));
  }

  @Test
  void leadershipMovesToPreferredSiteOnlyIfServerIsEligible() {
    List<String> all = List.of("a:1", "b:1", "c:1");
    assertEquals(Optional.empty(), LeaderEligibility.successor("a:1", all, Set.of(), Set.of()));
    assertEquals(
        Optional.empty(), LeaderEligibility.successor("a:1", all, Set.of(), Set.of("a:1")));
    assertEquals(
        Optional.of("c:1"), LeaderEligibility.successor("a:1", all, Set.of(), Set.of("c:1")));
    assertEquals(
        Optional.empty(), LeaderEligibility.successor("a:1", all, Set.of("c:1"), Set.of("c:1")));
    assertEquals(
        Optional.empty(),
        LeaderEligibility.successor("a:1", List.of("a:1", "b:1"), Set.of(), Set.of("c:1")));
    // An ineligible leader transfers to any eligible server, at the preferred site if possible.
    assertEquals(
        Optional.of("c:1"), LeaderEligibility.successor("a:1", all, Set.of("a:1"), Set.of("c:1")));
    assertEquals(
        Optional.of("b:1"), LeaderEligibility.successor("a:1", all, Set.of("a:1"), Set.of("a:1")));
  }
}
