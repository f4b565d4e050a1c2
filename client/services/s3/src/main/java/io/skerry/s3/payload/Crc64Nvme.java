package io.skerry.s3.payload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// CRC-64/NVME, computed eight bytes at a time ("slicing-by-8"). Not thread-safe.
final class Crc64Nvme implements java.util.zip.Checksum {
  /// In reflected bit order.
  static final long POLYNOMIAL = 0x9a6c9329ac4bc9b5L;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long[] TABLES = tables();

  private long state = -1;

  private static long[] tables() {
    long[] tables = new long[8 * 256];
    for (int i = 0; i < tables.length; i++) {
      long crc = i < 256 ? i : tables[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc >>> 1) ^ (-(crc & 1) & POLYNOMIAL);
      }
      tables[i] = crc;
    }
    return tables;
  }

  @Override
  public void update(int b) {
    state = TABLES[(int) (state ^ b) & 0xff] ^ (state >>> 8);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    int end = offset + length;
    int i = offset;
    long crc = state;
    for (; i <= end - 8; i += 8) {
      long x = crc ^ (long) LONGS.get(bytes, i);
      crc =
          slice(7, x)
              ^ slice(6, x >>> 8)
              ^ slice(5, x >>> 16)
              ^ slice(4, x >>> 24)
              ^ slice(3, x >>> 32)
              ^ slice(2, x >>> 40)
              ^ slice(1, x >>> 48)
              ^ slice(0, x >>> 56);
    }
    state = crc;
    for (; i < end; i++) {
      update(bytes[i]);
    }
  }

  private static long slice(int table, long x) {
    return TABLES[table * 256 + ((int) x & 0xff)];
  }

  @Override
  public long getValue() {
    return ~state;
  }

  @Override
  public void reset() {
    state = -1;
  }
}
