package io.skerry.proto.types;

import java.nio.ByteBuffer;

/// A systematic Reed-Solomon code over GF(2^8): of `data` + `parity` fragments any `data` give all
/// others (Reed and Solomon, "Polynomial Codes over Certain Finite Fields", 1960). The parity rows
/// are a Cauchy matrix, every square part of which can be inverted (Blömer et al., "An XOR-Based
/// Erasure-Resilient Coding Scheme", 1995), scaled so that the first parity is a plain XOR.
public final class ErasureCode {
  private static final int FIELD = 256;

  /// x^8 + x^4 + x^3 + x^2 + 1, in which x generates all elements but 0.
  private static final int POLYNOMIAL = 0x11d;

  private static final int[] POWERS = new int[2 * FIELD];
  private static final int[] LOGARITHMS = new int[FIELD];
  private static final byte[][] PRODUCTS = new byte[FIELD][FIELD];

  static {
    int power = 1;
    for (int i = 0; i < FIELD - 1; i++) {
      POWERS[i] = power;
      POWERS[i + FIELD - 1] = power;
      LOGARITHMS[power] = i;
      power <<= 1;
      power ^= power >= FIELD ? POLYNOMIAL : 0;
    }
    for (int one = 0; one < FIELD; one++) {
      for (int other = 0; other < FIELD; other++) {
        PRODUCTS[one][other] = (byte) product(one, other);
      }
    }
  }

  private final int data;

  /// One row a fragment, the data fragments first: how it is made of these.
  private final int[][] rows;

  /// @throws IllegalArgumentException if there are no such codes
  public ErasureCode(int data, int parity) {
    if (data < 1 || parity < 0 || data + parity > FIELD) {
      throw new IllegalArgumentException("no code has " + data + " + " + parity + " fragments");
    }
    this.data = data;
    this.rows = new int[data + parity][data];
    for (int i = 0; i < data; i++) {
      rows[i][i] = 1;
    }
    for (int i = 0; i < parity; i++) {
      for (int j = 0; j < data; j++) {
        // Cauchy: 1 / (x + y), x of the parity, y of the data. The factors make row and column 0 1.
        int cauchy = inverse((data + i) ^ j);
        int column = data ^ j;
        int row = product(data + i, inverse(data));
        rows[data + i][j] = product(product(cauchy, column), row);
      }
    }
  }

  /// How a fragment is the sum of others, each times a factor.
  ///
  /// @param present different fragments, as many as data fragments
  /// @return a factor for each of them
  public int[] factors(int wanted, int[] present) {
    if (present.length != data) {
      throw new IllegalArgumentException(data + " fragments are needed, not " + present.length);
    }
    int[][] inverse = inverted(present);
    int[] factors = new int[data];
    for (int i = 0; i < data; i++) {
      for (int j = 0; j < data; j++) {
        factors[i] ^= product(rows[wanted][j], inverse[j][i]);
      }
    }
    return factors;
  }

  /// The inverse of the rows of these fragments, by Gauss and Jordan.
  private int[][] inverted(int[] shards) {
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
        throw new IllegalArgumentException("a fragment is named twice");
      }
      swap(left, column, pivot);
      swap(right, column, pivot);
      int factor = inverse(left[column][column]);
      scale(left[column], factor);
      scale(right[column], factor);
      for (int row = 0; row < data; row++) {
        int times = row == column ? 0 : left[row][column];
        subtract(left[row], left[column], times);
        subtract(right[row], right[column], times);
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

  private static void subtract(int[] from, int[] row, int times) {
    for (int i = 0; i < from.length; i++) {
      from[i] ^= product(row[i], times);
    }
  }

  private static int product(int one, int other) {
    return one == 0 || other == 0 ? 0 : POWERS[LOGARITHMS[one] + LOGARITHMS[other]];
  }

  private static int inverse(int of) {
    return POWERS[FIELD - 1 - LOGARITHMS[of]];
  }

  /// Adds bytes, each times a factor, to others.
  ///
  /// @param bytes whose array is accessible; read by position and limit
  /// @param at where the first is added
  static void add(int factor, ByteBuffer bytes, byte[] to, int at) {
    byte[] array = bytes.array();
    int from = bytes.arrayOffset() + bytes.position();
    int count = bytes.remaining();
    if (factor == 1) {
      for (int i = 0; i < count; i++) {
        to[at + i] ^= array[from + i];
      }
    } else if (factor != 0) {
      byte[] products = PRODUCTS[factor];
      for (int i = 0; i < count; i++) {
        to[at + i] ^= products[array[from + i] & 0xff];
      }
    }
  }
}
