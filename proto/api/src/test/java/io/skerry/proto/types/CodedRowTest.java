package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Any fragments that are enough give every other one, whichever are lost.
class CodedRowTest {
  private static final long SEED = 20_261_222;

  @Test
  void everyFragmentComesBackFromAnyThatAreEnough() {
    Random random = new Random(SEED);
    for (Coding coding : List.of(new Coding(4, 2), new Coding(6, 3), new Coding(2, 1))) {
      byte[][] row = row(coding, random);
      for (int[] present : choices(coding)) {
        for (int wanted = 0; wanted < coding.fragments(); wanted++) {
          Optional<byte[]> made = new CodedRow(coding, wanted, present).block(blocks(row, present));
          String what = coding + ", fragment " + wanted + " of " + Arrays.toString(present);
          assertArrayEquals(row[wanted], made.orElse(new byte[0]), what);
        }
      }
    }
  }

  /// Blocks of different lengths, the last one missing, and their sums.
  private static byte[][] row(Coding coding, Random random) {
    byte[][] row = new byte[coding.fragments()][];
    int[] all = new int[coding.data()];
    for (int i = 0; i < coding.data(); i++) {
      row[i] = new byte[i == coding.data() - 1 ? 0 : 1 + random.nextInt(200)];
      random.nextBytes(row[i]);
      all[i] = i;
    }
    for (int i = coding.data(); i < coding.fragments(); i++) {
      row[i] = new CodedRow(coding, i, all).block(blocks(row, all)).orElseThrow();
    }
    return row;
  }

  private static ByteBuffer[] blocks(byte[][] row, int... fragments) {
    return Arrays.stream(fragments)
        .mapToObj(fragment -> ByteBuffer.wrap(row[fragment]))
        .toArray(ByteBuffer[]::new);
  }

  private static List<int[]> choices(Coding coding) {
    List<int[]> choices = new ArrayList<>();
    for (int set = 0; set < 1 << coding.fragments(); set++) {
      if (Integer.bitCount(set) == coding.data()) {
        int[] present = new int[coding.data()];
        int at = 0;
        for (int fragment = 0; fragment < coding.fragments(); fragment++) {
          if ((set & 1 << fragment) != 0) {
            present[at++] = fragment;
          }
        }
        choices.add(present);
      }
    }
    return choices;
  }

  /// These bytes are on disks; computed independently.
  @Test
  void sumsAreFixed() {
    ByteBuffer[] row = {
      ByteBuffer.wrap(new byte[] {1, 2, 3}),
      ByteBuffer.wrap(new byte[] {4}),
      ByteBuffer.wrap(new byte[] {5, 6}),
      ByteBuffer.wrap(new byte[0])
    };
    Coding coding = new Coding(4, 2);
    byte[] first = new CodedRow(coding, 4, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 0, 0, 4, 3}, first);
    byte[] second = new CodedRow(coding, 5, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 98, 115, -41, 3}, second);
  }

  @Test
  void whatWasNeverOneRowIsRefused() {
    Coding coding = new Coding(2, 1);
    CodedRow lost = new CodedRow(coding, 0, 1, 2);
    ByteBuffer two = ByteBuffer.allocate(2);
    ByteBuffer nine = ByteBuffer.allocate(9);
    assertThrows(IllegalArgumentException.class, () -> lost.block(nine, two));
    assertThrows(IllegalArgumentException.class, () -> lost.block(ByteBuffer.allocate(0), two));
    byte[] negative = {-1, 0, 0, 0, 0};
    assertThrows(
        IllegalArgumentException.class,
        () -> lost.block(ByteBuffer.allocate(0), ByteBuffer.wrap(negative)));
    assertThrows(IllegalArgumentException.class, () -> new CodedRow(coding, 0, 1, 1));
  }

  @Test
  void everyBlockLiesInOneFragment() {
    for (Coding coding : List.of(new Coding(4, 2), new Coding(6, 3))) {
      for (int blocks = coding.data(); blocks < 40; blocks++) {
        assertEquals(blocks, coding.firstBlock(blocks, coding.data()));
        for (int block = 0; block < blocks; block++) {
          int fragment = coding.fragmentOf(blocks, block);
          int first = coding.firstBlock(blocks, fragment);
          assertEquals(true, first <= block && block < first + coding.blocksIn(blocks, fragment));
        }
      }
    }
  }

  @Test
  void onlyWhatIsWrittenRightIsACoding() {
    assertEquals(Optional.of(new Coding(4, 2)), Coding.parse("rs-4-2"));
    assertEquals("rs-6-3", new Coding(6, 3).toString());
    for (String wrong : List.of("", "rs", "rs-4", "rs-4-0", "rs-4-2-1", "xor-2-1", "rs-99-9")) {
      assertEquals(Optional.empty(), Coding.parse(wrong), wrong);
    }
  }
}
