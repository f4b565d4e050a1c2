package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskStallDetectorTest {
  private final AtomicLong nanos = new AtomicLong(-5);
  private final DiskStallDetector detector = new DiskStallDetector(nanos::get);

  @Test
  void diskIsStalledWhileNoPendingOperationCompletes() {
    nanos.addAndGet(100);
    assertEquals(0, detector.stalledNanos(), "an idle disk is not stalled");
    DiskStallDetector.Operation stuck = detector.begin();
    nanos.addAndGet(10);
    DiskStallDetector.Operation other = detector.begin();
    nanos.addAndGet(10);
    assertEquals(20, detector.stalledNanos(), "starting an operation is not progress");
    other.close();
    nanos.addAndGet(3);
    assertEquals(3, detector.stalledNanos(), "completing any operation is progress");
    stuck.close();
    nanos.addAndGet(100);
    assertEquals(0, detector.stalledNanos());
  }
}
