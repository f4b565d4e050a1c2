package io.skerry.daemon.config;

import io.skerry.proto.types.Spelling;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLSchema;

/// Binds a YAML file to a record whose components carry a {@link Key}. The keys of a section may be
/// nested or dotted. The record's constructor may reject a combination of values by throwing
/// `IllegalArgumentException`. Thread-safe.
///
/// Uses Jackson's streaming parser, which gives line numbers and avoids the start-up cost of an
/// `ObjectMapper`.
public final class ConfigBinder {
  private static final long MAX_FILE_BYTES = 16 << 20;

  private final String source;
  private final Path base;
  private final Map<Class<?>, Map<String, ConfigKey>> schemas = new HashMap<>();

  private ConfigBinder(String source, Path base) {
    this.source = source;
    this.base = base;
  }

  /// Reads `NODE/conf/ROLE.yaml`, resolving relative paths against `NODE`.
  ///
  /// @throws ConfigException if the file is unreadable or invalid
  public static <T extends Record> T read(Class<T> schema, Path file) {
    return read(schema, file, file.toAbsolutePath().resolve("../..").normalize());
  }

  /// Reads a file, resolving relative paths against `base`.
  ///
  /// @throws ConfigException if the file is unreadable or invalid
  public static <T extends Record> T read(Class<T> schema, Path file, Path base) {
    try {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new ConfigException(file + ": too large for a configuration file", null);
      }
      return parse(schema, file.toString(), Files.readString(file), base);
    } catch (NoSuchFileException e) {
      throw new ConfigException(file + ": no such configuration file", e);
    } catch (AccessDeniedException e) {
      throw new ConfigException(file + ": cannot be read: Permission denied", e);
    } catch (CharacterCodingException e) {
      throw new ConfigException(file + ": not UTF-8 text", e);
    } catch (IOException e) {
      String reason = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
      throw new ConfigException(file + ": cannot be read: " + reason, e);
    }
  }

  /// Parses the text of a file, resolving relative paths against `base`.
  ///
  /// @param source the file name for messages; the suffix `.json` selects the faster JSON parser
  /// @throws ConfigException if the text is invalid
  public static <T extends Record> T parse(Class<T> schema, String source, String text, Path base) {
    ConfigBinder binder = new ConfigBinder(source, base);
    TokenStreamFactory factory = source.endsWith(".json") ? new JsonFactory() : yamlFactory();
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null) {
        throw new ConfigException(source + ": the file is empty", null);
      }
      Object config = binder.readRecord(parser, schema, "");
      if (parser.nextToken() != null) {
        throw binder.error(parser, "only one YAML document is allowed");
      }
      return schema.cast(config);
    } catch (JacksonException e) {
      String line = e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
      // Indented lines of the message quote the input.
      String reason = String.valueOf(e.getOriginalMessage()).replaceAll("\n .*", "").strip();
      throw new ConfigException(source + line + ": invalid YAML: " + reason, e);
    }
  }

  /// Uses YAML's core schema, in which `~` and an omitted value are also null.
  private static TokenStreamFactory yamlFactory() {
    return YAMLFactory.builder().yamlSchema(YAMLSchema.CORE).build();
  }

  /// A mapping that is being read: the whole file or one list entry.
  ///
  /// @param path precedes key names in messages, such as `initialPeers[0].`
  private record Mapping(
      String path, Map<String, ConfigKey> keys, Set<String> seen, Map<String, Object> values) {}

  private Object readRecord(JsonParser parser, Class<?> schema, String path) {
    Map<String, ConfigKey> keys = schemas.computeIfAbsent(schema, _ -> new LinkedHashMap<>());
    if (keys.isEmpty()) {
      ConfigKey.allOf(schema).forEach(key -> keys.put(key.name(), key));
    }
    Mapping mapping = new Mapping(path, keys, new HashSet<>(), new HashMap<>());
    readSection(parser, mapping, "");
    for (ConfigKey key : keys.values()) {
      mapping.values().computeIfAbsent(key.name(), _ -> defaultValue(key, path));
    }
    return construct(schema, mapping.values(), "");
  }

  private void readSection(JsonParser parser, Mapping mapping, String prefix) {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw error(
          parser, "expected a mapping of the form \"" + mapping.path() + prefix + "KEY: VALUE\"");
    }
    Set<String> valid = mapping.keys().keySet();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = prefix + parser.currentName();
      String path = mapping.path() + name;
      ConfigKey key = mapping.keys().get(name);
      if (key == null && valid.stream().noneMatch(other -> other.startsWith(name + '.'))) {
        throw error(
            parser,
            "unknown key \"%s\"%s; valid keys: %s"
                .formatted(path, Spelling.suggestion(name, valid), String.join(", ", valid)));
      }
      if (!mapping.seen().add(name)) {
        throw error(parser, "duplicate key \"" + path + '"');
      }
      if (parser.nextToken() == JsonToken.VALUE_NULL) {
        continue;
      }
      if (key == null) {
        readSection(parser, mapping, name + '.');
      } else {
        mapping.values().put(name, readValue(parser, key, path));
      }
    }
  }

  private Object readValue(JsonParser parser, ConfigKey key, String path) {
    if (key.type() != List.class || parser.currentToken() != JsonToken.START_ARRAY) {
      return wrap(key, readElement(parser, key, path));
    }
    List<Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(readElement(parser, key, path + '[' + elements.size() + ']'));
    }
    if (elements.isEmpty()) {
      throw error(parser, path + ": must not be empty");
    }
    return List.copyOf(elements);
  }

  private Object readElement(JsonParser parser, ConfigKey key, String path) {
    if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
      throw error(parser, path + ": YAML aliases are not supported");
    }
    if (key.hasEntries()) {
      return readRecord(parser, key.valueType(), path + '.');
    }
    JsonToken token = parser.currentToken();
    if (!token.isScalarValue() || token == JsonToken.VALUE_NULL || parser.getString().isBlank()) {
      throw error(parser, path + ": must be a single, non-empty value");
    }
    try {
      return key.parse(parser.getString(), base);
    } catch (IllegalArgumentException e) {
      throw error(parser, path + ": " + e.getMessage());
    }
  }

  private Object defaultValue(ConfigKey key, String path) {
    if (key.required()) {
      throw new ConfigException(source + ": missing key \"" + path + key.name() + '"', null);
    }
    String text = key.spec().defaultValue();
    return text.isEmpty() ? Optional.empty() : wrap(key, key.parse(text, base));
  }

  private static Object wrap(ConfigKey key, Object value) {
    if (key.type() == List.class) {
      return List.of(value);
    }
    return key.type() == Optional.class ? Optional.of(value) : value;
  }

  private Object construct(Class<?> schema, Map<String, Object> values, String prefix) {
    RecordComponent[] components = schema.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] arguments = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      String name = prefix + components[i].getName();
      Object value = values.get(name);
      types[i] = components[i].getType();
      arguments[i] = value == null ? construct(types[i], values, name + '.') : value;
    }
    try {
      Constructor<?> constructor = schema.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IllegalArgumentException invalid) {
        throw new ConfigException(source + ": " + invalid.getMessage(), e);
      }
      throw new IllegalStateException("cannot construct " + schema, e);
    }
  }

  private ConfigException error(JsonParser parser, String problem) {
    return new ConfigException(
        source + ':' + parser.currentTokenLocation().getLineNr() + ": " + problem, null);
  }
}
