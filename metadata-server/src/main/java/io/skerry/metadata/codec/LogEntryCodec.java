package io.skerry.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import io.skerry.proto.stored.LogEntry;
import io.skerry.proto.stored.RowChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes Raft log entries, each of which holds one batch's changes and the group
/// identity.
public final class LogEntryCodec {
  /// The entry format version. Increment it whenever an older reader would misinterpret an entry.
  static final int FORMAT = 3;

  private static final byte[] EMPTY = new byte[0];

  private LogEntryCodec() {}

  /// A decoded log entry.
  public record Entry(GroupIdentity identity, List<EncodedChange> changes) {
    public Entry {
      changes = List.copyOf(changes);
    }
  }

  public static byte[] encode(GroupIdentity identity, List<Change> changes) {
    return encode(entry(identity, changes));
  }

  /// Builds the entry that {@link #decode} would return for these changes, with the decoded rows
  /// attached.
  public static Entry entry(GroupIdentity identity, List<Change> changes) {
    List<EncodedChange> encoded = new ArrayList<>(changes.size());
    for (Change change : changes) {
      RowKey<?> key = change.key();
      encoded.add(
          switch (change) {
            case Change.Put(Row row) ->
                new EncodedChange(key.table(), key.bytes(), RowCodec.encode(row), false, row);
            case Change.Delete _ -> new EncodedChange(key.table(), key.bytes(), EMPTY, true);
            case Change.DeleteRange range ->
                new EncodedChange(key.table(), key.bytes(), range.end().bytes(), true);
          });
    }
    return new Entry(identity, encoded);
  }

  public static byte[] encode(Entry entry) {
    LogEntry.Builder message =
        LogEntry.newBuilder()
            .setFormat(FORMAT)
            .setGroup(entry.identity().group())
            .setCluster(entry.identity().cluster())
            .setIncarnation(entry.identity().incarnation());
    for (EncodedChange change : entry.changes()) {
      message.addChanges(
          RowChange.newBuilder()
              .setTable(change.table().number())
              .setKey(UnsafeByteOperations.unsafeWrap(change.key()))
              .setValue(UnsafeByteOperations.unsafeWrap(change.body()))
              .setDelete(change.delete()));
    }
    return message.build().toByteArray();
  }

  /// @throws CodecException if this version cannot read the entry
  public static Entry decode(ByteBuffer bytes) {
    LogEntry entry;
    try {
      entry = LogEntry.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new CodecException("cannot decode log entry: " + e.getMessage(), e);
    }
    if (entry.getFormat() != FORMAT) {
      throw new CodecException(
          "unsupported log entry format " + entry.getFormat() + "; expected " + FORMAT);
    }
    List<EncodedChange> changes = new ArrayList<>(entry.getChangesCount());
    for (RowChange change : entry.getChangesList()) {
      Table table = RowCodec.table(change.getTable());
      byte[] body = change.getValue().isEmpty() ? EMPTY : change.getValue().toByteArray();
      changes.add(
          new EncodedChange(table, change.getKey().toByteArray(), body, change.getDelete()));
    }
    return new Entry(
        new GroupIdentity(entry.getCluster(), entry.getGroup(), entry.getIncarnation()), changes);
  }
}
