package io.skerry.proto.content;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The files of one directory that may be encrypted copies of deleted ones, judging by their names
/// and sizes (ADR 0075). The caller examines the content. Not thread-safe.
///
/// @param <T> identifies a file
public final class EncryptedCopies<T> {
  /// Room for padding, a nonce and a wrapped key.
  private static final int MAX_OVERHEAD_BYTES = 2_048;

  private final NavigableMap<String, Long> sizes = new TreeMap<>();
  private final NavigableMap<Long, Map<String, T>> bySize = new TreeMap<>();

  /// Adds a file, unless its name was added before. Brotli has no signature, so its files are left
  /// out by name.
  public void add(String name, long size, T file) {
    if (size > 0 && !name.endsWith(".br") && sizes.putIfAbsent(name, size) == null) {
      bySize.computeIfAbsent(size, any -> new LinkedHashMap<>()).put(name, file);
    }
  }

  /// Removes and returns a file whose name is that of the original with a further extension.
  public Optional<T> takeByName(String original) {
    return Optional.ofNullable(sizes.ceilingKey(original + '.'))
        .filter(name -> name.startsWith(original + '.'))
        .flatMap(this::take);
  }

  /// Removes and returns the smallest file that could hold an original of this size.
  public Optional<T> takeBySize(long original) {
    return Optional.ofNullable(bySize.ceilingEntry(original))
        .filter(files -> files.getKey() - original <= MAX_OVERHEAD_BYTES)
        .flatMap(files -> take(files.getValue().keySet().iterator().next()));
  }

  /// Removes and returns the file with a name.
  public Optional<T> take(String name) {
    Long size = sizes.remove(name);
    Map<String, T> files = size == null ? null : bySize.get(size);
    if (files == null) {
      return Optional.empty();
    }
    if (files.size() == 1) {
      bySize.remove(size);
    }
    return Optional.ofNullable(files.remove(name));
  }
}
