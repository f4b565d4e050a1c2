package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class UplinkMonitorTest {
  private final AtomicLong clock = new AtomicLong();
  private final UplinkMonitor uplink = new UplinkMonitor(clock::get);

  @Test
  void slowNodesAreNotASlowUplink() {
    uplink.record(List.of());
    uplink.record(List.of(true));
    uplink.record(List.of(true, true, false));
    assertFalse(uplink.isSlow());
  }

  @Test
  void staysSlowWhileTheLinkToTheRelayIsCongested() {
    uplink.record(List.of(true, true, true));
    clock.addAndGet(UplinkMonitor.MEMORY_NANOS - 1);
    uplink.record(List.of(true));
    clock.addAndGet(UplinkMonitor.MEMORY_NANOS - 1);
    uplink.record(List.of(false));
    assertTrue(uplink.isSlow());
    clock.incrementAndGet();
    assertFalse(uplink.isSlow());
  }
}
