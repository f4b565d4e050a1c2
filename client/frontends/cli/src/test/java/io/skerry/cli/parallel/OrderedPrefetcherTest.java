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
  private final List<Integer> consumed = new ArrayList<>();

  @Test
  void consumesInSubmissionOrderWhenWindowIsFull() throws IOException {
    CompletableFuture<Boolean> second =
        new CompletableFuture<Boolean>().orTimeout(30, TimeUnit.SECONDS);
    try (OrderedPrefetcher prefetcher = new OrderedPrefetcher(2)) {
      prefetcher.add(() -> consume(second.join() ? 1 : 0));
      prefetcher.add(() -> consume(second.complete(true) ? 2 : 0));
      prefetcher.add(() -> consume(3));
      assertEquals(List.of(1), consumed);
    }
    assertEquals(List.of(1, 2, 3), consumed);
  }

  @Test
  void failureIsReportedInOrderAndDiscardsLaterResults() throws IOException {
    IOException failure = new IOException("read failed");
    try (OrderedPrefetcher prefetcher = new OrderedPrefetcher(3)) {
      prefetcher.add(() -> consume(1));
      prefetcher.add(() -> {
        throw failure;
      });
      prefetcher.add(() -> consume(3));
      assertEquals(failure, assertThrows(IOException.class, prefetcher::close));
    }
    assertEquals(List.of(1), consumed);
  }

  private OrderedPrefetcher.Continuation consume(int number) {
    return () -> consumed.add(number);
  }
}
