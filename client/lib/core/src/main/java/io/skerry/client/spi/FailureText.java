package io.skerry.client.spi;

import io.skerry.client.config.ConfigurationException;
import io.skerry.client.error.IoFailures;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Describes any failure for the error output or log of a front end or service.
public final class FailureText {
  private FailureText() {}

  /// Returns one line. Exceptions that indicate a bug are marked as internal errors.
  public static String describe(Throwable failure) {
    if (failure instanceof IOException io) {
      return IoFailures.describe(io);
    }
    if (failure instanceof UncheckedIOException && failure.getCause() instanceof IOException io) {
      return IoFailures.describe(io);
    }
    if (failure instanceof ConfigurationException invalid) {
      return invalid.message();
    }
    if (failure instanceof OutOfMemoryError) {
      return "out of memory: "
          + failure.getMessage()
          + " (for a larger heap, set SKERRY_JAVA_OPTS=-Xmx1g)";
    }
    return "internal error: " + failure;
  }
}
