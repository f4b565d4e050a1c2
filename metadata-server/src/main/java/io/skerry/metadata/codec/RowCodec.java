package io.skerry.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// Encodes and decodes rows. A *body* is a row's protobuf message, as it appears in the Raft log. A
/// *stored value* is a body prefixed with the format version and the Raft index of the row's last
/// change.
public final class RowCodec {
  /// The format version of stored values.
  public static final byte VERSION = 1;

  private static final int HEADER_BYTES = 1 + Long.BYTES;

  private RowCodec() {}

  /// Returns the body of a row.
  public static byte[] encode(Row row) {
    MessageLite message = RowFormat.message(row);
    return message.toByteArray();
  }

  /// @throws CodecException if the bytes are not a valid row of the table
  public static Row decode(Table table, byte[] body) {
    return decode(table, ByteBuffer.wrap(body));
  }

  /// Returns the stored value for a body written at the given Raft index.
  public static byte[] encodeStored(long index, byte[] body) {
    return ByteBuffer.allocate(HEADER_BYTES + body.length)
        .put(VERSION)
        .putLong(index)
        .put(body)
        .array();
  }

  /// Decodes a stored value.
  ///
  /// @throws CodecException if the version is unsupported or the body is invalid
  public static Row decodeStored(Table table, byte[] value) {
    ByteBuffer buffer = ByteBuffer.wrap(value);
    checkedIndex(table, buffer);
    return decode(table, buffer);
  }

  /// Returns the Raft index at which a stored value was last changed.
  public static long storedIndex(Table table, byte[] value) {
    return checkedIndex(table, ByteBuffer.wrap(value));
  }

  /// Returns the table with this number.
  ///
  /// @throws CodecException if the number is unknown
  public static Table table(int number) {
    try {
      return Table.ofNumber(number);
    } catch (IllegalArgumentException e) {
      throw new CodecException("unknown table " + number, e);
    }
  }

  private static long checkedIndex(Table table, ByteBuffer buffer) {
    try {
      byte version = buffer.get();
      if (version != VERSION) {
        throw new CodecException(
            "row of " + table + " has unsupported version " + version + "; expected " + VERSION);
      }
      return buffer.getLong();
    } catch (BufferUnderflowException e) {
      throw new CodecException("row of " + table + " is truncated", e);
    }
  }

  private static Row decode(Table table, ByteBuffer body) {
    try {
      return RowFormat.row(table, body);
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new CodecException("row of " + table + " cannot be decoded: " + e.getMessage(), e);
    }
  }
}
