package io.skerry.sync.folder;

import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// The remote side of a folder that is opened without a client.
final class OfflineEndpoint implements Endpoint {
  static OfflineException failure() {
    return new OfflineException("the folder was opened without a connection", null);
  }

  @Override
  public String identity() throws IOException {
    throw failure();
  }

  @Override
  public Hints changes(String cursor) throws IOException {
    throw failure();
  }

  @Override
  public Entry stat(String path) throws IOException {
    throw failure();
  }

  @Override
  public Map<String, Entry> list(String directory) throws IOException {
    throw failure();
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    throw failure();
  }

  @Override
  public Sink create(String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    throw failure();
  }

  @Override
  public void retain(String path, byte[] content) throws IOException {
    throw failure();
  }

  @Override
  public List<Outcome> apply(List<Operation> operations) {
    return Collections.nCopies(operations.size(), new Outcome.Failed(failure()));
  }

  @Override
  public boolean isHashing() {
    return false;
  }

  @Override
  public void watch(Runnable onChange) {}

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
