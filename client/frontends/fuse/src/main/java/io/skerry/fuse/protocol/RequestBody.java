package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Reads a request body sequentially. Reading past the end fails with EINVAL.
final class RequestBody {
  private final MemorySegment body;
  private long position;

  RequestBody(MemorySegment body) {
    this.body = body;
  }

  private long advance(long bytes) throws FuseException {
    if (bytes < 0 || bytes > body.byteSize() - position) {
      throw new FuseException(Errno.EINVAL);
    }
    long from = position;
    position += bytes;
    return from;
  }

  int int32() throws FuseException {
    return body.get(Layouts.INT, advance(Integer.BYTES));
  }

  long int64() throws FuseException {
    return body.get(Layouts.LONG, advance(Long.BYTES));
  }

  void skip(int bytes) throws FuseException {
    advance(bytes);
  }

  /// Returns a slice of the request buffer, valid only until the next request.
  MemorySegment bytes(int count) throws FuseException {
    return body.asSlice(advance(count), count);
  }

  /// Reads a NUL-terminated string. Skerry names are UTF-8; anything else fails with EILSEQ.
  String text() throws FuseException {
    long end = position;
    while (true) {
      if (end >= body.byteSize()) {
        throw new FuseException(Errno.EINVAL);
      }
      if (body.get(Layouts.BYTE, end) == 0) {
        break;
      }
      end++;
    }
    byte[] bytes = body.asSlice(position, end - position).toArray(Layouts.BYTE);
    position = end + 1;
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new FuseException(Errno.EILSEQ);
    }
  }
}
