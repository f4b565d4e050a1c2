package io.skerry.metadata.backup;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Scans a consistent view of each metadata group and produces the parts of a backup: the header,
/// log entries that put the rows, and an empty terminating part. Buffers one part at a time. Not
/// thread-safe.
public final class BackupScan implements AutoCloseable {
  private static final List<Table> TABLES = List.of(Table.values());
  private static final byte[] ANYTHING = new byte[0];
  private static final byte[] END = new byte[0];

  /// Target part size. The row that reaches it is the last one in the part.
  private static final int PART_BYTES = 1 << 20;

  private static final int MAX_ROWS = 4_096;

  /// Scan limit for tables with large rows, such as inline data or the events of a whole batch.
  private static final int MAX_LARGE_ROWS = 32;

  private final byte[] head;
  private final BackupCipher encrypt;
  private final List<Source> sources;
  private int source;
  private int table;
  private Optional<RowKey<Row>> behind = Optional.empty();
  private long number;
  private boolean ended;

  /// A point-in-time view of one metadata group.
  public record Source(GroupIdentity identity, View rows) {}

  /// @param key the plaintext of the key that is wrapped in the header
  /// @param sources data groups first, so that the root group contains everything they reference
  public BackupScan(BackupHeader head, byte[] key, List<Source> sources) {
    this.head = head.encoded();
    this.encrypt = new BackupCipher(key, this.head);
    this.sources = List.copyOf(sources);
  }

  /// Returns the next part.
  ///
  /// @throws IllegalStateException if the last part has already been returned
  public byte[] next() {
    if (ended) {
      throw new IllegalStateException("the backup has no more parts");
    }
    long now = number;
    number++;
    return now == 0 ? head : encrypt.encrypt(now, entry());
  }

  /// Returns whether the last part has been returned.
  public boolean ended() {
    return ended;
  }

  private byte[] entry() {
    while (source < sources.size()) {
      Source from = sources.get(source);
      List<Row> rows = page(from.rows(), TABLES.get(table));
      if (!rows.isEmpty()) {
        List<Change> changes = new ArrayList<>(rows.size());
        rows.forEach(row -> changes.add(new Change.Put(row)));
        return LogEntryCodec.encode(from.identity(), changes);
      }
      behind = Optional.empty();
      table++;
      if (table == TABLES.size()) {
        table = 0;
        source++;
      }
    }
    ended = true;
    return END;
  }

  private List<Row> page(View rows, Table of) {
    RowRange<Row> all = RowRange.all(of, ANYTHING);
    int limit =
        switch (of) {
          case INLINE_BYTES, EXTENDED_ATTRIBUTE, FEED, OUTCOME -> MAX_LARGE_ROWS;
          default -> MAX_ROWS;
        };
    List<Row> page = new ArrayList<>();
    long bytes = 0;
    for (Row row : rows.scan(behind.map(all::after).orElse(all), limit)) {
      page.add(row);
      bytes += RowCodec.encode(row).length;
      if (bytes >= PART_BYTES) {
        break;
      }
    }
    if (!page.isEmpty()) {
      behind = Optional.of(new RowKey<>(of, page.get(page.size() - 1).key().bytes()));
    }
    return page;
  }

  /// Closes the views of all sources.
  @Override
  public void close() {
    sources.forEach(from -> from.rows().close());
  }
}
