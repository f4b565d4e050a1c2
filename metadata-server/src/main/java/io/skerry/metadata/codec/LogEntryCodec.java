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

/// Log entries: the changes of one batch and what they belong to.
public final class LogEntryCodec {
  /// Version of the entry as a whole; grows when an older reader would misread it.
  static final int FORMAT = 2;

  private static final byte[] NOTHING = new byte[0];

  private LogEntryCodec() {}

  /// One entry of the log.
  public record Entry(GroupIdentity identity, List<EncodedChange> changes) {
    public Entry {
      changes = List.copyOf(changes);
    }
  }

  public static byte[] encode(GroupIdentity identity, List<Change> changes) {
    return encode(entry(identity, changes));
  }

  /// What decoding an entry with these changes would answer; its rows are known.
  public static Entry entry(GroupIdentity identity, List<Change> changes) {
    List<EncodedChange> encoded = new ArrayList<>(changes.size());
    for (Change change : changes) {
      RowKey<?> key = change.key();
      encoded.add(
          switch (change) {
            case Change.Put(Row row) ->
                new EncodedChange(key.table(), key.bytes(), RowCodec.encode(row), false, row);
            case Change.Delete _ -> new EncodedChange(key.table(), key.bytes(), NOTHING, true);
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
      throw new CodecException("a log entry cannot be read: " + e.getMessage(), e);
    }
    if (entry.getFormat() != FORMAT) {
      throw new CodecException(
          "log entry of format " + entry.getFormat() + ", this version reads " + FORMAT);
    }
    List<EncodedChange> changes = new ArrayList<>(entry.getChangesCount());
    for (RowChange change : entry.getChangesList()) {
      Table table = RowCodec.table(change.getTable());
      byte[] body = change.getValue().isEmpty() ? NOTHING : change.getValue().toByteArray();
      changes.add(
          new EncodedChange(table, change.getKey().toByteArray(), body, change.getDelete()));
    }
    return new Entry(
        new GroupIdentity(entry.getCluster(), entry.getGroup(), entry.getIncarnation()), changes);
  }
}
