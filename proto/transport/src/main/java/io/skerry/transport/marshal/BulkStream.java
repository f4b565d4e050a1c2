package io.skerry.transport.marshal;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Optional;

/// Streams one serialized message to the transport: a short header, then the blocks directly from
/// their array.
final class BulkStream extends InputStream implements KnownLength, Drainable {
  private static final byte[] EMPTY = new byte[0];

  private final byte[] header;
  private final byte[] body;
  private final int bodyEnd;
  private int headerPosition;
  private int bodyPosition;

  BulkStream(byte[] header, Optional<BlockRun> run) {
    this.header = header;
    this.body = run.map(BlockRun::bytes).orElse(EMPTY);
    this.bodyPosition = run.map(BlockRun::offset).orElse(0);
    this.bodyEnd = bodyPosition + run.map(BlockRun::length).orElse(0);
  }

  @Override
  public int available() {
    return header.length - headerPosition + bodyEnd - bodyPosition;
  }

  @Override
  public int drainTo(OutputStream target) throws IOException {
    int count = available();
    target.write(header, headerPosition, header.length - headerPosition);
    target.write(body, bodyPosition, bodyEnd - bodyPosition);
    headerPosition = header.length;
    bodyPosition = bodyEnd;
    return count;
  }

  @Override
  public int read() {
    if (headerPosition < header.length) {
      return header[headerPosition++] & 0xff;
    }
    return bodyPosition < bodyEnd ? body[bodyPosition++] & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    if (available() == 0) {
      return -1;
    }
    boolean inHeader = headerPosition < header.length;
    int count =
        Math.min(length, inHeader ? header.length - headerPosition : bodyEnd - bodyPosition);
    System.arraycopy(
        inHeader ? header : body, inHeader ? headerPosition : bodyPosition, target, offset, count);
    if (inHeader) {
      headerPosition += count;
    } else {
      bodyPosition += count;
    }
    return count;
  }
}
