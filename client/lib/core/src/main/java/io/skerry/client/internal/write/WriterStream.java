package io.skerry.client.internal.write;

import io.skerry.client.FileStatus;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import java.util.Objects;

/// The caller's handle to a [ContentWriter]. It is a separate object so that synchronizing on the
/// stream does not block the background flush of idle chunks.
public final class WriterStream extends FileWriter {
  private final ContentWriter content;
  private final byte[] singleByte = new byte[1];

  public WriterStream(ContentWriter content) {
    this.content = content;
  }

  @Override
  public synchronized void write(int b) throws SkerryException {
    singleByte[0] = (byte) b;
    content.write(singleByte, 0, 1);
  }

  @Override
  public void write(byte[] bytes) throws SkerryException {
    write(bytes, 0, bytes.length);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    content.write(bytes, offset, length);
  }

  @Override
  public void sync() throws SkerryException {
    content.sync();
  }

  @Override
  public void close() throws SkerryException {
    content.close();
  }

  @Override
  public void abort() {
    content.abort();
  }

  @Override
  public FileStatus status() {
    return content.status();
  }

  @Override
  public long position() {
    return content.position();
  }
}
