package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.fuse.protocol.Operation.ForgetEntry;
import io.skerry.fuse.protocol.Operation.TimeChange;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// Tests request decoding against the layouts in linux/fuse.h.
final class OperationDecoderTest {
  private static Operation decode(Opcode opcode, RequestBuilder body) throws FuseException {
    return OperationDecoder.decode(opcode, body.body()).orElseThrow();
  }

  private static void assertRejected(Errno errno, Opcode opcode, RequestBuilder body) {
    FuseException failure =
        assertThrows(FuseException.class, () -> OperationDecoder.decode(opcode, body.body()));
    assertEquals(errno, failure.errno());
  }

  @Test
  void namesAreUtf8() throws Exception {
    assertEquals(
        new Operation.Lookup("grün 日本"),
        decode(Opcode.LOOKUP, new RequestBuilder().text("grün 日本")));
    assertRejected(
        Errno.EILSEQ, Opcode.LOOKUP, new RequestBuilder().raw(new byte[] {(byte) 0xff, 'a', 0}));
    assertRejected(Errno.EINVAL, Opcode.LOOKUP, new RequestBuilder().raw(new byte[] {'a', 'b'}));
  }

  @Test
  void setattrHonorsValidMask() throws Exception {
    RequestBuilder body =
        new RequestBuilder()
            .int32(1 | 1 << 3 | 1 << 5 | 1 << 4 | 1 << 7)
            .int32(0)
            .int64(0)
            .int64(4096);
    body.int64(9).int64(11).int64(-5).int64(13).int32(14).int32(999_999_999).int32(15);
    body.int32(0640).int32(0).int32(1001).int32(1002).int32(0);
    assertEquals(
        new Operation.SetAttributes(
            OptionalLong.empty(),
            OptionalInt.of(0640),
            OptionalInt.empty(),
            OptionalInt.empty(),
            OptionalLong.of(4096),
            Optional.of(new TimeChange(Optional.empty())),
            Optional.of(new TimeChange(Optional.of(Instant.ofEpochSecond(-5, 999_999_999))))),
        decode(Opcode.SETATTR, body));
  }

  @Test
  void lseekAcceptsOnlySeekDataAndSeekHole() throws Exception {
    assertEquals(
        new Operation.Seek(5, 100, true),
        decode(Opcode.LSEEK, new RequestBuilder().int64(5).int64(100).int32(4).int32(0)));
    assertEquals(
        new Operation.Seek(5, 0, false),
        decode(Opcode.LSEEK, new RequestBuilder().int64(5).int64(0).int32(3).int32(0)));
    assertRejected(
        Errno.EINVAL, Opcode.LSEEK, new RequestBuilder().int64(5).int64(0).int32(2).int32(0));
  }

  @Test
  void decodesCopyFileRange() throws Exception {
    RequestBuilder body =
        new RequestBuilder().int64(5).int64(100).int64(77).int64(6).int64(200).int64(1 << 20);
    assertEquals(
        new Operation.CopyRange(5, 100, 6, 200, 1 << 20),
        decode(Opcode.COPY_FILE_RANGE_64, body.int64(0)));
  }

  @Test
  void decodesRenameAndRename2() throws Exception {
    assertEquals(
        new Operation.Rename("a", 7, "b", 0),
        decode(Opcode.RENAME, new RequestBuilder().int64(7).text("a").text("b")));
    assertEquals(
        new Operation.Rename("a", 7, "b", 2),
        decode(
            Opcode.RENAME2, new RequestBuilder().int64(7).int32(2).int32(0).text("a").text("b")));
  }

  @Test
  void writePayloadMustFitInRequest() throws Exception {
    RequestBuilder head =
        new RequestBuilder().int64(3).int64(1 << 20).int32(5).int32(0).int64(0).int32(02001);
    Operation.Write write =
        assertInstanceOf(
            Operation.Write.class,
            decode(Opcode.WRITE, head.int32(0).raw(new byte[] {1, 2, 3, 4, 5})));
    assertEquals(1 << 20, write.offset());
    assertEquals(true, write.append());
    assertArrayEquals(new byte[] {1, 2, 3, 4, 5}, write.data().toArray(ValueLayout.JAVA_BYTE));
    assertRejected(
        Errno.EINVAL,
        Opcode.WRITE,
        new RequestBuilder()
            .int64(3)
            .int64(0)
            .int32(5)
            .int32(0)
            .int64(0)
            .int64(0)
            .raw(new byte[4]));
    assertRejected(
        Errno.EINVAL,
        Opcode.WRITE,
        new RequestBuilder()
            .int64(3)
            .int64(0)
            .int32(-1)
            .int32(0)
            .int64(0)
            .int64(0)
            .raw(new byte[4]));
  }

  @Test
  void writebackIgnoresAppendFlag() throws Exception {
    RequestBuilder body =
        new RequestBuilder().int64(3).int64(8).int32(0).int32(1).int64(0).int32(02001).int32(0);
    Operation.Write write = assertInstanceOf(Operation.Write.class, decode(Opcode.WRITE, body));
    assertEquals(false, write.append());
  }

  @Test
  void decodesBatchForget() throws Exception {
    assertEquals(
        new Operation.BatchForget(List.of(new ForgetEntry(2, 1), new ForgetEntry(9, 4))),
        decode(
            Opcode.BATCH_FORGET,
            new RequestBuilder().int32(2).int32(0).int64(2).int64(1).int64(9).int64(4)));
    assertRejected(
        Errno.EINVAL,
        Opcode.BATCH_FORGET,
        new RequestBuilder().int32(3).int32(0).int64(2).int64(1));
    assertRejected(Errno.EINVAL, Opcode.BATCH_FORGET, new RequestBuilder().int32(-3).int32(0));
  }

  @Test
  void unsupportedOpcodeDecodesToEmpty() throws Exception {
    assertEquals(
        Optional.empty(),
        OperationDecoder.decode(Opcode.STATX, MemorySegment.ofArray(new byte[0])));
  }

  @Test
  void randomInputThrowsOnlyFuseException(TestReporter reporter) {
    long seed = Long.getLong("seed", System.nanoTime());
    reporter.publishEntry("seed", String.valueOf(seed));
    assertDoesNotThrow(() -> decodeRandomBytes(new Random(seed)), "-Dseed=" + seed);
  }

  private static void decodeRandomBytes(Random random) {
    List<Opcode> opcodes = List.of(Opcode.values());
    for (int i = 0; i < 200_000; i++) {
      byte[] body = new byte[random.nextInt(120)];
      random.nextBytes(body);
      Opcode opcode = opcodes.get(random.nextInt(opcodes.size()));
      try {
        OperationDecoder.decode(opcode, MemorySegment.ofArray(body));
      } catch (FuseException e) {
        // Expected for malformed requests. Any other exception fails the test.
      }
    }
  }
}
