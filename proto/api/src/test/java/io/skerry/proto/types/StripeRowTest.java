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

/// Tests that any k shards can reconstruct every other shard.
class StripeRowTest {
  private static final long SEED = 20_261_222;

  @Test
  void anySufficientSubsetRebuildsEveryShard() {
    Random random = new Random(SEED);
    for (ErasureScheme scheme :
        List.of(new ErasureScheme(4, 2), new ErasureScheme(6, 3), new ErasureScheme(2, 1))) {
      byte[][] row = row(scheme, random);
      for (int[] present : shardSubsets(scheme)) {
        for (int target = 0; target < scheme.shards(); target++) {
          Optional<byte[]> rebuilt =
              new StripeRow(scheme, target, present).block(blocks(row, present));
          String description = scheme + ", shard " + target + " from " + Arrays.toString(present);
          assertArrayEquals(row[target], rebuilt.orElse(new byte[0]), description);
        }
      }
    }
  }

  /// Returns data blocks of varying length, the last one empty, followed by their parity blocks.
  private static byte[][] row(ErasureScheme scheme, Random random) {
    byte[][] row = new byte[scheme.shards()][];
    int[] all = new int[scheme.data()];
    for (int i = 0; i < scheme.data(); i++) {
      row[i] = new byte[i == scheme.data() - 1 ? 0 : 1 + random.nextInt(200)];
      random.nextBytes(row[i]);
      all[i] = i;
    }
    for (int i = scheme.data(); i < scheme.shards(); i++) {
      row[i] = new StripeRow(scheme, i, all).block(blocks(row, all)).orElseThrow();
    }
    return row;
  }

  private static ByteBuffer[] blocks(byte[][] row, int... shards) {
    return Arrays.stream(shards)
        .mapToObj(shard -> ByteBuffer.wrap(row[shard]))
        .toArray(ByteBuffer[]::new);
  }

  private static List<int[]> shardSubsets(ErasureScheme scheme) {
    List<int[]> subsets = new ArrayList<>();
    for (int set = 0; set < 1 << scheme.shards(); set++) {
      if (Integer.bitCount(set) == scheme.data()) {
        int[] present = new int[scheme.data()];
        int at = 0;
        for (int shard = 0; shard < scheme.shards(); shard++) {
          if ((set & 1 << shard) != 0) {
            present[at++] = shard;
          }
        }
        subsets.add(present);
      }
    }
    return subsets;
  }

  /// Parity is part of the on-disk format. The expected values were computed independently.
  @Test
  void parityMatchesKnownValues() {
    ByteBuffer[] row = {
      ByteBuffer.wrap(new byte[] {1, 2, 3}),
      ByteBuffer.wrap(new byte[] {4}),
      ByteBuffer.wrap(new byte[] {5, 6}),
      ByteBuffer.wrap(new byte[0])
    };
    ErasureScheme scheme = new ErasureScheme(4, 2);
    byte[] first = new StripeRow(scheme, 4, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 0, 0, 4, 3}, first);
    byte[] second = new StripeRow(scheme, 5, 0, 1, 2, 3).block(row).orElseThrow();
    assertArrayEquals(new byte[] {0, 0, 0, 98, 115, -41, 3}, second);
  }

  @Test
  void rejectsInconsistentBlocks() {
    ErasureScheme scheme = new ErasureScheme(2, 1);
    StripeRow decoder = new StripeRow(scheme, 0, 1, 2);
    ByteBuffer two = ByteBuffer.allocate(2);
    ByteBuffer nine = ByteBuffer.allocate(9);
    assertThrows(IllegalArgumentException.class, () -> decoder.block(nine, two));
    assertThrows(IllegalArgumentException.class, () -> decoder.block(ByteBuffer.allocate(0), two));
    byte[] negative = {-1, 0, 0, 0, 0};
    assertThrows(
        IllegalArgumentException.class,
        () -> decoder.block(ByteBuffer.allocate(0), ByteBuffer.wrap(negative)));
    assertThrows(IllegalArgumentException.class, () -> new StripeRow(scheme, 0, 1, 1));
  }

  @Test
  void everyBlockMapsToOneShard() {
    for (ErasureScheme scheme : List.of(new ErasureScheme(4, 2), new ErasureScheme(6, 3))) {
      for (int blocks = scheme.data(); blocks < 40; blocks++) {
        assertEquals(blocks, scheme.firstBlock(blocks, scheme.data()));
        for (int block = 0; block < blocks; block++) {
          int shard = scheme.shardOf(blocks, block);
          int first = scheme.firstBlock(blocks, shard);
          assertEquals(true, first <= block && block < first + scheme.blocksIn(blocks, shard));
        }
      }
    }
  }

  @Test
  void parsesOnlyValidSchemes() {
    assertEquals(Optional.of(new ErasureScheme(4, 2)), ErasureScheme.parse("rs-4-2"));
    assertEquals("rs-6-3", new ErasureScheme(6, 3).toString());
    for (String invalid : List.of("", "rs", "rs-4", "rs-4-0", "rs-4-2-1", "xor-2-1", "rs-99-9")) {
      assertEquals(Optional.empty(), ErasureScheme.parse(invalid), invalid);
    }
  }
}
