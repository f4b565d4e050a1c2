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
  private final Mapper<E, T> mapper;

  Listing(Iterator<E> entries, Mapper<E, T> mapper) {
    this.entries = entries;
    this.mapper = mapper;
  }

  /// Converts one entry.
  interface Mapper<E, T> {
    T map(E entry) throws IOException;
  }

  @Override
  public boolean hasNext() throws IOException {
    try {
      return entries.hasNext();
    } catch (UncheckedIOException e) {
      throw HadoopExceptions.unwrap(e);
    }
  }

  @Override
  public T next() throws IOException {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return mapper.map(entries.next());
  }
}
