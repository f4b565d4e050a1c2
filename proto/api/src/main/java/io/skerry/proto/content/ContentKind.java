package io.skerry.proto.content;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;

/// Whether the start of a file looks like ciphertext (ADR 0075). Only a change from [#PLAIN] to
/// [#ENCRYPTED] is evidence of ransomware, so a format near the boundary between them raises no
/// alarm.
public enum ContentKind {
  /// Far from random, or in a well-known format. Also stands for data that was not examined.
  PLAIN(0),
  UNCLEAR(1),
  /// Indistinguishable from random bytes, or in the format of an encryption tool.
  ENCRYPTED(2);

  /// The number of bytes that decide.
  public static final int SAMPLE_BYTES = 128;

  private static final int MIN_RANDOM_BYTES = 32;

  /// Formats in which compressed data follows a short header, and git-crypt, whose files a checkout
  /// encrypts.
  private static final List<String> FORMATS =
      List.of(
          "PK\3\4", // ZIP, Office and JAR
          "%PDF",
          "\377\330\377", // JPEG
          "\211PNG",
          "GIF8",
          "RIFF", // WebP, AVI and WAV
          "II*\0", // TIFF and raw photos
          "MM\0*",
          "\32E\337\243", // Matroska
          "OggS",
          "fLaC",
          "ID3",
          "wOFF",
          "wOF2",
          "\37\213\10", // gzip
          "BZh",
          "\3757zXZ",
          "(\265/\375", // Zstandard
          "\4\"M\30", // LZ4
          "]\0\0", // LZMA
          "7z\274\257",
          "Rar!",
          "MSCF",
          "PACK", // Git
          "PAR1",
          "ORC",
          "Obj\1", // Avro
          "\0GITCRYPT");

  /// Signatures so short that ciphertext has them now and then: zlib, JPEG XL, MP3, DER and UTF-16.
  private static final List<String> SHORT_SIGNATURES =
      List.of("x\1", "x^", "x\234", "x\332", "\377\n", "\377\373", "0\202", "\377\376", "\376\377");

  /// Encryption formats that start with text: age, OpenPGP, OpenSSL in Base64, and Fernet.
  private static final List<String> ENVELOPES =
      List.of(
          "age-encryption.org/",
          "-----BEGIN AGE ENCRYPTED FILE",
          "-----BEGIN PGP MESSAGE",
          "U2FsdGVkX1",
          "gAAAAA");

  private final int number;

  ContentKind(int number) {
    this.number = number;
  }

  /// Returns the stable number used on the wire and on disk.
  public int number() {
    return number;
  }

  /// Classifies a file by its first bytes. Those beyond [#SAMPLE_BYTES] are ignored.
  public static ContentKind of(byte[] bytes, int offset, int length) {
    String start = new String(bytes, offset, Math.min(length, SAMPLE_BYTES), ISO_8859_1);
    if (startsWithAny(start, ENVELOPES)) {
      return ENCRYPTED;
    }
    ContentKind kind = byDistribution(start);
    // MP4 and HEIF have their signature after a length.
    if (kind == PLAIN || startsWithAny(start, FORMATS) || start.startsWith("ftyp", 4)) {
      return PLAIN;
    }
    return startsWithAny(start, SHORT_SIGNATURES) ? UNCLEAR : kind;
  }

  private static boolean startsWithAny(String start, List<String> signatures) {
    for (String signature : signatures) {
      if (start.startsWith(signature)) {
        return true;
      }
    }
    return false;
  }

  /// Counts the pairs of equal bytes, as the index of coincidence does. For random bytes, their
  /// number has a variance close to its mean. Text has at least ten times as many.
  private static ContentKind byDistribution(String start) {
    int length = start.length();
    byte[] counts = new byte[256];
    int pairs = 0;
    int high = 0;
    for (int i = 0; i < length; i++) {
      char value = start.charAt(i);
      pairs += counts[value]++;
      high += value >> 7;
    }
    double mean = length * (length - 1) / 2.0 / counts.length;
    double deviation = Math.sqrt(mean);
    int rarerHalf = Math.min(high, length - high);
    if (rarerHalf <= length / 16 || pairs > mean + 14 * deviation + 10) {
      return PLAIN;
    }
    return length >= MIN_RANDOM_BYTES && rarerHalf >= length / 4 && pairs <= mean + 5 * deviation
        ? ENCRYPTED
        : UNCLEAR;
  }

  /// Returns the kind with a number, or [#UNCLEAR] for one of a later release.
  public static ContentKind ofNumber(int number) {
    return switch (number) {
      case 0 -> PLAIN;
      case 2 -> ENCRYPTED;
      default -> UNCLEAR;
    };
  }
}
