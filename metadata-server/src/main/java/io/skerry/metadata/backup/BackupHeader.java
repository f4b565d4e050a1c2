package io.skerry.metadata.backup;

import io.skerry.proto.types.FormatLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.CRC32C;

/// The plaintext first part of a backup. Identifies the cluster and carries the key of the
/// remaining parts, wrapped by the master key.
///
/// @param id the backup ID, under which the cluster retains file data
@SuppressWarnings("ArrayRecordComponent") // the array is never modified
public record BackupHeader(
    long id,
    String cluster,
    long incarnation,
    int dataGroups,
    long createdMillis,
    byte[] wrappedKey) {
  private static final long MAGIC = 0x534b455252594255L; // "SKERRYBU"
  private static final int VERSION = 6;
  private static final int MAX_KEY_BYTES = 1_024;

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(MAGIC);
      out.writeInt(VERSION);
      out.writeLong(id);
      out.writeUTF(cluster);
      out.writeLong(incarnation);
      out.writeInt(dataGroups);
      out.writeLong(createdMillis);
      out.writeInt(wrappedKey.length);
      out.write(wrappedKey);
      out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  /// Parses the first part of a backup.
  ///
  /// @throws IOException with a user-facing message, if the part is not a valid header
  static BackupHeader decode(byte[] part) throws IOException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(part))) {
      if (in.readLong() != MAGIC) {
        throw new IOException("not a Skerry backup");
      }
      if (in.readInt() != VERSION) {
        throw new IOException(FormatLevel.incompatibleData("the file"));
      }
      long id = in.readLong();
      String cluster = in.readUTF();
      long incarnation = in.readLong();
      int dataGroups = in.readInt();
      long createdMillis = in.readLong();
      int length = in.readInt();
      if (length < 0 || length > MAX_KEY_BYTES) {
        throw new IOException("the header is corrupt");
      }
      byte[] wrappedKey = in.readNBytes(length);
      int read = part.length - in.available();
      if (in.readInt() != checksum(part, read) || in.available() != 0) {
        throw new IOException("the header is corrupt");
      }
      return new BackupHeader(id, cluster, incarnation, dataGroups, createdMillis, wrappedKey);
    }
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
