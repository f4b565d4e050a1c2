package io.skerry.hadoop;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apache.hadoop.fs.RemoteIterator;

/// Adapts a paged directory iterator to Hadoop's `RemoteIterator`.
///
/// @param <E> the client library's entry type
/// @param <T> the type returned to the caller
final class Listing<E, T> implements RemoteIterator<T> {
  private final Iterator<E> entries;
  private final Showing<E, T> showing;

  Listing(Iterator<E> entries, Showing<E, T> showing) {
    this.entries = entries;
    this.showing = showing;
  }

  /// Converts one entry.
  interface Showing<E, T> {
    T show(E entry) throws IOException;
  }

  @Override
  public boolean hasNext() throws IOException {
    try {
      return entries.hasNext();
    } catch (UncheckedIOException e) {
      throw HadoopExceptions.unwrapped(e);
    }
  }

  @Override
  public T next() throws IOException {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return showing.show(entries.next());
  }
}
