package io.skerry.json;

import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.SpaceStatus;
import io.skerry.client.VersionStatus;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.ReencryptionStatus;
import io.skerry.client.spi.ControlCharacters;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.Secret;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;

/// Writes values as JSON, with the conventions in `docs/reference/json.md`. A record becomes an
/// object with one key per component. Thread-safe.
///
/// Uses Jackson's streaming generator, because creating an `ObjectMapper` would slow the start of
/// every command.
public final class Json {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().characterEscapes(new TerminalEscapes()).build();

  private final JsonGenerator out;

  private Json(JsonGenerator out) {
    this.out = out;
  }

  /// Returns a value as one line without control characters.
  ///
  /// @param value a record, map, collection, optional, enum, string, number, boolean, instant,
  ///   duration, path or URI, and likewise for its contents
  /// @throws IllegalStateException if it contains a [Secret] or any other type, such as bytes or a
  ///   key
  public static String text(Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      new Json(out).value(value);
    }
    return text.toString();
  }

  /// Returns a record with one more key, for [#text].
  public static Record withKey(Record record, String key, Object value) {
    return new Extended(record, key, value);
  }

  private record Extended(Record record, String key, Object value) {}

  private void value(Object value) {
    if (value instanceof Secret) {
      throw new IllegalStateException(value.getClass().getName() + " contains a secret");
    } else if (isText(value)) {
      out.writeString(value.toString());
    } else if (value instanceof Long || value instanceof Integer) {
      out.writeNumber(((Number) value).longValue());
    } else if (value instanceof Boolean flag) {
      out.writeBoolean(flag);
    } else if (value instanceof Enum<?> constant) {
      out.writeString(label(constant));
    } else if (value instanceof Optional<?> optional) {
      optional(optional);
    } else if (value instanceof OptionalInt number) {
      optional(number.stream().boxed().findAny());
    } else if (value instanceof OptionalLong number) {
      optional(number.stream().boxed().findAny());
    } else if (value instanceof Double number) {
      number(number);
    } else if (value instanceof Duration duration) {
      out.writeNumber(TimeUnit.MILLISECONDS.convert(duration));
    } else if (value instanceof Collection<?> elements) {
      array(elements);
    } else if (value instanceof Map<?, ?> map) {
      object(map);
    } else if (value instanceof NamespaceSettings settings) {
      object(settings.texts());
    } else if (value instanceof Record record) {
      object(record);
    } else {
      throw new IllegalStateException(value.getClass().getName() + " has no JSON form");
    }
  }

  /// Returns whether a value is written in its text form.
  private static boolean isText(Object value) {
    return value instanceof String
        || value instanceof Instant
        || value instanceof Path
        || value instanceof URI
        || value instanceof IdRange;
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void optional(Optional<?> value) {
    if (value.isPresent()) {
      value(value.get());
    } else {
      out.writeNull();
    }
  }

  private void number(double value) {
    if (Double.isFinite(value)) {
      out.writeNumber(value);
    } else {
      out.writeNull();
    }
  }

  private void array(Collection<?> elements) {
    out.writeStartArray();
    for (Object element : elements) {
      value(element);
    }
    out.writeEndArray();
  }

  private void object(Map<?, ?> map) {
    out.writeStartObject();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      field(key(entry.getKey()), entry.getValue());
    }
    out.writeEndObject();
  }

  private static String key(Object key) {
    if (key instanceof Enum<?> constant) {
      return label(constant);
    }
    if (isText(key) || key instanceof Number) {
      return key.toString();
    }
    throw new IllegalStateException(key.getClass().getName() + " cannot be a JSON key");
  }

  private void object(Record record) {
    out.writeStartObject();
    fields(record);
    out.writeEndObject();
  }

  private void fields(Record record) {
    if (record instanceof Extended extended) {
      fields(extended.record());
      field(extended.key(), extended.value());
      return;
    }
    for (Property property : Property.of(record.getClass())) {
      field(property.key(), property.read(record));
    }
    derivedFields(record);
  }

  /// Adds values that a record computes, so that readers need not repeat the computation.
  private void derivedFields(Record record) {
    if (record instanceof FileStatus file) {
      field("versionId", file.versionId());
    } else if (record instanceof VersionStatus version) {
      field("id", version.id());
      field("size", version.size());
    } else if (record instanceof SnapshotStatus snapshot) {
      field("path", snapshot.path());
    } else if (record instanceof SpaceStatus space) {
      field("contentCapacityBytes", space.contentCapacityBytes());
      field("contentFreeBytes", space.contentFreeBytes());
    } else if (record instanceof MirrorLink link) {
      field("state", link.state());
    } else if (record instanceof ReencryptionStatus reencryption) {
      field("complete", reencryption.isComplete());
    } else if (record instanceof QuorumReport.Server server) {
      field("reachable", server.reachable());
    }
  }

  private void field(String key, Object value) {
    out.writeName(key);
    value(value);
  }

  /// Also escapes the characters that JSON permits but that could forge output on a terminal.
  private static final class TerminalEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;
    private static final int DELETE = 0x7F;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[DELETE] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int c) {
      return ControlCharacters.isControl((char) c)
          ? new SerializedString(String.format("\\u%04x", c))
          : null;
    }
  }
}
