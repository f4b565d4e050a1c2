package io.skerry.sync.internal.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntrySharing;
import io.skerry.client.EntrySharing.Grant;
import io.skerry.client.EntrySharing.Link;
import io.skerry.client.EntrySharing.Origin;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SharingMergeTest {
  private static final List<String> USERS = List.of("bob", "carol", "dave");
  private static final int ROUNDS = 5_000;

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);

  private static Attributes attributes(int mode, EntrySharing sharing) {
    var metadata = new PosixMetadata("alice", "alice", List.of(), List.of(), Map.of(), sharing);
    return new Attributes(mode, 0, metadata.encode());
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private Attributes any() {
    List<Grant> grants = new ArrayList<>();
    for (String user : USERS) {
      if (random.nextBoolean()) {
        var authority = oneOf(List.of(EntrySharing.Authority.values()).subList(1, 3));
        long id = 1L + random.nextInt(2);
        grants.add(new Grant(id, random.nextInt(2), false, user, "alice", authority, id == 1));
      }
    }
    List<Link> links = oneOf(List.of(List.of(), List.of(new Link(-7, random.nextBoolean()))));
    int mode = oneOf(List.of(0600, 0644));
    Origin origin = mode == 0600 ? oneOf(List.of(Origin.CHOSEN, Origin.UMASK)) : Origin.CHOSEN;
    var offer = oneOf(List.of(EntrySharing.Offer.values()));
    var sharing = new EntrySharing(origin, offer, grants, links, false);
    Attributes result = attributes(mode, sharing);
    assertEquals(sharing, SharingMerge.of(result), "the encoding loses nothing");
    return result;
  }

  private static Optional<Grant> grant(Attributes attributes, String user) {
    return SharingMerge.of(attributes).grants().stream()
        .filter(it -> it.grantee().equals(user))
        .findFirst();
  }

  @Test
  void sidesMergeEachShareAndARemovalOrRestrictionWins() {
    for (int i = 0; i < ROUNDS; i++) {
      Attributes base = any();
      Attributes one = any();
      Attributes two = any();
      String context = "-Dseed=" + seed + ", round " + i;
      Attributes merged = AttributeMerge.merge(base, one, two);
      assertEquals(merged, AttributeMerge.merge(base, two, one), context);
      for (String user : USERS) {
        Optional<Grant> result = grant(merged, user);
        if (grant(one, user).equals(grant(base, user))) {
          assertEquals(grant(two, user), result, context);
        } else if (grant(one, user).isEmpty()) {
          assertEquals(Optional.empty(), result, context);
        } else if (grant(one, user).orElseThrow().writeId() == 0) {
          assertEquals(0, result.map(Grant::writeId).orElse(0L), context);
        }
      }
      if (SharingMerge.isPrivate(one) && !SharingMerge.isPrivate(base)) {
        assertTrue(SharingMerge.isPrivate(merged), context);
      } else if (!SharingMerge.isPrivate(one) && !SharingMerge.isPrivate(two)) {
        assertFalse(SharingMerge.isPrivate(merged), context);
      }
    }
  }

  @Test
  void restrictionsGrantNothing() {
    for (int i = 0; i < ROUNDS; i++) {
      Attributes one = any();
      Attributes two = any();
      String context = "-Dseed=" + seed + ", round " + i;
      Attributes common = AttributeMerge.intersection(one, two);
      assertTrue(AttributeMerge.includes(one, common), context);
      assertTrue(AttributeMerge.includes(two, common), context);
      Attributes own = any();
      assertTrue(
          AttributeMerge.includes(own, new PermissionChange(one, two).restrict(own)), context);
    }
  }

  @Test
  void anEntryOutsideSharesKeepsTheEncodingOfEarlierStates() {
    assertEquals("alice\0alice\0\0", attributes(0644, EntrySharing.NONE).extended());
  }
}
