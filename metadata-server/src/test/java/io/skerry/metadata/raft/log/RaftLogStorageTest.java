package io.skerry.metadata.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.skerry.transport.metrics.LatencyHistogram;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the cache of recent entries is transparent and that corruption is reported.
final class RaftLogStorageTest {
  private static final int ENTRIES = 10;

  private final List<Throwable> fatalErrors = new ArrayList<>();
  private final Path dir;
  private final LogStorage log;

  RaftLogStorageTest(@TempDir Path dir) {
    this.dir = dir;
    log = new RaftLogStorage(dir, fatalErrors::add, new LatencyHistogram());
  }

  private static LogStorageOptions options() {
    LogStorageOptions options = new LogStorageOptions();
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    return options;
  }

  @BeforeEach
  void fill() {
    assertTrue(log.init(options()));
    for (long index = 1; index <= ENTRIES; index++) {
      assertTrue(log.appendEntry(entry(index, 1)));
    }
  }

  @AfterEach
  void close() {
    log.shutdown();
  }

  private static LogEntry entry(long index, long term) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, term));
    entry.setData(ByteBuffer.wrap(new byte[] {(byte) index, (byte) term}));
    return entry;
  }

  @Test
  void consumingEntryBufferDoesNotAffectLaterReads() {
    for (long index = 1; index <= ENTRIES; index++) {
      log.getEntry(index).getData().getShort();
      assertEquals(entry(index, 1), log.getEntry(index));
    }
  }

  @Test
  void suffixTruncationInvalidatesCachedEntries() {
    assertTrue(log.truncateSuffix(ENTRIES - 2));
    assertEquals(1, log.appendEntries(List.of(entry(ENTRIES - 1, 2))));
    assertEquals(entry(ENTRIES - 1, 2), log.getEntry(ENTRIES - 1));
    assertNull(log.getEntry(ENTRIES));
  }

  @Test
  void prefixTruncationAndResetInvalidateCachedEntries() {
    assertTrue(log.truncatePrefix(ENTRIES));
    assertNull(log.getEntry(ENTRIES - 1));
    assertTrue(log.appendEntry(entry(ENTRIES + 1, 1)));
    assertTrue(log.reset(2 * ENTRIES));
    assertNull(log.getEntry(ENTRIES + 1));
  }

  /// Every heartbeat fetches the last entry, possibly on an event loop.
  @Test
  void lastEntryIsNeverReadFromDisk() throws IOException {
    LogEntry large = entry(ENTRIES + 1, 1);
    large.setData(ByteBuffer.allocate(2 << 20));
    assertTrue(log.appendEntry(large));
    assertCached(log, large);

    LogEntry configuration = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    configuration.setId(new LogId(ENTRIES + 2, 1));
    configuration.setPeers(List.of(new PeerId("127.0.0.1", 1)));
    assertTrue(log.appendEntry(configuration));
    assertTrue(log.truncatePrefix(ENTRIES));
    assertCached(log, configuration);

    log.shutdown();
    LogStorage reopened = new RaftLogStorage(dir, fatalErrors::add, new LatencyHistogram());
    assertTrue(reopened.init(options()));
    assertCached(reopened, configuration);
    reopened.shutdown();
  }

  private void assertCached(LogStorage storage, LogEntry entry) throws IOException {
    Map<Path, byte[]> intact = new HashMap<>();
    try (Stream<Path> files = Files.list(dir)) {
      for (Path file : files.toList()) {
        intact.put(file, Files.readAllBytes(file));
        Files.write(file, new byte[0]);
      }
    }
    assertEquals(entry, storage.getEntry(entry.getId().getIndex()));
    for (var file : intact.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  /// Corrupts each byte of the first entry in turn, including its header.
  @Test
  void corruptionWhileLogIsOpenIsFatal() throws IOException {
    Path file = dir.resolve(EntryLog.name(0));
    byte[] intact = Files.readAllBytes(file);
    int begin = Segment.HEADER_BYTES + Frame.HEADER_BYTES;
    int length = LoggedEntry.length(ByteBuffer.wrap(intact).getInt(begin));
    for (int offset = begin; offset < begin + LoggedEntry.HEADER_BYTES + length; offset++) {
      byte[] corrupt = intact.clone();
      corrupt[offset] ^= 0x40;
      Files.write(file, corrupt);
      Throwable thrown = assertThrows(LogEntryCorruptedException.class, () -> log.getEntry(1));
      assertTrue(String.valueOf(thrown.getMessage()).endsWith("is corrupt in segment-0.log"));
      assertEquals(List.of(thrown), fatalErrors);
      fatalErrors.clear();
    }
    Files.write(file, intact);
    assertEquals(entry(1, 1), log.getEntry(1));
  }
}
