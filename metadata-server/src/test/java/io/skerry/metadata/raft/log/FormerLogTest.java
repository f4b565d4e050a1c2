package io.skerry.metadata.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server that is started with a newer version goes on with the log that the older one has left.
final class FormerLogTest {
  private static final int ENTRIES = 700;
  private static final int KEPT_FROM = 40;

  @TempDir private Path folder;

  private static LogStorageOptions options(ConfigurationManager members) {
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId("group");
    options.setConfigurationManager(members);
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    return options;
  }

  private static LogEntry entry(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, 3));
    entry.setData(ByteBuffer.wrap(new byte[] {(byte) index, 1, 2}));
    return entry;
  }

  private static LogEntry members(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, 3));
    entry.setPeers(List.of(new PeerId("127.0.0.1", 4_001), new PeerId("127.0.0.1", 4_002)));
    return entry;
  }

  private void assertTaken(LogStorage log) {
    ConfigurationManager members = new ConfigurationManager();
    assertTrue(log.init(options(members)));
    assertEquals(KEPT_FROM, log.getFirstLogIndex());
    assertEquals(ENTRIES, log.getLastLogIndex());
    for (long index = KEPT_FROM; index < ENTRIES; index++) {
      assertEquals(entry(index), log.getEntry(index));
    }
    assertEquals(ENTRIES, members.getLastConfiguration().getId().getIndex());
    assertEquals(2, members.getLastConfiguration().getConf().size());
    log.shutdown();
  }

  @Test
  void isTakenOverAndGone() throws IOException {
    LogStorage former = new RocksDBLogStorage(folder.toString(), new RaftOptions());
    assertTrue(former.init(options(new ConfigurationManager())));
    for (long index = 1; index < ENTRIES; index++) {
      assertTrue(former.appendEntry(entry(index)));
    }
    assertTrue(former.appendEntry(members(ENTRIES)));
    assertTrue(former.truncatePrefix(KEPT_FROM));
    former.shutdown();
    Files.write(folder.resolve("segment-0.log"), new byte[100]); // of an attempt that was cut short

    assertTaken(new RaftLogStorage(folder, new RaftOptions(), Assertions::fail));
    assertFalse(Files.exists(folder.resolve("CURRENT")));
    assertTaken(new RaftLogStorage(folder, new RaftOptions(), Assertions::fail));
    try (Stream<Path> files = Files.list(folder)) {
      assertTrue(files.allMatch(file -> file.toString().endsWith(".log")));
    }
  }
}
