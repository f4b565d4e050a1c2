package io.skerry.metadata.backup;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Scans a consistent view of each metadata group and produces the parts of a backup: the header,
/// compressed log entries that put the rows, and an empty terminating part. Buffers one part at a
/// time. Not thread-safe.
public final class BackupScan implements AutoCloseable {
  private static final List<Table> TABLES =
      Stream.of(Table.values()).filter(table -> !table.isDerived()).toList();
  private static final byte[] EMPTY_PREFIX = new byte[0];
  private static final byte[] END = new byte[0];

  /// Target part size. The row that reaches it is the last one in the part.
  private static final int PART_BYTES = 1 << 20;

  private static final int MAX_ROWS = 4_096;

  /// Scan limit for tables with large rows, such as inline data or the events of a whole batch.
  private static final int MAX_LARGE_ROWS = 32;

  private final BackupHeader header;
  private final BackupCipher cipher;
  private List<Source> sources;
  private int sourceIndex;
  private int tableIndex;
  private Optional<RowKey<Row>> lastKey = Optional.empty();
  private long nextPartNumber;
  private boolean finished;

  /// A point-in-time view of one metadata group.
  public record Source(GroupIdentity identity, View rows) {}

  /// @param key the plaintext of the key that is wrapped in the header
  /// @param sources data groups first, so that the root group contains everything they reference
  public BackupScan(BackupHeader header, byte[] key, List<Source> sources) {
    this.header = header;
    this.cipher = new BackupCipher(key, header.encode());
    this.sources = List.copyOf(sources);
  }

  public BackupHeader header() {
    return header;
  }

  List<Source> sources() {
    return sources;
  }

  /// Puts the root group first, so that a restore needs to download the backup only once, and
  /// replaces the view of each data group. Must be called before the first part is read.
  ///
  /// @param replacement returns a view that closes the one it replaces
  void arrangeForStore(Function<Source, View> replacement) {
    List<Source> arranged = new ArrayList<>(List.of(sources.getLast()));
    for (Source group : sources.subList(0, sources.size() - 1)) {
      arranged.add(new Source(group.identity(), replacement.apply(group)));
    }
    sources = arranged;
  }

  /// Returns the next part.
  ///
  /// @throws IllegalStateException if the last part has already been returned
  public byte[] next() {
    if (finished) {
      throw new IllegalStateException("the backup has no more parts");
    }
    long partNumber = nextPartNumber;
    nextPartNumber++;
    return partNumber == 0 ? header.encode() : cipher.encrypt(partNumber, nextEntry());
  }

  /// Returns whether the last part has been returned.
  public boolean isFinished() {
    return finished;
  }

  private byte[] nextEntry() {
    while (sourceIndex < sources.size()) {
      Source group = sources.get(sourceIndex);
      List<Row> rows = nextPage(group.rows(), TABLES.get(tableIndex));
      if (!rows.isEmpty()) {
        List<Change> changes = new ArrayList<>(rows.size());
        rows.forEach(row -> changes.add(new Change.Put(row)));
        return PartCompression.compress(LogEntryCodec.encode(group.identity(), changes));
      }
      lastKey = Optional.empty();
      tableIndex++;
      if (tableIndex == TABLES.size()) {
        tableIndex = 0;
        sourceIndex++;
      }
    }
    finished = true;
    return END;
  }

  private List<Row> nextPage(View rows, Table currentTable) {
    RowRange<Row> all = RowRange.all(currentTable, EMPTY_PREFIX);
    int limit =
        switch (currentTable) {
          case INLINE_BYTES, EXTENDED_ATTRIBUTE, HISTORY, FEED, OUTCOME -> MAX_LARGE_ROWS;
          default -> MAX_ROWS;
        };
    List<Row> page = new ArrayList<>();
    long bytes = 0;
    for (Row row : rows.scan(lastKey.map(all::after).orElse(all), limit)) {
      page.add(row);
      bytes += RowCodec.encode(row).length;
      if (bytes >= PART_BYTES) {
        break;
      }
    }
    if (!page.isEmpty()) {
      lastKey = Optional.of(new RowKey<>(currentTable, page.get(page.size() - 1).key().bytes()));
    }
    return page;
  }

  /// Closes the views of all sources.
  @Override
  public void close() {
    sources.forEach(group -> group.rows().close());
  }
}
