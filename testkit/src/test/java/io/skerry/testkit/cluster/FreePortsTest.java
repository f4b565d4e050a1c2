package io.skerry.testkit.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  private static final int PORTS = 30;

  /// Allocates more ports over time than the range contains, which forces reuse.
  @Test
  void portsStayReservedWhileUnbound() {
    try (FreePorts ours = new FreePorts(PORTS)) {
      Set<Integer> reserved = allocateAll(ours);
      for (int cluster = 0; cluster < 40; cluster++) {
        try (FreePorts others = new FreePorts(PORTS)) {
          assertFalse(
              allocateAll(others).stream().anyMatch(reserved::contains), "cluster " + cluster);
        }
      }
    }
  }

  private static Set<Integer> allocateAll(FreePorts ports) {
    Set<Integer> all = new HashSet<>();
    for (int i = 0; i < PORTS; i++) {
      all.add(ports.next());
    }
    return all;
  }
}
