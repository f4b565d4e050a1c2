package io.skerry.sync.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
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

  /// The definition of the cut points, without buffering or shortcuts.
  private static List<Long> referenceLengths(byte[] content) {
    long[] gear = new Random(1).longs(256).toArray();
    List<Long> lengths = new ArrayList<>();
    long hash = 0;
    long length = 0;
    for (int i = 0; i < content.length; i++) {
      boolean searching = length++ >= 64 << 10;
      hash = searching ? (hash << 1) + gear[content[i] & 0xff] : 0;
      if ((searching && hash >>> 48 == 0) || length == 512 << 10 || i == content.length - 1) {
        lengths.add(length);
        length = 0;
      }
    }
    return lengths;
  }

  private static Chunker.Input input(byte[] content) {
    return (offset, target, index, count) ->
        System.arraycopy(content, (int) offset, target, index, count);
  }

  @Test
  void knownPiecesDoNotChangeTheResult() throws IOException {
    Arrays.fill(bytes, 300_000, 1_400_000, (byte) 0);
    PieceIndex known = new PieceIndex(Chunker.split(bytes));
    for (int seed = 0; seed < 12; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Chunker appended = new Chunker();
      for (int part = 0; part < 3; part++) {
        int from = random.nextBoolean() ? 0 : random.nextInt(bytes.length);
        int length =
            bytes.length - from - (random.nextInt(2) * random.nextInt(bytes.length - from));
        appended.append(input(bytes), known, from, length);
        out.write(bytes, from, length);
        int fresh = random.nextInt(2) * random.nextInt(1000);
        appended.write(bytes, 7, fresh);
        out.write(bytes, 7, fresh);
      }
      byte[] content = out.toByteArray();
      Layout expected = Chunker.split(content);
      assertEquals(
          referenceLengths(content),
          expected.segments().stream().map(Layout.Segment::length).toList(),
          "seed " + seed);
      assertEquals(expected, appended.finish(), "seed " + seed);
      assertEquals(expected, read(new Chunker(known), content), "seed " + seed);
    }
  }

  private static Layout read(Chunker chunker, byte[] content) throws IOException {
    return chunker.read(input(content), 0, content.length, (piece, offset, buffer, index) -> {});
  }

  @Test
  void editedContentIsHashedOnceAndSearchedOnlyNearTheEdit() throws IOException {
    byte[] content = new byte[8 << 20];
    new Random(2).nextBytes(content);
    Chunker chunker = new Chunker(new PieceIndex(Chunker.split(content)));
    content[4 << 20]++;
    assertEquals(Chunker.split(content), read(chunker, content));
    assertEquals(content.length, chunker.hashedBytes());
    assertTrue(chunker.searchedBytes() < 1 << 20, chunker.searchedBytes() + " bytes");
  }
}
