package io.skerry.console.http;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.Labeled;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts between records and JSON. Instants and durations are written as milliseconds, and an
/// empty optional as null. Input must have exactly the record's fields, none of them null.
final class JsonCodec {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(
              new SimpleModule()
                  .addSerializer(NamespaceSettings.class, writtenAs(NamespaceSettings::texts))
                  .addSerializer(Labeled.class, writtenAs(Labeled::label))
                  .addSerializer(Instant.class, writtenAs(Instant::toEpochMilli))
                  .addSerializer(Duration.class, writtenAs(Duration::toMillis))
                  .addSerializer(Optional.class, writtenAs(it -> it.isPresent() ? it.get() : null))
                  .addSerializer(
                      OptionalInt.class, writtenAs(it -> it.isPresent() ? it.getAsInt() : null))
                  .addSerializer(
                      OptionalLong.class, writtenAs(it -> it.isPresent() ? it.getAsLong() : null)))
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .build();

  private JsonCodec() {}

  static byte[] write(Object value) throws IOException {
    return MAPPER.writeValueAsBytes(value);
  }

  static <T> T read(byte[] json, Class<T> type) {
    String problem = "The request body is not a JSON object";
    try {
      T value = MAPPER.readValue(json, type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      if (e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
        problem =
            "Missing, unknown or invalid field: " + mapping.getPath().getFirst().getFieldName();
      }
    }
    throw ApiException.badRequest(problem);
  }

  private static <T> JsonSerializer<T> writtenAs(Function<T, @Nullable Object> conversion) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        provider.defaultSerializeValue(conversion.apply(value), out);
      }
    };
  }
}
