package io.skerry.console.http;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;

/// Reads request bodies into records, with the enum labels that responses use. Input must have
/// exactly the record's fields, none of them null.
public final class JsonCodec {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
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
    } catch (IOException e) {
      if (e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
        problem =
            "Missing, unknown or invalid field: " + mapping.getPath().getFirst().getFieldName();
      }
    }
    throw ApiException.badRequest(problem);
  }
}
