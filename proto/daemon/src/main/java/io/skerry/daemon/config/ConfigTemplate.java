package io.skerry.daemon.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes a commented configuration file. Every key is written in dotted form at the start of a
/// line, so that scripts can edit it. Thread-safe.
public final class ConfigTemplate {
  private static final String HEADER =
      """
      # Skerry server configuration. Changes take effect when the server restarts.
      # Durations need a unit (500ms, 30s, 10m, 12h, 7d). Sizes are written as 4096, 64MiB or 2GiB.
      # Relative paths start at the parent of the directory that contains this file.
      """;
  private static final Pattern COMMENT_LINE = Pattern.compile("(.{1,98})(?: |$)");
  private static final Pattern PLAIN_SCALAR = Pattern.compile("(?i)(?!null$)[\\w/][\\w./-]*");

  private ConfigTemplate() {}

  /// Returns the file that binds to this record.
  public static String render(Record config) {
    Map<String, Object> values = new HashMap<>();
    ConfigKey.allOf(config.getClass()).forEach(key -> values.put(key.name(), key.valueIn(config)));
    return render(config.getClass(), values);
  }

  /// Returns a file with the given values and the defaults of all other keys. Keys that have
  /// neither are commented out. Values are not validated.
  ///
  /// @param values by dotted key; each is a string or has the type of the record component
  /// @throws IllegalArgumentException if a key is unknown
  public static String render(Class<? extends Record> schema, Map<String, ?> values) {
    Map<String, Object> remaining = new HashMap<>(values);
    StringBuilder text = new StringBuilder(HEADER);
    for (ConfigKey key : ConfigKey.allOf(schema)) {
      String doc =
          key.spec().doc()
              + (key.spec().clusterWide() ? " Must be the same on all metadata servers." : "");
      text.append('\n').append(COMMENT_LINE.matcher(doc).replaceAll("# $1\n"));
      Object value =
          Objects.requireNonNullElse(remaining.remove(key.name()), key.spec().defaultValue());
      if (value.equals("") || value.equals(Optional.empty())) {
        text.append('#').append(key.name()).append(":\n");
      } else if (key.hasEntries() && value instanceof List<?> entries) {
        text.append(key.name()).append(":\n");
        entries.forEach(entry -> text.append(entry(entry)));
      } else {
        text.append(key.name()).append(": ").append(yaml(value)).append('\n');
      }
    }
    if (!remaining.isEmpty()) {
      throw new IllegalArgumentException("unknown configuration keys: " + remaining.keySet());
    }
    return text.toString();
  }

  private static String entry(Object entry) {
    return ConfigKey.allOf(entry.getClass()).stream()
        .map(key -> key.name() + ": " + yaml(key.valueIn(entry)))
        .collect(Collectors.joining(", ", "  - {", "}\n"));
  }

  private static String yaml(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(ConfigTemplate::yaml).collect(Collectors.joining(", ", "[", "]"));
    }
    String text =
        ConfigKey.format(value instanceof Optional<?> optional ? optional.orElseThrow() : value);
    return PLAIN_SCALAR.matcher(text).matches()
        ? text
        : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
