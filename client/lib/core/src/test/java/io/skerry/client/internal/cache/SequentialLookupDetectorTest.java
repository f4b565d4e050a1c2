package io.skerry.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileRef;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SequentialLookupDetectorTest {
  private final SequentialLookupDetector detector = new SequentialLookupDetector();
  private boolean highLatency = true;

  /// Records a lookup at the given time and returns whether it triggers a listing.
  private boolean triggersListing(String path, long second) throws SkerryException {
    FileRef file = RemotePath.parse("/demo/" + path).reference();
    long nanos = Duration.ofSeconds(second).toNanos();
    boolean suggested =
        detector.suggestListing(Principal.SELF, file, highLatency, nanos).isPresent();
    detector.recordLookup(Principal.SELF, file, nanos);
    return suggested;
  }

  @Test
  void promptSiblingLookupTriggersListing() throws SkerryException {
    assertFalse(triggersListing("d/a", 0));
    assertFalse(triggersListing("d/a", 0));
    assertFalse(triggersListing("e/b", 0));
    assertFalse(triggersListing("d/b", 3));
    assertTrue(triggersListing("d/c", 4));
  }

  @Test
  void lowLatencyRequiresBurstOfLookups() throws SkerryException {
    highLatency = false;
    for (int i = 0; i < 200; i++) {
      assertFalse(triggersListing("slow/" + i, i / 4));
      assertFalse(triggersListing("repeated/a", 0));
      assertEquals(
          i == SequentialLookupDetector.LOW_LATENCY_LOOKUPS, triggersListing("fast/" + i, 0));
    }
  }

  @Test
  void ineffectiveListingsAreRateLimited() throws SkerryException {
    for (int second = 0; second < 20; second++) {
      assertEquals(
          second == 1 || second == 12, triggersListing("d/" + second, second), second + " s");
    }
  }
}
