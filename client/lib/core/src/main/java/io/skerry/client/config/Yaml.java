package io.skerry.client.config;

import io.skerry.client.error.IoFailures;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.representer.Representer;

/// Typed access to a YAML mapping. Invalid input causes a [ConfigurationException] that names the
/// file and key.
///
/// @param location file and key path, for error messages
/// @param values the entries of the mapping
public record Yaml(String location, Map<String, Object> values) {
  /// Reads a file whose root is a mapping.
  public static Yaml read(Path file) {
    try {
      return parse(file.toString(), SavedText.read(file));
    } catch (IOException e) {
      throw new ConfigurationException(file + ": cannot be read: " + IoFailures.reason(e));
    }
  }

  /// Parses YAML or JSON text whose root is a mapping.
  public static Yaml parse(String location, String text) {
    Object value;
    try {
      LoaderOptions options = new LoaderOptions();
      options.setAllowDuplicateKeys(false);
      value = new org.yaml.snakeyaml.Yaml(new SafeConstructor(options)).load(text);
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine() + 1;
      throw new ConfigurationException(location + ", line " + line + ": " + e.getProblem());
    } catch (YAMLException e) {
      throw new ConfigurationException(
          location + ": invalid YAML: " + String.valueOf(e.getMessage()).split("\n", 2)[0]);
    }
    return value == null
        ? new Yaml(location, Map.of())
        : new Yaml(location, mapping(location, value));
  }

  /// Writes plain maps, lists and scalars in block style.
  public static String text(Map<String, Object> values) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setIndent(2);
    return new org.yaml.snakeyaml.Yaml(new Representer(options), options).dump(values);
  }

  private static Map<String, Object> mapping(String location, Object value) {
    if (!(value instanceof Map<?, ?> map)) {
      throw new ConfigurationException(location + ": expected \"key: value\" lines");
    }
    Map<String, Object> typed = new LinkedHashMap<>();
    map.forEach((key, element) -> typed.put(String.valueOf(key), element == null ? "" : element));
    return typed;
  }

  /// Rejects unknown keys and returns this mapping.
  public Yaml onlyKeys(String... known) {
    Set<String> allowed = Set.of(known);
    for (String key : values.keySet()) {
      if (!allowed.contains(key)) {
        throw new ConfigurationException(
            "%s: unknown key \"%s\"%s; valid keys: %s"
                .formatted(
                    location,
                    key,
                    Spelling.suggestion(key, List.of(known)),
                    String.join(", ", known)));
      }
    }
    return this;
  }

  /// Returns a string value, unless it is absent or empty.
  public Optional<String> text(String key) {
    return Optional.ofNullable(values.get(key)).map(String::valueOf).filter(s -> !s.isEmpty());
  }

  /// Returns a required string value.
  public String textOrFail(String key) {
    return text(key)
        .orElseThrow(() -> new ConfigurationException(location + ": \"" + key + "\" is missing"));
  }

  /// Returns a required integer value.
  public int number(String key) {
    Object value = values.get(key);
    if (value instanceof Integer number) {
      return number;
    }
    throw new ConfigurationException(location + ": \"" + key + "\" is not a number");
  }

  /// Returns an integer value, or `defaultValue` if the key is absent.
  public int number(String key, int defaultValue) {
    return values.containsKey(key) ? number(key) : defaultValue;
  }

  /// Returns a list of strings, which is empty if the key is absent.
  public List<String> texts(String key) {
    return list(key).stream().map(String::valueOf).toList();
  }

  private List<?> list(String key) {
    if (values.getOrDefault(key, List.of()) instanceof List<?> list) {
      return list;
    }
    throw new ConfigurationException(location + ": \"" + key + "\" is not a list");
  }

  /// Returns a nested mapping, which is empty if the key is absent.
  public Yaml section(String key) {
    Object value = values.getOrDefault(key, Map.of());
    String nestedLocation = location + ": " + key;
    return new Yaml(nestedLocation, value.equals("") ? Map.of() : mapping(nestedLocation, value));
  }

  /// Returns a list of mappings, which is empty if the key is absent.
  public List<Yaml> sections(String key) {
    List<Yaml> sections = new ArrayList<>();
    for (Object element : list(key)) {
      String nestedLocation = location + ": " + key + '[' + sections.size() + ']';
      sections.add(
          new Yaml(nestedLocation, mapping(nestedLocation, element == null ? "" : element)));
    }
    return sections;
  }

  /// Returns a boolean value, or false if the key is absent.
  public boolean flag(String key) {
    if (values.getOrDefault(key, false) instanceof Boolean set) {
      return set;
    }
    throw new ConfigurationException(location + ": \"" + key + "\" must be true or false");
  }
}
