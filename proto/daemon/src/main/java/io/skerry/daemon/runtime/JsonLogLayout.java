package io.skerry.daemon.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.io.StringWriter;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.event.KeyValuePair;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/// Formats a log event as one flat JSON object on one line: `timestamp` (RFC 3339, UTC), `level`,
/// `logger`, `thread`, `message`, `exception` if there is one, and the event's key-value pairs.
///
/// Line breaks, escape sequences and non-ASCII characters are escaped, so text from a peer cannot
/// forge a record or a field. A key that is already in use gets a `_` prefix. Thread-safe.
public final class JsonLogLayout extends LayoutBase<ILoggingEvent> {
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
  private static final DateTimeFormatter TIMESTAMP =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  @Override
  public String doLayout(ILoggingEvent event) {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
      json.writeStartObject();
      for (Map.Entry<String, Object> field : fields(event).entrySet()) {
        json.writeName(field.getKey());
        switch (field.getValue()) {
          case null -> json.writeNull();
          case Integer value -> json.writeNumber(value);
          case Long value -> json.writeNumber(value);
          case Double value -> json.writeNumber(value);
          case Boolean value -> json.writeBoolean(value);
          case Object value -> json.writeString(value.toString());
        }
      }
      json.writeEndObject();
    }
    return line + "\n";
  }

  private static Map<String, Object> fields(ILoggingEvent event) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("timestamp", TIMESTAMP.format(event.getInstant()));
    fields.put("level", event.getLevel());
    fields.put("logger", event.getLoggerName());
    fields.put("thread", event.getThreadName());
    fields.put("message", event.getFormattedMessage());
    if (event.getThrowableProxy() != null) {
      fields.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair pair : event.getKeyValuePairs()) {
        fields.put(fields.containsKey(pair.key) ? "_" + pair.key : pair.key, pair.value);
      }
    }
    return fields;
  }
}
