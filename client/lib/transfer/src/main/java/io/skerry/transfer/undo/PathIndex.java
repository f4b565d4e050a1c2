package io.skerry.transfer.undo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Values for directories, by paths that follow renames. Not thread-safe.
final class PathIndex<T> {
  private final NavigableMap<String, T> values = new TreeMap<>();

  void put(String directory, T value) {
    values.put(directory + '/', value);
  }

  /// Returns the values of the directories above a path.
  List<T> above(String path) {
    List<T> found = new ArrayList<>();
    for (int end = path.indexOf('/');
        end >= 0 && !values.isEmpty();
        end = path.indexOf('/', end + 1)) {
      Optional.ofNullable(values.get(path.substring(0, end + 1))).ifPresent(found::add);
    }
    return found;
  }

  /// Records that a directory was renamed.
  void move(String from, String to) {
    Map<String, T> below = values.subMap(from + '/', from + (char) ('/' + 1));
    Map<String, T> moved = new HashMap<>(below);
    below.clear();
    moved.forEach((path, value) -> values.put(to + path.substring(from.length()), value));
  }
}
