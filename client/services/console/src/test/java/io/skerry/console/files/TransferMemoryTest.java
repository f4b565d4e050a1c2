package io.skerry.console.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferMemoryTest {
  private static final int MIB = 1 << 20;

  private final TransferMemory.Pool pool = new TransferMemory.Pool(128 * MIB, Duration.ZERO);

  /// Starts transfers that never end, until one is refused.
  private List<TransferMemory.Reservation> stall() throws IOException {
    TransferMemory party = new TransferMemory(pool);
    List<TransferMemory.Reservation> held = new ArrayList<>();
    try {
      while (true) {
        held.add(party.reserve(MIB));
      }
    } catch (SkerryException e) {
      assertEquals(ErrorCode.BUSY, e.errorCode());
      return held;
    }
  }

  @Test
  void stalledPartiesLeaveMemoryForOthers() throws IOException {
    List<TransferMemory.Reservation> first = stall();
    assertEquals(16, first.size());
    for (int i = 0; i < 10; i++) {
      assertTrue(stall().size() > 0, "party " + i);
    }
    first.forEach(TransferMemory.Reservation::close);
    assertTrue(stall().size() >= 8);
  }

  @Test
  void sessionsOfOneUserHaveOneShare() {
    assertSame(TransferMemory.forUploads("alice"), TransferMemory.forUploads("alice"));
    assertNotSame(TransferMemory.forUploads("alice"), TransferMemory.forUploads("bob"));
  }
}
