package io.skerry.proto.types;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// An enum constant that users see. Its label is the same in text, JSON and metric labels, and is
/// also what `toString` returns.
public interface Labeled {
  /// Returns the name of the constant.
  String name();

  /// Returns the name in lower case and with hyphens, such as `anti-entropy`.
  default String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns the constant with this label, if any.
  static <E extends Enum<E> & Labeled> Optional<E> parse(Class<E> type, String label) {
    return Arrays.stream(type.getEnumConstants()).filter(it -> it.label().equals(label)).findAny();
  }
}
