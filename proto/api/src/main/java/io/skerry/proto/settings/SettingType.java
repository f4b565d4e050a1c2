package io.skerry.proto.settings;

import io.skerry.proto.types.Units;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// The text form and valid range of a setting's values. Parsers and checks throw
/// [IllegalArgumentException] with a message for users.
///
/// @param syntax the text form as shown in help, such as `SIZE|none`
/// @param choices every valid text, or empty if they cannot be listed
/// @param off the value that disables the feature or removes the limit, if there is one
record SettingType<T>(
    String syntax,
    List<String> choices,
    Optional<T> off,
    Function<String, T> parser,
    Function<T, String> formatter,
    Consumer<T> check) {
  private static final Duration MAX_DURATION = Duration.ofDays(10 * 365);

  static <T> SettingType<T> of(
      String syntax, Function<String, T> parser, Function<T, String> formatter) {
    return new SettingType<>(syntax, List.of(), Optional.empty(), parser, formatter, value -> {});
  }

  static SettingType<Integer> count(int min, int max) {
    return of("N", SettingType::parseCount, Object::toString)
        .where(it -> it >= min && it <= max, "must be " + min + " to " + max);
  }

  /// A number of bytes, where 0 is written as `disabled`.
  static SettingType<Integer> size(int maxBytes) {
    return of(
            "SIZE",
            text -> (int) Math.min(Units.parseSize(text), Integer.MAX_VALUE),
            (Integer bytes) -> formatSize(bytes))
        .where(it -> it >= 0 && it <= maxBytes, "must be 0 to " + maxBytes + " bytes")
        .or("disabled", 0);
  }

  /// A positive number of bytes, or 0 for `none`.
  static SettingType<Long> byteLimit() {
    return limit("SIZE", Units::parseSize, SettingType::formatSize);
  }

  /// A positive number, or 0 for `none`.
  static SettingType<Long> countLimit() {
    return limit("N", SettingType::parseLargeCount, Object::toString);
  }

  private static SettingType<Long> limit(
      String syntax, Function<String, Long> parser, Function<Long, String> formatter) {
    return of(syntax, text -> requireLimit(parser.apply(text), 0L), formatter)
        .where(it -> it >= 0, "must not be negative")
        .or("none", 0L);
  }

  /// A positive duration, or zero for `none`.
  static SettingType<Duration> ageLimit() {
    return duration(text -> requireLimit(Units.parseDuration(text), Duration.ZERO))
        .or("none", Duration.ZERO);
  }

  static SettingType<Duration> duration() {
    return duration(Units::parseDuration);
  }

  private static SettingType<Duration> duration(Function<String, Duration> parser) {
    return of("DURATION", parser, Units::formatDuration)
        .where(
            it -> !it.isNegative() && it.compareTo(MAX_DURATION) <= 0,
            "must be between zero and ten years")
        .where(it -> it.toNanosPart() == 0, "must be a whole number of seconds");
  }

  /// One of the constants, written as its `toString()`.
  static <T extends Enum<T>> SettingType<T> choice(String kind, List<T> constants) {
    List<String> texts = constants.stream().map(Object::toString).toList();
    Function<String, T> parser =
        text -> {
          if (!texts.contains(text)) {
            throw invalid(kind, text);
          }
          return constants.get(texts.indexOf(text));
        };
    return new SettingType<>(
        String.join("|", texts), texts, Optional.empty(), parser, Object::toString, value -> {});
  }

  /// True or false, each written as a word.
  static SettingType<Boolean> toggle(String yes, String no) {
    Function<String, Boolean> parser =
        text -> {
          if (!text.equals(yes) && !text.equals(no)) {
            throw invalid("value", text);
          }
          return text.equals(yes);
        };
    return new SettingType<>(
        yes + '|' + no, List.of(yes, no), Optional.empty(), parser, it -> it ? yes : no, it -> {});
  }

  /// A value that may be absent, which is written as `none`.
  ///
  /// @param parser returns empty for malformed text
  static <T> SettingType<Optional<T>> optional(
      String syntax, String kind, Function<String, Optional<T>> parser) {
    return of(
            syntax,
            text -> Optional.of(parser.apply(text).orElseThrow(() -> invalid(kind, text))),
            (Optional<T> value) -> value.orElseThrow().toString())
        .or("none", Optional.empty());
  }

  /// A comma-separated list of names.
  static SettingType<List<String>> names(String syntax, String kind) {
    return of(
        syntax + ",...",
        text -> {
          List<String> names = List.of(text.split(",", -1));
          if (names.contains("")) {
            throw invalid(kind + " list", text);
          }
          return names;
        },
        names -> String.join(",", names));
  }

  /// Adds the word for the value that disables the feature.
  SettingType<T> or(String word, T value) {
    return new SettingType<>(
        syntax + '|' + word,
        List.of(),
        Optional.of(value),
        text -> text.equals(word) ? value : parser.apply(text),
        it -> it.equals(value) ? word : formatter.apply(it),
        check);
  }

  /// Makes the value optional, with a word for its absence.
  SettingType<Optional<T>> orEmpty(String word) {
    return new SettingType<Optional<T>>(
            syntax,
            choices,
            Optional.empty(),
            parser.andThen(Optional::of),
            value -> formatter.apply(value.orElseThrow()),
            value -> value.ifPresent(check))
        .or(word, Optional.empty());
  }

  /// Restricts the valid values.
  ///
  /// @param rule completes a sentence that starts with the name of the setting
  SettingType<T> where(Predicate<T> valid, String rule) {
    Consumer<T> added =
        value -> {
          if (!valid.test(value)) {
            throw new IllegalArgumentException(rule);
          }
        };
    return new SettingType<>(syntax, choices, off, parser, formatter, check.andThen(added));
  }

  private static int parseCount(String text) {
    if (!text.matches("[0-9]{1,9}")) {
      throw invalid("count", text);
    }
    return Integer.parseInt(text);
  }

  /// Accepts a multiplier, as in `10M`, but not a unit of bytes.
  private static long parseLargeCount(String text) {
    if (!text.matches("(?i)[0-9.]+[kmgt]?")) {
      throw invalid("count", text);
    }
    return Units.parseSize(text);
  }

  private static <T> T requireLimit(T limit, T zero) {
    if (limit.equals(zero)) {
      throw new IllegalArgumentException("a limit must be positive; to remove it, use \"none\"");
    }
    return limit;
  }

  private static String formatSize(long bytes) {
    return Units.formatSize(bytes).replace("iB", "");
  }

  private static IllegalArgumentException invalid(String kind, String text) {
    return new IllegalArgumentException("invalid " + kind + ": \"" + text + '"');
  }
}
