package io.skerry.metadata.raft.log;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts [EntryLog] to JRaft's `LogStorage`. Write failures are reported through return values,
/// and JRaft then stops the replica.
public final class RaftLogStorage implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogStorage.class);

  private final Path directory;
  private final Consumer<Throwable> damaged;
  private final EntryCache latest = new EntryCache();
  private Optional<Opened> opened = Optional.empty();

  /// @param onCorruption called when a stored entry is unreadable; must not block
  public RaftLogStorage(Path directory, Consumer<Throwable> damaged) {
    this.damaged = damaged;
    this.directory = directory;
  }

  /// Returns whether a segment file has another format version.
  ///
  /// @param header the first bytes of the file
  public static boolean incompatible(byte[] header) {
    long magic = header.length < Long.BYTES ? 0 : ByteBuffer.wrap(header).getLong();
    return magic != Segment.MAGIC && magic >>> Short.SIZE == Segment.MAGIC >>> Short.SIZE;
  }

  private record Opened(EntryLog log, LogEntryEncoder encoder, LogEntryDecoder decoder) {}

  @FunctionalInterface
  private interface Change {
    void of(EntryLog log) throws IOException;
  }

  @Override
  public boolean init(LogStorageOptions wanted) {
    try {
      EntryLog log = EntryLog.open(directory, SegmentSize.USUAL);
      opened =
          Optional.of(
              new Opened(
                  log,
                  wanted.getLogEntryCodecFactory().encoder(),
                  wanted.getLogEntryCodecFactory().decoder()));
      for (long index : log.memberships()) {
        noteMembers(index, wanted.getConfigurationManager());
      }
      return true;
    } catch (IOException | LogEntryCorruptedException | IllegalStateException e) {
      LOG.error("cannot open the Raft log: {}", e.getMessage());
      return false;
    }
  }

  private void noteMembers(long index, ConfigurationManager members) throws IOException {
    LogEntry entry = getEntry(index);
    if (entry == null) {
      throw new DamagedLogException("entry " + index + " in " + directory + " cannot be read");
    }
    Configuration now = new Configuration(entry.getPeers(), entry.getLearners());
    Configuration before =
        entry.getOldPeers() == null
            ? new Configuration()
            : new Configuration(entry.getOldPeers(), entry.getOldLearners());
    members.add(new ConfigurationEntry(entry.getId().copy(), now, before));
  }

  private Opened opened() {
    return opened.orElseThrow(() -> new IllegalStateException(directory + " is not open"));
  }

  @Override
  public long getFirstLogIndex() {
    return opened().log().first();
  }

  @Override
  public long getLastLogIndex() {
    return opened().log().last();
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    Optional<LogEntry> kept = latest.get(index);
    return kept.isPresent() ? kept.get() : read(index);
  }

  private @Nullable LogEntry read(long index) {
    Opened now = opened();
    try {
      return now.log().read(index).map(now.decoder()::decode).orElse(null);
    } catch (IOException e) {
      // Do not return null: JRaft would treat it as a term conflict and truncate the entry.
      String what = "entry " + index + " of the Raft log in " + directory + " cannot be read";
      RuntimeException failure = new LogEntryCorruptedException(what + ": " + e.getMessage(), e);
      damaged.accept(failure);
      throw failure;
    }
  }

  @Override
  @Deprecated
  public long getTerm(long index) {
    LogEntry entry = getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    List<LoggedEntry> encoded = entries.stream().map(this::encoded).toList();
    boolean done = entries.isEmpty() || changed(log -> log.append(encoded));
    if (!done) {
      return 0;
    }
    entries.forEach(latest::add);
    return entries.size();
  }

  private LoggedEntry encoded(LogEntry entry) {
    boolean membership = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
    return new LoggedEntry(opened().encoder().encode(entry), membership);
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    latest.clear();
    return changed(log -> log.truncateBefore(firstIndexKept));
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    latest.clear();
    return changed(log -> log.truncateAfter(lastIndexKept));
  }

  @Override
  public boolean reset(long nextLogIndex) {
    latest.clear();
    return changed(log -> log.reset(nextLogIndex));
  }

  private boolean changed(Change change) {
    try {
      change.of(opened().log());
      return true;
    } catch (IOException e) {
      LOG.error("cannot write the Raft log in {}", directory, e);
      return false;
    }
  }

  @Override
  public void shutdown() {
    try {
      if (opened.isPresent()) {
        opened.get().log().close();
      }
    } catch (IOException e) {
      LOG.warn("cannot close the Raft log in {}", directory, e);
    }
  }
}
