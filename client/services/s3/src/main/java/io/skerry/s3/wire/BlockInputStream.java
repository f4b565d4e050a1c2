package io.skerry.s3.wire;

import java.io.IOException;
import java.io.InputStream;

/// A stream that implements only the reading of arrays.
public abstract class BlockInputStream extends InputStream {
  /// Like [#read(byte[], int, int)], with a positive `length`.
  protected abstract int readSome(byte[] bytes, int offset, int length) throws IOException;

  @Override
  public final int read(byte[] bytes, int offset, int length) throws IOException {
    return length == 0 ? 0 : readSome(bytes, offset, length);
  }

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
  }
}
