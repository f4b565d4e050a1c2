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

/// P2: whoever holds a subject is found, be it one lease or several.
final class GrantIndexTest {
  private static final int SUBJECTS = 3;

  private record Held(Lease lease, DelegationKey subject) {}

  private static final class Silent implements RecallChannel {
    @Override
    public void recall(long number, List<Long> inodes) {}

    @Override
    public void onLeaseEnded() {}
  }

  private final GrantIndex grants = new GrantIndex(1 << 20);
  private final Map<Held, Long> model = new HashMap<>();
  private final List<Lease> leases =
      LongStream.range(0, 4)
          .mapToObj(
              number ->
                  new Lease(number, new DelegationClient(1, number, "alice", new Silent()), 0))
          .toList();

  @Test
  void holdersAreThoseWhoWereGrantedAndHaveNotReleased() {
    SplittableRandom random = new SplittableRandom(1);
    for (long step = 5; step < 5_000; step++) {
      Lease lease = leases.get(random.nextInt(leases.size()));
      Held held = new Held(lease, new DelegationKey(1, random.nextInt(SUBJECTS)));
      int what = random.nextInt(100);
      if (what < 45) {
        grants.add(lease, Set.of(held.subject()), step);
        model.put(held, step);
      } else if (what < 70) {
        grants.release(lease, held.subject());
        model.remove(held);
      } else if (what < 99) {
        long until = step - random.nextInt(30);
        grants.release(lease, held.subject(), until);
        model.computeIfPresent(held, (_, last) -> last <= until ? null : last);
      } else {
        grants.clear(leases);
        model.clear();
      }
      assertEquals(model.keySet(), found(), "step " + step);
      assertEquals(model.size(), grants.total(), "step " + step);
    }
  }

  private Set<Held> found() {
    Set<Held> found = new HashSet<>();
    for (int mark = 0; mark < SUBJECTS; mark++) {
      DelegationKey subject = new DelegationKey(1, mark);
      grants.holders(subject).forEach(lease -> found.add(new Held(lease, subject)));
    }
    return found;
  }
}
