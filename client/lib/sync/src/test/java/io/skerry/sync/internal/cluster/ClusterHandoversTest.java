package io.skerry.sync.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.Handover;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What a device that last synchronized with cluster a concludes from a chain of handovers.
class ClusterHandoversTest {
  private static final long SEQUENCE = 7;

  private static Handover switchover(String from, String to, long at) {
    return new Handover(from, to, at, false, Optional.empty());
  }

  /// @param source the cluster that took the recovery point, 10 ms before the failover
  private static Handover failover(String from, String to, long at, String source) {
    var feed = new MirrorRecoveryPoint.FeedPosition(source, 1, SEQUENCE);
    var point = new MirrorRecoveryPoint("snapshot", Instant.ofEpochMilli(at - 10), feed);
    return new Handover(from, to, at, true, Optional.of(point));
  }

  private static Optional<Long> arrived(String incarnation, Handover... chain) {
    return ClusterHandovers.relocation("site", List.of(chain), "a", Optional.of(incarnation))
        .map(Relocation::sequence);
  }

  @Test
  void theLastDepartureFromTheClusterDecides() {
    Handover lossy = failover("a", "b", 100, "a");
    assertEquals(Optional.empty(), arrived("1", switchover("b", "c", 100)));
    assertEquals(Optional.of(SEQUENCE), arrived("1", lossy, failover("b", "c", 200, "b")));
    assertEquals(
        Optional.of(Relocation.COMPLETE),
        arrived("1", lossy, switchover("b", "a", 200), switchover("a", "b", 300)));
    assertEquals(
        Optional.of(0L), arrived("1", switchover("b", "a", 50), failover("a", "b", 100, "b")));
  }

  @Test
  void incomparablePositionsMakeTheLossUnknown() {
    Optional<Long> unknown = Optional.of(Relocation.UNKNOWN);
    Handover first = switchover("a", "b", 100);
    assertEquals(unknown, arrived("2", failover("a", "b", 100, "a")));
    assertEquals(unknown, arrived("1", new Handover("a", "b", 100, true, Optional.empty())));
    assertEquals(unknown, arrived("1", first, switchover("c", "d", 200)));
    assertEquals(unknown, arrived("1", first, failover("b", "c", 105, "b")));
  }
}
