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
import io.skerry.transport.metrics.LatencyHistogram;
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
  private final Consumer<Throwable> onCorruption;
  private final LatencyHistogram syncLatency;
  private final EntryCache cache = new EntryCache();
  private Optional<Opened> opened = Optional.empty();

  /// @param onCorruption called when a stored entry is unreadable; must not block
  /// @param syncLatency receives the time to write and sync each batch of entries
  public RaftLogStorage(
      Path directory, Consumer<Throwable> onCorruption, LatencyHistogram syncLatency) {
    this.syncLatency = syncLatency;
    this.onCorruption = onCorruption;
    this.directory = directory;
  }

  /// Returns whether a segment file has another format version.
  ///
  /// @param header the first bytes of the file
  public static boolean isIncompatible(byte[] header) {
    long magic = header.length < Long.BYTES ? 0 : ByteBuffer.wrap(header).getLong();
    return magic != Segment.MAGIC && magic >>> Short.SIZE == Segment.MAGIC >>> Short.SIZE;
  }

  private record Opened(EntryLog log, LogEntryEncoder encoder, LogEntryDecoder decoder) {}

  @FunctionalInterface
  private interface Mutation {
    void applyTo(EntryLog log) throws IOException;
  }

  @Override
  public boolean init(LogStorageOptions options) {
    try {
      EntryLog log = EntryLog.open(directory, SegmentSize.DEFAULT);
      opened =
          Optional.of(
              new Opened(
                  log,
                  options.getLogEntryCodecFactory().encoder(),
                  options.getLogEntryCodecFactory().decoder()));
      for (long index : log.configurationIndexes()) {
        loadConfiguration(index, options.getConfigurationManager());
      }
      Optional.ofNullable(read(log.last())).ifPresent(cache::add);
      return true;
    } catch (IOException | LogEntryCorruptedException | IllegalStateException e) {
      LOG.error("cannot open the Raft log: {}", e.getMessage());
      return false;
    }
  }

  private void loadConfiguration(long index, ConfigurationManager configurations)
      throws IOException {
    LogEntry entry = getEntry(index);
    if (entry == null) {
      throw new CorruptLogException("entry " + index + " in " + directory + " cannot be read");
    }
    Configuration current = new Configuration(entry.getPeers(), entry.getLearners());
    Configuration previous =
        entry.getOldPeers() == null
            ? new Configuration()
            : new Configuration(entry.getOldPeers(), entry.getOldLearners());
    configurations.add(new ConfigurationEntry(entry.getId().copy(), current, previous));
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
    Optional<LogEntry> cached = cache.get(index);
    return cached.isPresent() ? cached.get() : read(index);
  }

  private @Nullable LogEntry read(long index) {
    Opened current = opened();
    try {
      return current.log().read(index).map(current.decoder()::decode).orElse(null);
    } catch (IOException e) {
      // Do not return null: JRaft would treat it as a term conflict and truncate the entry.
      String message = "entry " + index + " of the Raft log in " + directory + " cannot be read";
      RuntimeException failure = new LogEntryCorruptedException(message + ": " + e.getMessage(), e);
      onCorruption.accept(failure);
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
    List<LoggedEntry> encoded = entries.stream().map(this::encode).toList();
    long startNanos = System.nanoTime();
    if (entries.isEmpty() || !tryMutate(log -> log.append(encoded))) {
      return 0;
    }
    syncLatency.recordSince(startNanos);
    entries.forEach(cache::add);
    return entries.size();
  }

  private LoggedEntry encode(LogEntry entry) {
    boolean configuration = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
    return new LoggedEntry(opened().encoder().encode(entry), configuration);
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    cache.removeBefore(firstIndexKept);
    return tryMutate(log -> log.truncateBefore(firstIndexKept));
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    cache.clear();
    return tryMutate(log -> log.truncateAfter(lastIndexKept));
  }

  @Override
  public boolean reset(long nextLogIndex) {
    cache.clear();
    return tryMutate(log -> log.reset(nextLogIndex));
  }

  private boolean tryMutate(Mutation mutation) {
    try {
      mutation.applyTo(opened().log());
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
