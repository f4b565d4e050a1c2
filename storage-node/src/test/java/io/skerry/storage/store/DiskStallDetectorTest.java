package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskStallDetectorTest {
  private final AtomicLong nanos = new AtomicLong(-5);
  private final DiskStallDetector watch = new DiskStallDetector(nanos::get);

  @Test
  void aDiskIsSilentWhileNothingEndsThatIsUnderWay() {
    nanos.addAndGet(100);
    assertEquals(0, watch.stalledNanos(), "nobody asks it");
    DiskStallDetector.Operation stuck = watch.begin();
    nanos.addAndGet(10);
    DiskStallDetector.Operation other = watch.begin();
    nanos.addAndGet(10);
    assertEquals(20, watch.stalledNanos(), "what begins is no answer");
    other.close();
    nanos.addAndGet(3);
    assertEquals(3, watch.stalledNanos(), "it is slow, and does not hang");
    stuck.close();
    nanos.addAndGet(100);
    assertEquals(0, watch.stalledNanos());
  }
}
