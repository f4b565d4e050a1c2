package io.skerry.console.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

class PageTest {
  @Test
  void neverAsksTheListingForASecondPage() {
    Iterable<Integer> listing =
        () ->
            Stream.iterate(
                    1,
                    i -> {
                      assertTrue(i < Page.FETCH_SIZE, "read beyond the fetched entries");
                      return i + 1;
                    })
                .iterator();

    Page<Integer> page =
        Page.of(StreamSupport.stream(listing.spliterator(), false), String::valueOf);

    assertEquals(Page.SIZE, page.entries().size());
    assertEquals(Optional.of(page.entries().getLast().toString()), page.next());
  }
}
