package io.skerry.cli.shell;

import io.skerry.client.spi.ControlCharacters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes JSON text from maps, lists, strings, numbers, booleans and optionals (empty is null).
public final class Json {
  private final StringBuilder text = new StringBuilder();

  private Json() {}

  /// Builds an ordered map from alternating names and values.
  public static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return object;
  }

  /// Serializes a value on a single line.
  public static String text(Object value) {
    Json json = new Json();
    json.value(value);
    return json.text.toString();
  }

  private void value(Object value) {
    switch (value) {
      case Map<?, ?> map -> fields(map);
      case List<?> list -> elements(list);
      case Optional<?> optional -> optional.ifPresentOrElse(this::value, () -> text.append("null"));
      case Double number -> text.append(finite(number));
      case Number number -> text.append(number);
      case Boolean flag -> text.append(flag);
      default -> string(value.toString());
    }
  }

  private static String finite(double number) {
    return Double.isFinite(number) ? Double.toString(number) : "null";
  }

  private void fields(Map<?, ?> map) {
    char separator = '{';
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      text.append(separator);
      string(String.valueOf(entry.getKey()));
      text.append(':');
      value(entry.getValue());
      separator = ',';
    }
    text.append(map.isEmpty() ? "{}" : "}");
  }

  private void elements(List<?> list) {
    char separator = '[';
    for (Object element : list) {
      text.append(separator);
      value(element);
      separator = ',';
    }
    text.append(list.isEmpty() ? "[]" : "]");
  }

  private void string(String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> character(c);
      }
    }
    text.append('"');
  }

  private void character(char c) {
    if (ControlCharacters.isControl(c)) {
      text.append(String.format("\\u%04x", (int) c));
    } else {
      text.append(c);
    }
  }
}
