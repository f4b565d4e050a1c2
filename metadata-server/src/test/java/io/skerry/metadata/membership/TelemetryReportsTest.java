package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.rpc.DiskInfo;
import io.skerry.proto.rpc.Telemetry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TelemetryReportsTest {
  private final AtomicLong term = new AtomicLong();
  private final HeartbeatTracker heartbeats =
      new HeartbeatTracker(term::get, List::of, Duration.ZERO, Duration.ZERO, _ -> Duration.ZERO);
  private final TelemetryReports reports = heartbeats.telemetry();

  @Test
  void hostileReportIsBoundedAndHasNoControlCharacters() {
    DiskInfo disk =
        DiskInfo.newBuilder().setPath("/a\033[2J").setFailure("x".repeat(9_000)).build();
    reports.record(
        "storage/s1", Telemetry.newBuilder().addAllDisks(Collections.nCopies(1_000, disk)).build());

    Telemetry stored = reports.get("storage/s1").orElseThrow();
    assertTrue(stored.getSerializedSize() < 50_000);
    assertEquals("/a [2J", stored.getDisks(0).getPath());
  }

  @Test
  void newTermDiscardsReports() {
    reports.record("storage/s1", Telemetry.getDefaultInstance());
    term.incrementAndGet();
    heartbeats.resetIfNewTerm();
    assertTrue(reports.get("storage/s1").isEmpty());
  }
}
