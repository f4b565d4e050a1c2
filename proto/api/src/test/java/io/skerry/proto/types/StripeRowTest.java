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
class StripeRowTest {
  private static final long SEED = 20_261_222;

  @Test
  void everyFragmentComesBackFromAnyThatAreEnough() {
    Random random = new Random(SEED);
    for (ErasureScheme coding :
        List.of(new ErasureScheme(4, 2), new ErasureScheme(6, 3), new ErasureScheme(2, 1))) {
      byte[][] row = row(coding, random);
      for (int[] present : choices(coding)) {
        for (int wanted = 0; wanted < coding.shards(); wanted++) {
          Optional<byte[]> made =
              new StripeRow(coding, wanted, present).block(blocks(row, present));
          String what = coding + ", fragment " + wanted + " of " + Arrays.toString(present);
          assertArrayEquals(row[wanted], made.orElse(new byte[0]), what);
        }
      }
    }
  }

  /// Blocks of different lengths, the last one missing, and their sums.
  private static byte[][] row(ErasureScheme coding, Random random) {
    byte[][] row = new byte[coding.shards()][];
    int[] all = new int[coding.data()];
    for (int i = 0; i < coding.data(); i++) {
      row[i] = new byte[i == coding.data() - 1 ? 0 : 1 + random.nextInt(200)];
      random.nextBytes(row[i]);
      all[i] = i;
    }
    for (int i = coding.data(); i < coding.shards(); i++) {
      row[i] = new StripeRow(coding, i, all).block(blocks(row, all)).orElseThrow();
    }
    return row;
  }

  private static ByteBuffer[] blocks(byte[][] row, int... shards) {
    return Arrays.stream(shards)
        .mapToObj(shard -> ByteBuffer.wrap(row[shard]))
        .toArray(ByteBuffer[]::new);
  }

  private static List<int[]> choices(ErasureScheme coding) {
    List<int[]> choices = new ArrayList<>();
    for (int set = 0; set < 1 << coding.shards(); set++) {
      if (Integer.bitCount(set) == coding.data()) {
        int[] present = new int[coding.data()];
        int at = 0;
        for (int shard = 0; shard < coding.shards(); shard++) {
          if ((set & 1 << shard) != 0) {
            present[at++] = shard;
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
    ErasureScheme coding = new ErasureScheme(4, 2);
    byte[] first = new StripeRow(coding, 4, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 0, 0, 4, 3}, first);
    byte[] second = new StripeRow(coding, 5, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 98, 115, -41, 3}, second);
  }

  @Test
  void whatWasNeverOneRowIsRefused() {
    ErasureScheme coding = new ErasureScheme(2, 1);
    StripeRow lost = new StripeRow(coding, 0, 1, 2);
    ByteBuffer two = ByteBuffer.allocate(2);
    ByteBuffer nine = ByteBuffer.allocate(9);
    assertThrows(IllegalArgumentException.class, () -> lost.block(nine, two));
    assertThrows(IllegalArgumentException.class, () -> lost.block(ByteBuffer.allocate(0), two));
    byte[] negative = {-1, 0, 0, 0, 0};
    assertThrows(
        IllegalArgumentException.class,
        () -> lost.block(ByteBuffer.allocate(0), ByteBuffer.wrap(negative)));
    assertThrows(IllegalArgumentException.class, () -> new StripeRow(coding, 0, 1, 1));
  }

  @Test
  void everyBlockLiesInOneFragment() {
    for (ErasureScheme coding : List.of(new ErasureScheme(4, 2), new ErasureScheme(6, 3))) {
      for (int blocks = coding.data(); blocks < 40; blocks++) {
        assertEquals(blocks, coding.firstBlock(blocks, coding.data()));
        for (int block = 0; block < blocks; block++) {
          int shard = coding.shardOf(blocks, block);
          int first = coding.firstBlock(blocks, shard);
          assertEquals(true, first <= block && block < first + coding.blocksIn(blocks, shard));
        }
      }
    }
  }

  @Test
  void onlyWhatIsWrittenRightIsACoding() {
    assertEquals(Optional.of(new ErasureScheme(4, 2)), ErasureScheme.parse("rs-4-2"));
    assertEquals("rs-6-3", new ErasureScheme(6, 3).toString());
    for (String wrong : List.of("", "rs", "rs-4", "rs-4-0", "rs-4-2-1", "xor-2-1", "rs-99-9")) {
      assertEquals(Optional.empty(), ErasureScheme.parse(wrong), wrong);
    }
  }
}
