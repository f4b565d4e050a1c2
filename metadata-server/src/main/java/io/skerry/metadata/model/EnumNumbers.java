package io.skerry.metadata.model;

import java.util.function.ToIntFunction;

/// Looks up enum constants by their persisted numbers.
public final class EnumNumbers {
  private EnumNumbers() {}

  /// @param description names the enum in the error message
  /// @throws IllegalArgumentException if no constant has this number
  public static <E> E find(E[] values, ToIntFunction<E> numberOf, int number, String description) {
    for (E value : values) {
      if (numberOf.applyAsInt(value) == number) {
        return value;
      }
    }
    throw new IllegalArgumentException("unknown " + description + " " + number);
  }
}
