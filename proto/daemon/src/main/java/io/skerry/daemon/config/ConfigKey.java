package io.skerry.daemon.config;

import io.skerry.proto.types.Units;
import io.skerry.transport.net.HostPort;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/// One key of a configuration record. Immutable.
///
/// @param name the full name, such as `tls.ca`
/// @param type the declared type of the record component
/// @param valueType the element type of a `List` or `Optional`; otherwise the same as `type`
public record ConfigKey(String name, Key spec, Class<?> type, Class<?> valueType) {
  /// Returns the keys of a record and of its sections, in declaration order.
  public static List<ConfigKey> allOf(Class<?> schema) {
    return allOf(schema, "");
  }

  private static List<ConfigKey> allOf(Class<?> schema, String prefix) {
    List<ConfigKey> keys = new ArrayList<>();
    for (RecordComponent component : schema.getRecordComponents()) {
      String name = prefix + component.getName();
      Key spec = component.getAnnotation(Key.class);
      Class<?> type = component.getType();
      if (spec == null) {
        keys.addAll(allOf(type, name + '.'));
      } else if (component.getGenericType() instanceof ParameterizedType generic) {
        keys.add(new ConfigKey(name, spec, type, (Class<?>) generic.getActualTypeArguments()[0]));
      } else {
        keys.add(new ConfigKey(name, spec, type, type));
      }
    }
    return keys;
  }

  /// Returns whether a file must set this key.
  public boolean required() {
    return type != Optional.class && spec.defaultValue().isEmpty();
  }

  /// Returns whether the value is a list of mappings, each with the keys of {@link #valueType}.
  public boolean hasEntries() {
    return valueType.isRecord() && valueType != HostPort.class && valueType != ByteSize.class;
  }

  /// Returns the bounds in words, such as `between 2s and 1h`; empty if there are none.
  public String range() {
    if (spec.min().isEmpty()) {
      return "";
    }
    return spec.max().isEmpty()
        ? "at least " + spec.min()
        : "between " + spec.min() + " and " + spec.max();
  }

  /// Converts one scalar to {@link #valueType}.
  ///
  /// @throws IllegalArgumentException if the text is malformed or out of range
  Object parse(String text, Path base) {
    if (valueType == String.class) {
      return text;
    } else if (valueType == Path.class) {
      return base.resolve(text);
    } else if (valueType == HostPort.class) {
      return HostPort.parse(text);
    } else if (valueType == boolean.class) {
      return choose(text, List.of(true, false));
    } else if (valueType.isEnum()) {
      return choose(text, Arrays.asList(valueType.getEnumConstants()));
    }
    long number = number(text);
    if ((!spec.min().isEmpty() && number < number(spec.min()))
        || (!spec.max().isEmpty() && number > number(spec.max()))) {
      throw new IllegalArgumentException("must be " + range() + ", not " + text);
    }
    if (valueType == Duration.class) {
      return Duration.ofMillis(number);
    } else if (valueType == ByteSize.class) {
      return new ByteSize(number);
    } else if (valueType == long.class || valueType == Long.class) {
      return number;
    } else if (number != (int) number) {
      throw new IllegalArgumentException(text + " is out of range");
    }
    return (int) number;
  }

  private long number(String text) {
    if (valueType == Duration.class) {
      return Units.parseDuration(text).toMillis();
    }
    try {
      return valueType == ByteSize.class ? Units.parseSize(text) : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("must be a whole number, not \"" + text + '"', e);
    }
  }

  private static Object choose(String text, List<?> choices) {
    List<String> names = choices.stream().map(ConfigKey::format).toList();
    if (!names.contains(text)) {
      throw new IllegalArgumentException(
          "must be one of " + String.join(", ", names) + ", not \"" + text + '"');
    }
    return choices.get(names.indexOf(text));
  }

  /// The inverse of {@link #parse}.
  static String format(Object value) {
    return switch (value) {
      case Duration duration -> Units.formatDuration(duration);
      case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
      default -> value.toString();
    };
  }

  /// Returns this key's value in a record of its schema.
  public Object valueIn(Object config) {
    try {
      Object value = config;
      for (String part : name.split("\\.", -1)) {
        value = Objects.requireNonNull(value.getClass().getMethod(part).invoke(value));
      }
      return value;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + name, e);
    }
  }
}
