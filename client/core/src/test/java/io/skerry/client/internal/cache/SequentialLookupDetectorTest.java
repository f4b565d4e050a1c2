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
  private final SequentialLookupDetector runs = new SequentialLookupDetector();

  /// Whether a look at this second becomes a listing.
  private boolean lists(String path, long second) throws SkerryException {
    FileRef file = RemotePath.parse("/demo/" + path).reference();
    long nanos = Duration.ofSeconds(second).toNanos();
    boolean lists = runs.suggestListing(Principal.SELF, file, nanos).isPresent();
    runs.recordLookup(Principal.SELF, file, nanos);
    return lists;
  }

  @Test
  void itTakesAnotherNameOfTheSameDirectorySoonAfter() throws SkerryException {
    assertFalse(lists("d/a", 0));
    assertFalse(lists("d/a", 0));
    assertFalse(lists("e/b", 0));
    assertFalse(lists("d/b", 3));
    assertTrue(lists("d/c", 4));
  }

  @Test
  void aListingThatDoesNotHelpIsSeldomRepeated() throws SkerryException {
    for (int second = 0; second < 20; second++) {
      assertEquals(second == 1 || second == 12, lists("d/" + second, second), second + " s");
    }
  }
}
