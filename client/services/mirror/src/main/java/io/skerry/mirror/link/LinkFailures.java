package io.skerry.mirror.link;

import java.io.IOException;
import java.io.UncheckedIOException;

/// Words the failures that a link reports in its status.
public final class LinkFailures {
  private LinkFailures() {}

  public static String describe(Exception failure) {
    Throwable cause = failure instanceof UncheckedIOException ? failure.getCause() : failure;
    return cause instanceof IOException && cause.getMessage() != null
        ? cause.getMessage()
        : failure.toString();
  }
}
