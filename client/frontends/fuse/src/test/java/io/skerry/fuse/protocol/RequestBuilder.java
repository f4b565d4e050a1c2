package io.skerry.fuse.protocol;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Builds a FUSE request field by field.
final class RequestBuilder {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  RequestBuilder int32(int value) {
    out.writeBytes(ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(value).array());
    return this;
  }

  RequestBuilder int64(long value) {
    out.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.nativeOrder()).putLong(value).array());
    return this;
  }

  RequestBuilder text(String value) {
    return raw(value.getBytes(StandardCharsets.UTF_8)).raw(new byte[1]);
  }

  RequestBuilder raw(byte[] value) {
    out.writeBytes(value);
    return this;
  }

  MemorySegment body() {
    return MemorySegment.ofArray(out.toByteArray());
  }

  /// Returns the body prefixed with a request header.
  MemorySegment request(int opcode, long unique, long node) {
    byte[] body = out.toByteArray();
    return new RequestBuilder()
        .int32(RequestHeader.BYTES + body.length)
        .int32(opcode)
        .int64(unique)
        .int64(node)
        .int32(1000)
        .int32(100)
        .int32(77)
        .int32(0)
        .raw(body)
        .body();
  }
}
