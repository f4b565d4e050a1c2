package io.skerry.cli.parallel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OrderedPrefetcherTest {
  private final List<Integer> used = new ArrayList<>();

  @Test
  void whatEndsLastIsStillUsedFirstAndMakesRoom() throws IOException {
    CompletableFuture<Boolean> second =
        new CompletableFuture<Boolean>().orTimeout(30, TimeUnit.SECONDS);
    try (OrderedPrefetcher order = new OrderedPrefetcher(2)) {
      order.add(() -> use(second.join() ? 1 : 0));
      order.add(() -> use(second.complete(true) ? 2 : 0));
      order.add(() -> use(3));
      assertEquals(List.of(1), used);
    }
    assertEquals(List.of(1, 2, 3), used);
  }

  @Test
  void aFailureShowsInItsTurnAndEndsTheRest() throws IOException {
    IOException failure = new IOException("no copy");
    try (OrderedPrefetcher order = new OrderedPrefetcher(3)) {
      order.add(() -> use(1));
      order.add(
          () -> {
            throw failure;
          });
      order.add(() -> use(3));
      assertEquals(failure, assertThrows(IOException.class, order::close));
    }
    assertEquals(List.of(1), used);
  }

  private OrderedPrefetcher.Continuation use(int number) {
    return () -> used.add(number);
  }
}
