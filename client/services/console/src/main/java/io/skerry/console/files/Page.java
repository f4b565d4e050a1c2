package io.skerry.console.files;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// One page of a listing.
///
/// @param next the parameter `after` that requests the following page; empty on the last page
record Page<T>(List<T> entries, Optional<String> next) {
  static final int SIZE = 100;

  /// The number of entries that [#of] consumes. The extra one shows whether a page follows.
  static final int FETCH_SIZE = SIZE + 1;

  static <T> Page<T> of(Stream<T> source, Function<T, String> cursor) {
    List<T> found = source.limit(FETCH_SIZE).toList();
    return found.size() > SIZE
        ? new Page<>(found.subList(0, SIZE), Optional.of(cursor.apply(found.get(SIZE - 1))))
        : new Page<>(found, Optional.empty());
  }
}
