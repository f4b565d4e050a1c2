package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Reads a request body sequentially. Reading past the end fails with EINVAL.
final class RequestBody {
  private final MemorySegment body;
  private long at;

  RequestBody(MemorySegment body) {
    this.body = body;
  }

  private long take(long bytes) throws FuseException {
    if (bytes < 0 || bytes > body.byteSize() - at) {
      throw new FuseException(Errno.EINVAL);
    }
    long from = at;
    at += bytes;
    return from;
  }

  int int32() throws FuseException {
    return body.get(Layouts.INT, take(Integer.BYTES));
  }

  long int64() throws FuseException {
    return body.get(Layouts.LONG, take(Long.BYTES));
  }

  void skip(int bytes) throws FuseException {
    take(bytes);
  }

  /// Returns a slice of the request buffer, valid only until the next request.
  MemorySegment bytes(int count) throws FuseException {
    return body.asSlice(take(count), count);
  }

  /// Reads a NUL-terminated string. Skerry names are UTF-8; anything else fails with EILSEQ.
  String text() throws FuseException {
    long end = at;
    while (true) {
      if (end >= body.byteSize()) {
        throw new FuseException(Errno.EINVAL);
      }
      if (body.get(Layouts.BYTE, end) == 0) {
        break;
      }
      end++;
    }
    byte[] bytes = body.asSlice(at, end - at).toArray(Layouts.BYTE);
    at = end + 1;
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new FuseException(Errno.EILSEQ);
    }
  }
}
