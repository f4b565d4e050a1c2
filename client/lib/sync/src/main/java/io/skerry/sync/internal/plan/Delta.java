package io.skerry.sync.internal.plan;

import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Layout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Computes which bytes of a file are already present in another file of the same endpoint.
public final class Delta {
  private final Map<Digest, NavigableMap<Long, Occurrence>> index = new HashMap<>();
  private final List<Range> ranges = new ArrayList<>();
  private long position;

  /// Where the bytes of a range come from.
  public enum Origin {
    SOURCE,
    BASIS,
    ZEROS
  }

  /// A range of the new file; all values are in bytes.
  ///
  /// @param from the offset in the basis, or else equal to `position`
  public record Range(Origin origin, long position, long from, long length) {}

  private record Occurrence(long position, long length) {}

  private Delta(Layout basis) {
    long offset = 0;
    for (Layout.Segment segment : basis.segments()) {
      index
          .computeIfAbsent(segment.object(), object -> new TreeMap<>())
          .merge(
              segment.offset(),
              new Occurrence(offset, segment.length()),
              (a, b) -> a.length() >= b.length() ? a : b);
      offset += segment.length();
    }
  }

  /// Returns consecutive ranges that cover `file`.
  public static List<Range> between(Layout basis, Layout file) {
    Delta delta = new Delta(basis);
    file.segments().forEach(delta::match);
    return delta.ranges;
  }

  private void match(Layout.Segment segment) {
    if (segment.object().equals(Layout.ZEROS)) {
      add(Origin.ZEROS, position, segment.length());
      return;
    }
    NavigableMap<Long, Occurrence> known =
        index.getOrDefault(segment.object(), Collections.emptyNavigableMap());
    long end = segment.offset() + segment.length();
    for (long at = segment.offset(); at < end; ) {
      Map.Entry<Long, Occurrence> before = known.floorEntry(at);
      long stop;
      if (before != null && before.getKey() + before.getValue().length() > at) {
        stop = Math.min(end, before.getKey() + before.getValue().length());
        add(Origin.BASIS, before.getValue().position() + at - before.getKey(), stop - at);
      } else {
        Long next = known.higherKey(at);
        stop = next == null ? end : Math.min(end, next);
        add(Origin.SOURCE, position, stop - at);
      }
      at = stop;
    }
  }

  private void add(Origin origin, long from, long length) {
    Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
    if (last != null && last.origin() == origin && last.from() + last.length() == from) {
      ranges.set(
          ranges.size() - 1,
          new Range(origin, last.position(), last.from(), last.length() + length));
    } else {
      ranges.add(new Range(origin, position, from, length));
    }
    position += length;
  }
}
