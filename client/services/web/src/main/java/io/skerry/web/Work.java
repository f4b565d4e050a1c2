package io.skerry.web;

import java.io.IOException;

/// A blocking step of a request.
public interface Work<T> {
  T run() throws IOException;
}
