package io.skerry.client.internal.location;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.location.KnownLocations.Tenure;
import io.skerry.client.internal.location.Route.Standing;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.SiteLocations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rules by which a client of cluster a moves.
class KnownLocationsTest {
  private static final Handover A_TO_B = new Handover("a", "b", 10, true, Optional.empty());
  private static final Handover B_TO_C = new Handover("b", "c", 20, false, Optional.empty());
  private static final Handover B_TO_A = new Handover("b", "a", 30, false, Optional.empty());

  private KnownLocations known = KnownLocations.none("a");

  private static PartnerSite site(String cluster) {
    return new PartnerSite(cluster, cluster, "ca-" + cluster, List.of(cluster + ":1"), "", "");
  }

  private static NamespaceLocation data(boolean writable, List<Handover> list, String... partners) {
    return new NamespaceLocation(
        "data", writable, list, Arrays.stream(partners).map(KnownLocationsTest::site).toList());
  }

  private void hear(String cluster, NamespaceLocation location, String... unmirrored) {
    known = known.with(new SiteLocations(site(cluster), List.of(location)), List.of(unmirrored), 1);
  }

  private void failOver(String... unmirrored) {
    hear("a", data(true, List.of(), "b"), unmirrored);
    hear("b", data(true, List.of(A_TO_B), "a"));
  }

  private Standing standing() {
    return Objects.requireNonNull(known.routes().get("data")).standing();
  }

  @Test
  void silenceOrAWritablePartnerWithoutHandoverMovesNothing() {
    hear("a", data(true, List.of(), "b"));
    known = known.withHomeSilent(true);
    hear("b", data(false, List.of(), "a"));
    hear("b", data(true, List.of()));
    assertEquals(new Tenure("a", 0), known.tenure("data"));
    assertEquals("a", known.accountCluster());
  }

  @Test
  void formerPrimaryThatReturnsIsIgnoredUntilAFailback() {
    failOver();
    hear("a", data(true, List.of(), "b"));
    assertEquals(new Tenure("b", 10), known.tenure("data"));
    hear("a", data(true, List.of(A_TO_B, B_TO_A), "b"));
    assertEquals(new Tenure("a", 30), known.tenure("data"));
  }

  @Test
  void clientMovesOnlyToTheClusterThatPresentsTheLatestHandover() {
    hear("a", data(true, List.of(), "b"));
    hear("c", data(true, List.of(A_TO_B, B_TO_C), "b"));
    assertEquals("a", known.tenure("data").cluster(), "c is no known partner");
    hear("b", data(false, List.of(A_TO_B, B_TO_C), "c"));
    assertEquals(Standing.DISPLACED, standing());
    hear("b", data(true, List.of(A_TO_B), "a"));
    assertEquals("a", known.tenure("data").cluster(), "b was restored from a backup");
    hear("c", data(true, List.of(A_TO_B, B_TO_C), "b"));
    assertEquals(new Tenure("c", 20), known.tenure("data"));
  }

  @Test
  void usersOfAReplicaDoNotLookForThePrimary() {
    hear("a", data(false, List.of(B_TO_C), "c"));
    assertEquals(Standing.REPLICA, standing());
  }

  @Test
  void frozenPrimaryIsDisplacedUntilItResumes() {
    hear("a", data(true, List.of(), "b"));
    hear("a", data(false, List.of(), "b"));
    assertEquals(Standing.DISPLACED, standing());
    hear("a", data(true, List.of(), "b"));
    assertEquals(Standing.PRIMARY, standing());
  }

  @Test
  void partnerCannotClaimOtherNamespacesOrPoseAsAnotherPartner() {
    var plans = new NamespaceLocation("plans", true, List.of(), List.of(site("c")));
    var both = new SiteLocations(site("a"), List.of(data(true, List.of(), "b"), plans));
    known = known.with(both, List.of("local"), 1);
    var forged = new PartnerSite("c", "c", "ca-b", List.of("b:1"), "", "");
    hear("b", new NamespaceLocation("data", true, List.of(A_TO_B), List.of(forged)));
    hear("b", new NamespaceLocation("local", true, List.of(A_TO_B), List.of()), "data");
    hear("b", new NamespaceLocation("plans", true, List.of(A_TO_B), List.of()), "data");
    assertEquals("a", known.tenure("local").cluster());
    assertEquals("a", known.tenure("plans").cluster());
    assertEquals(site("c"), known.sites().get("c"));
  }

  @Test
  void accountStaysAtHomeWhileThatServesANamespaceAndResponds() {
    failOver("local");
    assertEquals("a", known.accountCluster());
    known = known.withHomeSilent(true);
    assertEquals("b", known.accountCluster());
    assertEquals("a", known.tenure("local").cluster());
  }

  @Test
  void refusalEndsTheWaitOnlyForWhatHasMovedSince() {
    hear("a", data(true, List.of(), "b"), "local");
    var moved = new PartnerRefusal("b", "revoked", Map.of("data", A_TO_B.atMillis()));
    assertFalse(new PartnerRefusal("b", "revoked", Map.of("data", 0L)).isFinal(known, "data"));
    assertTrue(moved.isFinal(known, "data"));
    assertEquals(Optional.empty(), moved.describe(known, "local"));
    assertFalse(moved.isFinal(known, "local") || moved.isFinal(known, ""));
    hear("a", data(true, List.of(), "b"));
    assertTrue(moved.isFinal(known, ""));
    hear("a", data(true, List.of(A_TO_B, B_TO_A), "b"));
    assertFalse(moved.isFinal(known, "data"));
  }

  @Test
  void onlyTheCurrentPrimaryTellsOfAHandoverAndOnlyToClientsOfAFormerOne() {
    assertEquals(Optional.of(20L), data(true, List.of(A_TO_B, B_TO_C)).movedAt("a", "c"));
    assertEquals(Optional.empty(), data(true, List.of(A_TO_B, B_TO_C)).movedAt("a", "b"));
    assertEquals(Optional.empty(), data(false, List.of(A_TO_B)).movedAt("a", "b"));
    assertEquals(Optional.empty(), data(true, List.of(A_TO_B)).movedAt("", "b"));
  }

  @Test
  void homeTakesBackANameThatAPartnerListedFirst() {
    failOver();
    hear("b", data(true, List.of(A_TO_B), "a"), "new");
    assertEquals("b", known.tenure("new").cluster());
    hear("a", data(false, List.of(A_TO_B), "b"), "new");
    assertEquals("a", known.tenure("new").cluster());
  }

  @Test
  void fileKeepsTheHandoversOfOtherProcesses(@TempDir Path directory) throws IOException {
    LocationFile file = new LocationFile(directory.resolve("state/locations"));
    hear("a", data(true, List.of(), "b"));
    KnownLocations behind = known;
    failOver();
    file.write(known);
    assertEquals(known, file.read());
    assertEquals(new Tenure("b", 10), behind.withLater(file.read()).tenure("data"));
    assertEquals(KnownLocations.none("z"), file.read().withHome("z"));
    Files.writeString(file.path(), "damaged");
    assertFalse(file.read().serves("b"));
  }
}
