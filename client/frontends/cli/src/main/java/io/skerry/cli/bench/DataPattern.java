package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/// Generates and verifies test data in which each 4 KiB page starts with its page number.
final class DataPattern {
  static final int PAGE_BYTES = 4096;

  private static final List<String> WORDS =
      List.of(
          ("the of and to in is that it was for on are as with they be at one have this from or had"
               + " by but some what there we can out other were all your when up use word how said"
               + " an each she which do their time if will way about many then them would write"
               + " like so these her long make thing see him two has look more day could go come")
              .split(" "));

  private DataPattern() {}

  /// Returns incompressible bytes.
  static byte[] block(long seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  /// Returns log-like lines of words and random numbers that compress about as well as real text.
  static byte[] text(long seed, int length) {
    Random random = new Random(seed);
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(WORDS.get(random.nextInt(WORDS.size()))).append(' ');
      if (random.nextInt(4) == 0) {
        text.append(random.nextInt(1 << 20)).append('\n');
      }
    }
    return text.substring(0, length).getBytes(StandardCharsets.US_ASCII);
  }

  /// Writes page numbers little-endian, because the last page may fit only the low bytes.
  static void stamp(byte[] bytes, int length, long firstPage) {
    for (int offset = 0; offset < length; offset += PAGE_BYTES) {
      for (int i = 0; i < Math.min(Long.BYTES, length - offset); i++) {
        bytes[offset + i] = byteAt(firstPage + offset / PAGE_BYTES, i);
      }
    }
  }

  static void verify(byte[] bytes, int length, long firstPage) {
    for (int offset = 0; offset < length; offset += PAGE_BYTES) {
      for (int i = 0; i < Math.min(Long.BYTES, length - offset); i++) {
        if (bytes[offset + i] != byteAt(firstPage + offset / PAGE_BYTES, i)) {
          throw CommandException.of(
              "data mismatch in 4 KiB page " + (firstPage + offset / PAGE_BYTES));
        }
      }
    }
  }

  private static byte byteAt(long number, int index) {
    return (byte) (number >>> (index * Byte.SIZE));
  }
}
