package io.skerry.daemon.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.skerry.proto.rpc.ServerList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// Tests that a node can find the metadata servers after all configured ones have been replaced.
@Isolated
class PersistedServerListTest {
  private static final List<String> CONFIGURED = List.of("h:1", "h:2");

  @TempDir private Path directory;
  private final Logger logger = (Logger) LoggerFactory.getLogger(PersistedServerList.class);
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    events.start();
    logger.addAppender(events);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(events);
  }

  private long warnings() {
    return events.list.stream().filter(event -> event.getLevel().equals(Level.WARN)).count();
  }

  private PersistedServerList load() {
    return new PersistedServerList(CONFIGURED, directory);
  }

  private static ServerList list(long version, String... addresses) {
    return ServerList.newBuilder().setVersion(version).addAllAddresses(List.of(addresses)).build();
  }

  @Test
  void discoveredServersComeFirstAndSurviveRestart() {
    PersistedServerList servers = load();
    assertEquals(CONFIGURED, servers.all());
    servers.update(list(4, "h:3", "h:2"));
    assertEquals(List.of("h:3", "h:2", "h:1"), servers.all());
    PersistedServerList reloaded = load();
    assertEquals(List.of("h:3", "h:2", "h:1"), reloaded.all());
    reloaded.update(list(3, "h:1", "h:2")); // stale list from a restarted server
    assertEquals(List.of("h:3", "h:2", "h:1"), reloaded.all());
  }

  @Test
  void ignoresEmptyUnversionedOrInvalidLists() {
    PersistedServerList servers = load();
    servers.update(ServerList.getDefaultInstance());
    servers.update(list(0, "h:9"));
    servers.update(list(5, "no address", "h:port"));
    assertEquals(CONFIGURED, servers.all());
    assertEquals(0, warnings());
  }

  @Test
  void skipsCorruptLines() throws IOException {
    Files.writeString(directory.resolve("metadata-servers"), "???\n\nnonsense\nh:7\n");
    PersistedServerList servers = load();
    assertEquals(List.of("h:7", "h:1", "h:2"), servers.all());
    servers.update(list(1, "h:8"));
    assertEquals(List.of("h:8", "h:1", "h:2"), servers.all());
  }

  @Test
  void updateAppliesInMemoryIfSaveFails() throws IOException {
    PersistedServerList servers = load();
    Files.delete(directory);
    servers.update(list(2, "h:3"));
    assertEquals(List.of("h:3", "h:1", "h:2"), servers.all());
    assertEquals(1, warnings());
    Files.createDirectory(directory);
    assertEquals(CONFIGURED, load().all());
  }
}
