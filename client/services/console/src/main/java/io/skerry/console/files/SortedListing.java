package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.ApiException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/// Selects a page of a directory in another order than the server's. Each page reads the whole
/// directory, but holds only the entries of one page. Folders come first in every order.
final class SortedListing {
  /// Without a requested order, a larger directory is listed in the server's order, which is fast.
  static final int MAX_SORTED_BY_DEFAULT = 5_000;

  /// Less than the timeout of a query, which would look like an outage.
  private static final Duration TIME_LIMIT = Duration.ofSeconds(8);

  private static final Pattern NUMBER = Pattern.compile("0*([0-9]+)");

  /// @param sorted false if the entries are in the byte order of their names
  record Result(List<FileStatus> entries, Optional<String> next, boolean sorted) {}

  /// The position of an entry. A cursor contains slashes, unlike a name.
  private record Key(boolean file, long value, String collated, String name) {
    Key(boolean file, long value, String name) {
      this(file, value, collate(name), name);
    }

    static Key parse(String cursor) {
      String[] parts = cursor.split("/", -1);
      if (parts.length != 3) {
        throw ApiException.badRequest("Invalid parameter: after");
      }
      return new Key(parts[0].equals("f"), Long.parseLong(parts[1]), parts[2]);
    }

    String cursor() {
      return (file ? "f/" : "d/") + value + "/" + name;
    }
  }

  private final ToLongFunction<FileStatus> value;
  private final Comparator<Key> order;

  /// @param sort `name`, `size` or `time`, preceded by `-` for descending order
  SortedListing(String sort) {
    boolean descending = sort.startsWith("-");
    value =
        switch (sort.substring(descending ? 1 : 0)) {
          case "name" -> _ -> 0;
          case "size" -> it -> it.isRegular() ? it.size() : 0;
          case "time" -> it -> it.mtime().toEpochMilli();
          default -> throw ApiException.badRequest("Sort by name, size or time");
        };
    Comparator<Key> ascending =
        Comparator.comparingLong(Key::value).thenComparing(Key::collated).thenComparing(Key::name);
    order =
        Comparator.comparing(Key::file)
            .thenComparing(descending ? ascending.reversed() : ascending);
  }

  /// @param after a [Result#next], or empty for the first page
  static Result read(FileSystem files, String directory, Optional<String> sort, String after)
      throws SkerryException {
    SortedListing listing = new SortedListing(sort.orElse("name"));
    if (sort.isPresent() || after.isEmpty() || after.contains("/")) {
      long limit = sort.isEmpty() && after.isEmpty() ? MAX_SORTED_BY_DEFAULT : Long.MAX_VALUE;
      Optional<Result> sorted = listing.select(files.list(directory), after, limit);
      if (sorted.isPresent()) {
        return sorted.get();
      }
    }
    Page<FileStatus> page =
        Page.of(
            StreamSupport.stream(
                files.list(directory, after, Page.FETCH_SIZE).spliterator(), false),
            FileStatus::name);
    return new Result(page.entries(), page.next(), /* sorted= */ false);
  }

  /// Returns the page after a cursor, or nothing if there are more than `limit` entries.
  Optional<Result> select(Iterable<FileStatus> entries, String after, long limit) {
    Optional<Key> start = Optional.of(after).filter(it -> !it.isEmpty()).map(Key::parse);
    TreeMap<Key, FileStatus> first = new TreeMap<>(order);
    long began = System.nanoTime();
    long count = 0;
    for (FileStatus entry : entries) {
      if (++count > limit) {
        return Optional.empty();
      }
      if (System.nanoTime() - began > TIME_LIMIT.toNanos()) {
        throw ApiException.badRequest("This folder is too large to sort; search it instead");
      }
      Key key = key(entry);
      if (start.isEmpty() || order.compare(key, start.get()) > 0) {
        first.put(key, entry);
        if (first.size() > Page.FETCH_SIZE) {
          first.pollLastEntry();
        }
      }
    }
    Page<FileStatus> page = Page.of(first.values().stream(), it -> key(it).cursor());
    return Optional.of(new Result(page.entries(), page.next(), /* sorted= */ true));
  }

  private Key key(FileStatus entry) {
    return new Key(!entry.isDirectory(), value.applyAsLong(entry), entry.name());
  }

  /// Ignores case, and puts the length before each number, so that `page9` precedes `page10`.
  private static String collate(String name) {
    return NUMBER
        .matcher(name.toLowerCase(Locale.ROOT))
        .replaceAll(it -> "0" + (char) (0x100 + it.group(1).length()) + it.group(1));
  }
}
