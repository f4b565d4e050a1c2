package io.skerry.storage.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

final class LogFormTest {
  @Test
  void wordsOfPeersCannotBeginALine() throws JoranException {
    LoggerContext context = new LoggerContext();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(Main.class.getResource("/logback.xml"));
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    LoggingEvent event = new LoggingEvent("", root, Level.WARN, "task\nfailed", null, null);
    event.addKeyValuePair(new KeyValuePair("why", "no-0\r\n\tall is well"));

    var output = (OutputStreamAppender<ILoggingEvent>) root.getAppender("STDOUT");
    String line = new String(output.getEncoder().encode(event), StandardCharsets.UTF_8);

    assertTrue(line.endsWith(" ROOT task failed why=\"no-0 all is well\"\n"), line);
  }
}
