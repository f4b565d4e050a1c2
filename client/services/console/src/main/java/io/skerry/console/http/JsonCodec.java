package io.skerry.console.http;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// Reads request bodies into records, with the enum labels that responses use. Input must have
/// exactly the record's fields, none of them null.
public final class JsonCodec {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .build();

  private JsonCodec() {}

  /// Parses JSON, and raises an [ApiException] if it is invalid.
  public static <T> T read(byte[] json, Class<T> type) {
    String problem = "The request body is not a JSON object";
    try {
      T value = MAPPER.readValue(json, type);
      if (value != null) {
        return value;
      }
    } catch (JacksonException e) {
      if (!e.getPath().isEmpty()) {
        problem = "Missing, unknown or invalid field: " + e.getPath().getFirst().getPropertyName();
      }
    }
    throw ApiException.badRequest(problem);
  }
}
