package io.skerry.storage.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.testing.TestChunk;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class IncomingChunkValidatorTest {
  private static final int BLOCK = 4 * 1024;
  private static final TestChunk CHUNK = TestChunk.random(1, 5 * BLOCK + 17, BLOCK);

  private final IncomingChunkValidator validator = new IncomingChunkValidator(BLOCK);

  @Test
  void acceptsCompleteChunk() {
    assertEquals(4, validator.accept(CHUNK.run(0, 4)).size());
    assertEquals(2, validator.accept(CHUNK.run(4, 2)).size());
    validator.finish(CHUNK.length(), CHUNK.checksum());
  }

  @Test
  void acceptsEmptyChunk() {
    validator.finish(0, 0);
  }

  @Test
  void rejectsGapOrDuplicate() {
    validator.accept(CHUNK.run(0, 2));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(CHUNK.run(3, 1)));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(CHUNK.run(1, 1)));
  }

  @Test
  void rejectsBlockAfterShortBlock() {
    validator.accept(CHUNK.run(0, 6));
    EncryptedRun more = CHUNK.run(0, 1);
    EncryptedRun trailing = new EncryptedRun(6, more.checksums(), List.of(), more.payload());
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(trailing));
  }

  @Test
  void detectsBitFlip() {
    EncryptedRun run = CHUNK.run(0, 2);
    ByteBuffer corrupt = run.payload();
    corrupt.put(BLOCK + 100, (byte) (corrupt.get(BLOCK + 100) ^ 1));
    assertRejected(ErrorCode.CHECKSUM_MISMATCH, () -> validator.accept(run));
  }

  @Test
  void rejectsPayloadSizeInconsistentWithChecksumCount() {
    EncryptedRun run = CHUNK.run(0, 2);
    EncryptedRun fewer = new EncryptedRun(0, List.of(1, 2, 3), List.of(), run.payload());
    EncryptedRun none = new EncryptedRun(0, List.of(), List.of(), run.payload());
    EncryptedRun tagOnly = new EncryptedRun(0, List.of(1), List.of(), ByteBuffer.allocate(16));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(fewer));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(none));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(tagOnly));
  }

  @Test
  void rejectsWrongChunkLengthOrChecksum() {
    validator.accept(CHUNK.run(0, 6));
    assertRejected(
        ErrorCode.INVALID_ARGUMENT, () -> validator.finish(CHUNK.length() - 1, CHUNK.checksum()));
    assertRejected(
        ErrorCode.CHECKSUM_MISMATCH, () -> validator.finish(CHUNK.length(), CHUNK.checksum() + 1));
  }

  @Test
  void rejectsOutOfRangeBlockSize() {
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> new IncomingChunkValidator(0));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> new IncomingChunkValidator(-1));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> new IncomingChunkValidator((1 << 20) + 1));
  }

  @Test
  void acceptsCompressedBlocksConsistentWithChunkLength() {
    TestChunk chunk = TestChunk.compressed(2, 4 * BLOCK + 500, BLOCK);
    assertEquals(3, validator.accept(chunk.run(0, 3)).size());
    assertEquals(2, validator.accept(chunk.run(3, 2)).size());
    validator.finish(chunk.length(), chunk.checksum());
    for (int wrong : new int[] {-1, 0, 4 * BLOCK, 4 * BLOCK + 1, 5 * BLOCK + 1}) {
      assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.finish(wrong, chunk.checksum()));
    }
  }

  @Test
  void rejectsInvalidBlockLengths() {
    EncryptedRun run = CHUNK.run(0, 2);
    int full = BLOCK + 16;
    for (List<Integer> lengths :
        List.of(
            List.of(full),
            List.of(full, full, full),
            List.of(full + 1, full - 1),
            List.of(16, 2 * full - 16),
            List.of(full, full - 1),
            List.of(-1, 2 * full + 1))) {
      EncryptedRun wrong = new EncryptedRun(0, run.checksums(), lengths, run.payload());
      assertRejected(ErrorCode.INVALID_ARGUMENT, () -> validator.accept(wrong));
    }
  }

  private static void assertRejected(ErrorCode code, Executable step) {
    assertEquals(code, assertThrows(ChunkRefusedException.class, step).code());
  }
}
