package io.skerry.cli.admin.key;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.admin.ReencryptionStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReencryptionOutputTest {
  @Test
  void progressNeverExceedsTheEstimate() {
    var status =
        new ReencryptionStatus(
            Instant.EPOCH, false, 1, 16 << 20, 15 << 20, Optional.empty(), List.of());
    assertEquals(
        "re-encrypting: 16M of about 16M rewritten, 1 file(s) left",
        ReencryptionOutput.summary(status));
  }
}
