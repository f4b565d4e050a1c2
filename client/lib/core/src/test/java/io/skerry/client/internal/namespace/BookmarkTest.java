package io.skerry.client.internal.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.ChangeFeed.Divergence;
import io.skerry.client.error.SkerryException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BookmarkTest {
  /// Incarnation 2 of namespace 7, restored from a backup that ends with event 20 of timeline b.
  private static final String RESTORED = "2-7-f-90,b-20,a-10,0-0";

  private static Optional<Divergence> divergence(String bookmark) throws SkerryException {
    return Bookmark.parse(RESTORED).divergence(Bookmark.parse(bookmark));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "1-7-b-25,a-10,0-0 20 2-7-b-20,a-10,0-0 true",
        "1-7-b-25 20 2-7-b-20,a-10,0-0 true",
        "1-7-d-50,c-40,b-30,a-10,0-0 20 2-7-b-20,a-10,0-0 true",
        "1-7-b-20,a-10,0-0 20 2-7-b-20,a-10,0-0 false",
        "1-7-a-5,0-0 5 2-7-a-5,0-0 false",
        "3-7-e-18,b-15,a-10,0-0 15 2-7-b-15,a-10,0-0 true"
      })
  void historiesDivergeAtTheEarlierEndOfTheirNewestCommonTimeline(
      String bookmark, long sequence, String common, boolean lost) throws SkerryException {
    Divergence found = divergence(bookmark).orElseThrow();
    assertEquals(new Divergence(found.id(), sequence, common, lost), found);
    assertEquals(divergence(common).orElseThrow().id(), found.id());
  }

  @Test
  void unknownTimelinesAndOtherNamespacesHaveNoCommonPosition() throws SkerryException {
    assertEquals(Optional.empty(), divergence("1-7-d-50"));
    assertEquals(Optional.empty(), divergence("1-8-b-25,a-10,0-0"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "b-20", "1-7-b-25,", "1-7-b-25,1-7-a-10"})
  void malformedTextIsRejected(String text) {
    assertThrows(SkerryException.class, () -> Bookmark.parse(text));
  }
}
