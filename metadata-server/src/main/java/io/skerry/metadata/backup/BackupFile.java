package io.skerry.metadata.backup;

import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.security.KeyStore;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

/// Reads a backup file: a sequence of parts, each preceded by a 4-byte length. Every part is
/// authenticated before it is returned. Truncation is detected only on reaching the end of the
/// file.
public final class BackupFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 20;

  /// Exceeds the size of any part that a server writes.
  private static final int MAX_PART_BYTES = 64 << 20;

  private final String name;
  private final DataInputStream in;
  private final BackupHeader header;
  private final BackupCipher cipher;
  private long partNumber;

  private BackupFile(String name, DataInputStream in, KeyStore masterKeys) throws IOException {
    this.name = name;
    this.in = in;
    byte[] first = readPart();
    try {
      this.header = BackupHeader.decode(first);
    } catch (IOException e) {
      throw invalidBackup(
          e.getMessage() == null ? "the header is truncated" : String.valueOf(e.getMessage()), e);
    }
    try {
      this.cipher = new BackupCipher(masterKeys.unwrap(header.wrappedKey()), first);
    } catch (GeneralSecurityException e) {
      throw InvalidBackupException.ofOtherKey(name, e);
    }
  }

  /// Opens a backup and unwraps its key.
  ///
  /// @throws IOException with a user-facing message, if the file is unreadable or was encrypted
  ///   with a different master key
  public static BackupFile open(Path file, KeyStore masterKeys) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("backup " + file + " not found");
    }
    return open(
        file.toString(),
        new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES),
        masterKeys);
  }

  /// @param name identifies the backup in error messages
  /// @param parts closed with the backup, or if it cannot be opened
  static BackupFile open(String name, InputStream parts, KeyStore masterKeys) throws IOException {
    DataInputStream in = new DataInputStream(parts);
    boolean opened = false;
    try {
      BackupFile backup = new BackupFile(name, in, masterKeys);
      opened = true;
      return backup;
    } finally {
      if (!opened) {
        in.close();
      }
    }
  }

  public BackupHeader header() {
    return header;
  }

  /// Returns the next batch of rows, or empty once the whole backup has been read and verified.
  ///
  /// @throws IOException with a user-facing message, if the backup is corrupt or truncated
  public Optional<LogEntryCodec.Entry> next() throws IOException {
    partNumber++;
    byte[] plaintext;
    try {
      plaintext = cipher.decrypt(partNumber, readPart());
    } catch (GeneralSecurityException e) {
      throw invalidBackup("part " + partNumber + " is corrupt", e);
    }
    if (plaintext.length == 0) {
      if (in.read() >= 0) {
        throw invalidBackup(
            "unexpected data after the last part", new IOException("trailing bytes"));
      }
      return Optional.empty();
    }
    try {
      return Optional.of(LogEntryCodec.decode(ByteBuffer.wrap(PartCompression.expand(plaintext))));
    } catch (CodecException e) {
      throw invalidBackup("part " + partNumber + " cannot be read by this version", e);
    }
  }

  /// Decodes a row of a batch that [#next] returned.
  public static Row decode(EncodedChange change) throws IOException {
    try {
      return RowCodec.decode(change.table(), change.body());
    } catch (CodecException e) {
      throw new IOException("cannot decode a row in the backup: " + e.getMessage(), e);
    }
  }

  private byte[] readPart() throws IOException {
    try {
      int length = in.readInt();
      if (length < 0 || length > MAX_PART_BYTES) {
        throw invalidBackup("not a backup file, or corrupt", new IOException("length " + length));
      }
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new EOFException();
      }
      return bytes;
    } catch (EOFException e) {
      throw invalidBackup("the file is truncated", e);
    }
  }

  private IOException invalidBackup(String reason, Exception cause) {
    return new InvalidBackupException(name, reason, cause);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
