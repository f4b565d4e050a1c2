package io.skerry.metadata.model.mirror;

import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.types.NamespaceRole.NONE;
import static io.skerry.proto.types.NamespaceRole.OWNER;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Merges the policies of the two sides of a link.
class MirroredPolicyTest {
  private static final int UID = 7;

  private final Side first = new Side();
  private final Side second = new Side();

  private static final class Side {
    MirroredPolicy own = MirroredPolicy.INITIAL;
    MirroredPolicy seen = MirroredPolicy.INITIAL;

    void receive(Side peer) {
      own = new MirroredPolicy.Merge(own, seen, peer.own, peer.seen).twoWay();
      seen = peer.own;
    }

    void grant(NamespaceRole role) {
      own = own.withRoles(own.roles().withUser(UID, role));
    }

    void limit(long bytes) {
      own = new MirroredPolicy(0, 0, own.roles(), own.settings().with(QUOTA_BYTES, bytes));
    }

    NamespaceRole role() {
      return own.roles().users().getOrDefault(UID, NONE);
    }
  }

  private void settle() {
    for (int i = 0; i < 3; i++) {
      first.receive(second);
      second.receive(first);
    }
    assertEquals(first.own, second.own);
  }

  @Test
  void changesOfBothSidesAreKept() {
    first.grant(READER);
    second.limit(100);
    settle();
    assertEquals(READER, second.role());
    assertEquals(100, first.own.settings().get(QUOTA_BYTES));

    second.grant(OWNER);
    first.limit(0);
    settle();
    assertEquals(OWNER, first.role());
    assertEquals(0, second.own.settings().get(QUOTA_BYTES));
  }

  @Test
  void narrowerValueWinsAConflict() {
    first.grant(READER);
    settle();
    first.grant(WRITER);
    first.limit(200);
    second.grant(NONE);
    second.limit(100);
    settle();
    assertEquals(NONE, first.role());
    assertEquals(100, first.own.settings().get(QUOTA_BYTES));
  }

  @Test
  void failbackGivesNoAudienceTheOtherSidesRole() {
    MirroredPolicy base = everybody(READER, "a");
    MirroredPolicy opened = everybody(READER, "a", "b");
    assertEquals(opened, new MirroredPolicy.Merge(opened, base, base, base).failback());
    assertEquals(
        base, new MirroredPolicy.Merge(opened, base, everybody(WRITER, "a"), base).failback());
  }

  private static MirroredPolicy everybody(NamespaceRole role, String... audience) {
    MirroredPolicy initial = MirroredPolicy.INITIAL;
    return initial.withRoles(initial.roles().withDefaultRole(role).withAudience(Set.of(audience)));
  }

  @Test
  void sidesConvergeAndNeverUndoTheLastRevocation() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int run = 0; run < 2_000; run++) {
      boolean revoked = false;
      for (int step = random.nextInt(10); step > 0; step--) {
        Side side = random.nextBoolean() ? first : second;
        if (random.nextBoolean()) {
          side.receive(side.equals(first) ? second : first);
        } else {
          NamespaceRole role = List.of(NamespaceRole.values()).get(random.nextInt(4));
          // A grant that this side has not received is concurrent with the revocation.
          revoked =
              role == NONE
                  && side.role() != NONE
                  && first.role() == second.role()
                  && side.seen.roles().users().equals(side.own.roles().users());
          side.grant(role);
        }
      }
      settle();
      if (revoked) {
        assertEquals(NONE, first.role(), "-Dseed=" + seed + ", run " + run);
      }
    }
  }
}
