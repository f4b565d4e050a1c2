package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.read.ReadCursor;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;

/// Reads an edited file sequentially, switching to the latest version if its own becomes
/// unavailable. Not thread-safe, except for `close`.
final class EditorStream extends InputStream {
  private final ContentEditor editor;
  private volatile ReadCursor cursor;
  private volatile boolean closed;
  private long position;

  EditorStream(ContentEditor editor, long from) throws SkerryException {
    this.editor = editor;
    this.cursor = editor.cursor(from);
    this.position = from;
  }

  @Override
  public int read() throws SkerryException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws SkerryException {
    int count;
    try {
      count = cursor.read(bytes, offset, length);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.VERSION_CONFLICT) {
        throw e;
      }
      count = editor.read(position, bytes, offset, length);
      ReadCursor old = cursor;
      cursor = editor.cursor(position + Math.max(0, count));
      old.close();
      if (closed) {
        cursor.close();
      }
    }
    position += Math.max(0, count);
    return count;
  }

  @Override
  public long skip(long count) throws IOException {
    long skipped = cursor.skip(count);
    position += skipped;
    return skipped;
  }

  @Override
  public int available() {
    return cursor.available();
  }

  @Override
  public void close() {
    closed = true;
    cursor.close();
  }
}
