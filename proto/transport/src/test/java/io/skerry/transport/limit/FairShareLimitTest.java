package io.skerry.transport.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FairShareLimitTest {
  private final List<String> exceeded = new ArrayList<>();
  private final FairShareLimit limit =
      new FairShareLimit("things", 12, (name, user) -> exceeded.add(user));

  private static final class Connection implements FairShareLimit.Holder {
    private final String user;
    private boolean evicted;

    Connection(String user) {
      this.user = user;
    }

    @Override
    public String user() {
      return user;
    }

    @Override
    public void evict() {
      evicted = true;
    }
  }

  private final List<Connection> open = new ArrayList<>();

  /// Opens connections until one is refused, and returns their number.
  private int fill(String user) {
    int count = 0;
    for (var next = new Connection(user); limit.tryAcquire(next); next = new Connection(user)) {
      count++;
      open.add(next);
      open.stream().filter(it -> it.evicted).forEach(it -> limit.add(it, -1));
      open.removeIf(it -> it.evicted);
    }
    return count;
  }

  @Test
  void newcomersDisplaceTheLargestUser() {
    assertEquals(9, fill("a"));
    assertEquals(4, fill("b"));
    assertEquals(3, fill("c"));
    assertEquals(2, fill("d"));
    assertEquals(0, fill("a"));
    assertEquals(12, limit.used());
  }

  @Test
  void slowReleasesDoNotLetEachHolderOfAUserFillTheLimit() {
    var first = new Connection("a");
    var second = new Connection("a");
    var other = new Connection("b");
    limit.add(first, 8);
    limit.add(second, 5);
    assertTrue(first.evicted);
    assertFalse(second.evicted);

    limit.add(second, 1);
    limit.add(other, 1);

    assertTrue(second.evicted);
    assertFalse(other.evicted);
  }

  @Test
  void growthEvictsOnlyTheLargestHolderOfTheLargestUser() {
    var small = new Connection("a");
    var large = new Connection("a");
    var other = new Connection("b");
    limit.add(small, 3);
    limit.add(large, 5);
    limit.add(other, 1);
    assertTrue(limit.admits("b"));

    limit.add(other, 5);
    limit.add(large, 5);
    assertTrue(large.evicted);
    assertFalse(small.evicted || other.evicted);
    assertEquals(List.of("a"), exceeded);
    assertFalse(limit.admits("a"), "an evicted holder counts until it has released everything");
    assertTrue(limit.admits("c"));

    limit.add(large, -10);
    assertTrue(limit.admits("a"));
  }
}
