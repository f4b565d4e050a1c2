package io.skerry.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.store.StoreException.Kind;
import org.junit.jupiter.api.function.Executable;

final class StoreAssertions {
  private StoreAssertions() {}

  /// Returns the message of the failure.
  static String assertFails(Kind kind, String reason, Executable request) {
    StoreException failure = assertThrows(StoreException.class, request);
    String message = failure.getMessage();
    assertEquals(kind, failure.kind(), message);
    assertTrue(message.startsWith("store ") && message.contains(reason), message);
    return message;
  }
}
