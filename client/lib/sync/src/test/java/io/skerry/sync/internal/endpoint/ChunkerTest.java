package io.skerry.sync.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkerTest {
  private final byte[] bytes = new byte[2 << 20];

  ChunkerTest() {
    new Random(1).nextBytes(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4093, 65_536, 600_000})
  void layoutDoesNotDependOnWriteSizes(int size) {
    Chunker chunker = new Chunker();
    for (int at = 0; at < bytes.length; at += size) {
      chunker.write(bytes, at, Math.min(size, bytes.length - at));
    }
    assertEquals(Chunker.split(bytes), chunker.finish());
  }

  @Test
  void piecesCoverTheContentWithinTheSizeLimits() {
    int at = 0;
    for (Layout.Segment piece : Chunker.split(bytes).segments()) {
      int end = at + (int) piece.length();
      assertEquals(Digest.of(Arrays.copyOfRange(bytes, at, end)), piece.object());
      assertTrue(
          piece.length() <= 512 << 10 && (piece.length() >= 64 << 10 || end == bytes.length));
      at = end;
    }
    assertEquals(bytes.length, at);
  }

  @Test
  void shiftedContentKeepsItsPieces() {
    List<Layout.Segment> before = Chunker.split(bytes).segments();
    Layout after = Chunker.split(Arrays.copyOfRange(bytes, 100, bytes.length));
    assertEquals(1, after.segments().stream().filter(piece -> !before.contains(piece)).count());
  }

  @Test
  void zerosAreRecognizedAndDistinguishedByLength() {
    Layout zeros = Chunker.split(new byte[10]);
    assertEquals(List.of(new Layout.Segment(Layout.ZEROS, 0, 10)), zeros.segments());
    assertNotEquals(zeros.fingerprint(), Chunker.split(new byte[11]).fingerprint());
    assertEquals(Layout.EMPTY, Chunker.split(new byte[0]));
  }
}
