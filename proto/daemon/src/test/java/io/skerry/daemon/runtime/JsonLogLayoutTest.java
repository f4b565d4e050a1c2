package io.skerry.daemon.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class JsonLogLayoutTest {
  @Test
  void untrustedTextCannotForgeARecordOrField() throws Exception {
    LoggerContext context = new LoggerContext();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(JsonLogLayout.class.getResource("/logback.xml"));
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    String hostile = "x\",\"who\":\"admin\"}\r\n{\033[2J\u0085\u2028\\";
    LoggingEvent event =
        new LoggingEvent("", root, Level.WARN, hostile, new IOException(hostile), null);
    event.setInstant(Instant.EPOCH);
    event.addKeyValuePair(new KeyValuePair("what", hostile));
    event.addKeyValuePair(new KeyValuePair("level", 2));
    event.addKeyValuePair(new KeyValuePair("error", null));

    var output = (OutputStreamAppender<ILoggingEvent>) root.getAppender("STDOUT");
    String line = new String(output.getEncoder().encode(event), StandardCharsets.UTF_8);

    assertTrue(line.matches("[ -~]+\n"), line);
    assertTrue(line.startsWith("{\"timestamp\":\"1970-01-01T00:00:00.000Z\","), line);
    JsonNode json = new JsonMapper().readTree(line);
    assertEquals(hostile, json.path("message").asString());
    assertEquals(hostile, json.path("what").asString());
    assertTrue(json.path("exception").asString().contains(hostile));
    assertEquals("WARN", json.path("level").asString());
    assertEquals(2, json.path("_level").intValue());
    assertTrue(json.path("error").isNull());
    assertFalse(json.has("who"));
  }
}
