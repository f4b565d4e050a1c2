package io.skerry.metadata.raft.log;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Takes over a log that an earlier version kept in a database of its own, in the same directory.
/// The database counts until its file `CURRENT` is gone; after a crash before that all is copied
/// again.
final class FormerLog {
  private static final String CURRENT = "CURRENT";
  private static final Pattern DATABASE =
      Pattern.compile(
          "CURRENT|IDENTITY|LOCK|LOG.*|MANIFEST-.*|OPTIONS-.*|\\d+\\.(log|sst|blob|dbtmp)");

  private static final int ENTRIES_AT_ONCE = 256;

  private FormerLog() {}

  static void take(Path directory, RaftOptions options, LogStorageOptions wanted)
      throws IOException {
    Path current = directory.resolve(CURRENT);
    if (Files.exists(current)) {
      remove(directory, name -> name.startsWith("segment-"));
      RocksDBLogStorage former = new RocksDBLogStorage(directory.toString(), options);
      if (!former.init(unnoticed(wanted))) {
        throw new IOException("the Raft log of an earlier version in " + directory + " is damaged");
      }
      try (EntryLog log = EntryLog.open(directory, Room.USUAL)) {
        copy(former, log, wanted.getLogEntryCodecFactory().encoder());
      } finally {
        former.shutdown();
      }
      Files.delete(current);
      Segment.sync(directory);
    }
    remove(directory, DATABASE.asMatchPredicate());
  }

  /// Members are noted when the new log is opened.
  private static LogStorageOptions unnoticed(LogStorageOptions wanted) {
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId(wanted.getGroupId());
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(wanted.getLogEntryCodecFactory());
    return options;
  }

  private static void copy(RocksDBLogStorage former, EntryLog log, LogEntryEncoder encoder)
      throws IOException {
    long last = former.getLastLogIndex();
    log.reset(former.getFirstLogIndex());
    List<LoggedEntry> entries = new ArrayList<>();
    for (long index = former.getFirstLogIndex(); index <= last; index++) {
      LogEntry entry = former.getEntry(index);
      if (entry == null || entry.isCorrupted()) {
        throw new IOException("entry " + index + " of the Raft log cannot be read");
      }
      boolean membership = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
      entries.add(new LoggedEntry(encoder.encode(entry), membership));
      if (entries.size() == ENTRIES_AT_ONCE || index == last) {
        log.append(entries);
        entries.clear();
      }
    }
  }

  private static void remove(Path directory, Predicate<String> names) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          if (names.test(String.valueOf(file.getFileName()))) {
            Files.delete(file);
          }
        }
      }
    }
  }
}
