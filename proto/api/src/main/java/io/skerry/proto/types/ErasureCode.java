package io.skerry.proto.types;

import java.nio.ByteBuffer;

/// A systematic Reed-Solomon code over GF(2^8): any `data` of the `data + parity` shards can
/// reconstruct the rest (Reed and Solomon, "Polynomial Codes over Certain Finite Fields", 1960).
/// Immutable and thread-safe.
///
/// The parity rows form a Cauchy matrix, in which every square submatrix is invertible (Blömer et
/// al., "An XOR-Based Erasure-Resilient Coding Scheme", 1995). It is scaled so that the first
/// parity shard is a plain XOR.
public final class ErasureCode {
  private static final int FIELD_SIZE = 256;

  /// The primitive polynomial x^8 + x^4 + x^3 + x^2 + 1.
  private static final int POLYNOMIAL = 0x11d;

  private static final int[] POWERS = new int[2 * FIELD_SIZE];
  private static final int[] LOGARITHMS = new int[FIELD_SIZE];
  private static final byte[][] PRODUCTS = new byte[FIELD_SIZE][FIELD_SIZE];

  static {
    int power = 1;
    for (int i = 0; i < FIELD_SIZE - 1; i++) {
      POWERS[i] = power;
      POWERS[i + FIELD_SIZE - 1] = power;
      LOGARITHMS[power] = i;
      power <<= 1;
      power ^= power >= FIELD_SIZE ? POLYNOMIAL : 0;
    }
    for (int one = 0; one < FIELD_SIZE; one++) {
      for (int other = 0; other < FIELD_SIZE; other++) {
        PRODUCTS[one][other] = (byte) product(one, other);
      }
    }
  }

  private final int data;

  /// The generator matrix: one row per shard, data shards first.
  private final int[][] rows;

  /// Creates a code with the given numbers of data and parity shards.
  ///
  /// @throws IllegalArgumentException if `data` is below 1, `parity` is negative, or their sum
  ///   exceeds 256
  public ErasureCode(int data, int parity) {
    if (data < 1 || parity < 0 || data + parity > FIELD_SIZE) {
      throw new IllegalArgumentException(
          "invalid erasure code: " + data + " + " + parity + " shards");
    }
    this.data = data;
    this.rows = new int[data + parity][data];
    for (int i = 0; i < data; i++) {
      rows[i][i] = 1;
    }
    for (int i = 0; i < parity; i++) {
      for (int j = 0; j < data; j++) {
        // Cauchy entry 1 / (x + y), with x the parity shard and y the data shard, scaled so that
        // row 0 and column 0 are all ones.
        int cauchy = inverse((data + i) ^ j);
        int column = data ^ j;
        int row = product(data + i, inverse(data));
        rows[data + i][j] = product(product(cauchy, column), row);
      }
    }
  }

  /// Expresses one shard as a linear combination of others.
  ///
  /// @param target index of the shard to compute
  /// @param present indexes of exactly `data` distinct shards
  /// @return one coefficient per element of `present`
  /// @throws IllegalArgumentException if `present` has the wrong length or contains duplicates
  public int[] coefficients(int target, int[] present) {
    if (present.length != data) {
      throw new IllegalArgumentException(data + " shards are required, got " + present.length);
    }
    int[][] inverse = invert(present);
    int[] coefficients = new int[data];
    for (int i = 0; i < data; i++) {
      for (int j = 0; j < data; j++) {
        coefficients[i] ^= product(rows[target][j], inverse[j][i]);
      }
    }
    return coefficients;
  }

  /// Inverts the submatrix of the given shards by Gauss-Jordan elimination.
  private int[][] invert(int[] shards) {
    int[][] left = new int[data][];
    int[][] right = new int[data][data];
    for (int i = 0; i < data; i++) {
      left[i] = rows[shards[i]].clone();
      right[i][i] = 1;
    }
    for (int column = 0; column < data; column++) {
      int pivot = column;
      while (pivot < data && left[pivot][column] == 0) {
        pivot++;
      }
      if (pivot == data) {
        throw new IllegalArgumentException("duplicate shard index");
      }
      swap(left, column, pivot);
      swap(right, column, pivot);
      int factor = inverse(left[column][column]);
      scale(left[column], factor);
      scale(right[column], factor);
      for (int row = 0; row < data; row++) {
        int multiplier = row == column ? 0 : left[row][column];
        subtract(left[row], left[column], multiplier);
        subtract(right[row], right[column], multiplier);
      }
    }
    return right;
  }

  private static void swap(int[][] rows, int one, int other) {
    int[] row = rows[one];
    rows[one] = rows[other];
    rows[other] = row;
  }

  private static void scale(int[] row, int factor) {
    for (int i = 0; i < row.length; i++) {
      row[i] = product(row[i], factor);
    }
  }

  private static void subtract(int[] from, int[] row, int multiplier) {
    for (int i = 0; i < from.length; i++) {
      from[i] ^= product(row[i], multiplier);
    }
  }

  private static int product(int one, int other) {
    return one == 0 || other == 0 ? 0 : POWERS[LOGARITHMS[one] + LOGARITHMS[other]];
  }

  private static int inverse(int value) {
    return POWERS[FIELD_SIZE - 1 - LOGARITHMS[value]];
  }

  /// Multiplies `bytes` by `factor` and adds the result to `target`, starting at `offset`.
  ///
  /// @param bytes an array-backed buffer, read from position to limit without being consumed
  static void multiplyAdd(int factor, ByteBuffer bytes, byte[] target, int offset) {
    byte[] array = bytes.array();
    int from = bytes.arrayOffset() + bytes.position();
    int count = bytes.remaining();
    if (factor == 1) {
      for (int i = 0; i < count; i++) {
        target[offset + i] ^= array[from + i];
      }
    } else if (factor != 0) {
      byte[] products = PRODUCTS[factor];
      for (int i = 0; i < count; i++) {
        target[offset + i] ^= products[array[from + i] & 0xff];
      }
    }
  }
}
