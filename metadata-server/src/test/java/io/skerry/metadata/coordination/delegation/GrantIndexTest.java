package io.skerry.metadata.coordination.delegation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// P2: checks against a model that the index finds every lease that holds a key.
final class GrantIndexTest {
  private static final int KEYS = 3;

  private record Grant(Lease lease, DelegationKey key) {}

  private static final class NoOpChannel implements RecallChannel {
    @Override
    public void recall(long number, List<Long> inodes) {}

    @Override
    public void onLeaseEnded() {}
  }

  private final GrantIndex grants = new GrantIndex(1 << 20);
  private final Map<Grant, Long> model = new HashMap<>();
  private final List<Lease> leases =
      LongStream.range(0, 4)
          .mapToObj(number ->
              new Lease(number, new DelegationClient(1, number, "alice", new NoOpChannel()), 0))
          .toList();

  @Test
  void holdersMatchModel() {
    SplittableRandom random = new SplittableRandom(1);
    for (long step = 5; step < 5_000; step++) {
      Lease lease = leases.get(random.nextInt(leases.size()));
      Grant grant = new Grant(lease, new DelegationKey(1, random.nextInt(KEYS)));
      int choice = random.nextInt(100);
      if (choice < 45) {
        grants.add(lease, Set.of(grant.key()), step);
        model.put(grant, step);
      } else if (choice < 70) {
        grants.release(lease, grant.key());
        model.remove(grant);
      } else if (choice < 99) {
        long until = step - random.nextInt(30);
        grants.release(lease, grant.key(), until);
        model.computeIfPresent(grant, (_, last) -> last <= until ? null : last);
      } else {
        grants.clear(leases);
        model.clear();
      }
      assertEquals(model.keySet(), indexedGrants(), "step " + step);
      assertEquals(model.size(), grants.total(), "step " + step);
    }
  }

  private Set<Grant> indexedGrants() {
    Set<Grant> found = new HashSet<>();
    for (int keyId = 0; keyId < KEYS; keyId++) {
      DelegationKey key = new DelegationKey(1, keyId);
      grants.holders(key).forEach(lease -> found.add(new Grant(lease, key)));
    }
    return found;
  }
}
