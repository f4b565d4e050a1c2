package io.skerry.metadata.backup;

import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.security.KeyStore;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

/// Reads a backup from its file: parts behind their length, 4 bytes. Nothing is handed out that was
/// not written so, and a file that was cut is found out at its end.
public final class BackupFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 20;

  /// Larger than any part that a server makes.
  private static final int MAX_PART_BYTES = 64 << 20;

  private final Path file;
  private final DataInputStream in;
  private final BackupHeader head;
  private final BackupCipher encrypt;
  private long number;

  private BackupFile(Path file, DataInputStream in, KeyStore masters) throws IOException {
    this.file = file;
    this.in = in;
    byte[] first = part();
    try {
      this.head = BackupHeader.decode(first);
    } catch (IOException e) {
      throw refused(
          e.getMessage() == null ? "its beginning is cut short" : String.valueOf(e.getMessage()),
          e);
    }
    try {
      this.encrypt = new BackupCipher(masters.unwrap(head.wrappedKey()), first);
    } catch (GeneralSecurityException e) {
      throw refused("it was made under another master key than the given one", e);
    }
  }

  /// Opens a backup.
  ///
  /// @throws IOException if it cannot be read or is none of this master key, with a message for a
  ///   person
  public static BackupFile open(Path file, KeyStore masters) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("backup " + file + " is missing");
    }
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    boolean opened = false;
    try {
      BackupFile backup = new BackupFile(file, in, masters);
      opened = true;
      return backup;
    } finally {
      if (!opened) {
        in.close();
      }
    }
  }

  public BackupHeader head() {
    return head;
  }

  /// The next rows; empty behind the last ones, when the whole backup was found to be sound.
  ///
  /// @throws IOException if it is damaged or cut short, with a message for a person
  public Optional<LogEntryCodec.Entry> next() throws IOException {
    number++;
    byte[] opened;
    try {
      opened = encrypt.open(number, part());
    } catch (GeneralSecurityException e) {
      throw refused("part " + number + " is damaged", e);
    }
    if (opened.length == 0) {
      if (in.read() >= 0) {
        throw refused("something follows behind its end", new IOException("trailing bytes"));
      }
      return Optional.empty();
    }
    try {
      return Optional.of(LogEntryCodec.decode(ByteBuffer.wrap(opened)));
    } catch (CodecException e) {
      throw refused("part " + number + " cannot be read by this version", e);
    }
  }

  private byte[] part() throws IOException {
    try {
      int length = in.readInt();
      if (length < 0 || length > MAX_PART_BYTES) {
        throw refused("this is no backup, or a damaged one", new IOException("length " + length));
      }
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new EOFException();
      }
      return bytes;
    } catch (EOFException e) {
      throw refused("it is cut short", e);
    }
  }

  private IOException refused(String reason, Exception cause) {
    return new IOException("backup " + file + ": " + reason + "; nothing was restored", cause);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
