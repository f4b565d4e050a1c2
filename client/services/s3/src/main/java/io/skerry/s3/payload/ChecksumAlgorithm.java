package io.skerry.s3.payload;

import io.skerry.s3.auth.Hashes;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The algorithms of S3's `x-amz-checksum-` headers.
public enum ChecksumAlgorithm {
  CRC32(4, 0xedb88320L),
  CRC32C(4, 0x82f63b78L),
  CRC64NVME(8, Crc64Nvme.POLYNOMIAL),
  SHA1(20, 0),
  SHA256(32, 0);

  private final int bytes;
  private final long polynomial;
  private final String header = "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);

  /// A running computation. Not thread-safe.
  public interface Hasher {
    void update(byte[] bytes, int offset, int length);

    Checksum finish();
  }

  ChecksumAlgorithm(int bytes, long polynomial) {
    this.bytes = bytes;
    this.polynomial = polynomial;
  }

  /// Parses a name in any case; returns empty for an empty string.
  public static Optional<ChecksumAlgorithm> parse(String name) throws S3Exception {
    for (ChecksumAlgorithm algorithm : values()) {
      if (algorithm.name().equalsIgnoreCase(name)) {
        return Optional.of(algorithm);
      }
    }
    if (name.isEmpty()) {
      return Optional.empty();
    }
    throw S3Error.INVALID_REQUEST.because(
        "The checksum algorithm must be one of " + Arrays.toString(values()) + ".");
  }

  public String header() {
    return header;
  }

  /// Returns the name of the XML element.
  public String element() {
    return "Checksum" + name();
  }

  public boolean isCrc() {
    return polynomial != 0;
  }

  public Hasher newHasher() {
    return switch (this) {
      case CRC32 -> hasher(new java.util.zip.CRC32());
      case CRC32C -> hasher(new java.util.zip.CRC32C());
      case CRC64NVME -> hasher(new Crc64Nvme());
      case SHA1 -> hasher(Hashes.digest("SHA-1"));
      case SHA256 -> hasher(Hashes.digest("SHA-256"));
    };
  }

  private Hasher hasher(java.util.zip.Checksum crc) {
    return new Hasher() {
      @Override
      public void update(byte[] data, int offset, int length) {
        crc.update(data, offset, length);
      }

      @Override
      public Checksum finish() {
        return ofCrc(crc.getValue());
      }
    };
  }

  private Hasher hasher(MessageDigest digest) {
    return new Hasher() {
      @Override
      public void update(byte[] data, int offset, int length) {
        digest.update(data, offset, length);
      }

      @Override
      public Checksum finish() {
        return Checksum.of(ChecksumAlgorithm.this, digest.digest());
      }
    };
  }

  private Checksum ofCrc(long value) {
    return Checksum.of(
        this, Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(value).array(), 8 - bytes, 8));
  }

  /// Returns the CRC of two concatenated byte sequences, by the method of zlib's `crc32_combine`.
  ///
  /// @param secondLength in bytes
  public Checksum concatenate(Checksum first, Checksum second, long secondLength) {
    long crc = new BigInteger(1, first.digest()).longValue();
    long power = one() >>> 8; // x^8, which appends one zero byte
    for (long rest = secondLength; rest != 0; rest >>>= 1) {
      if ((rest & 1) != 0) {
        crc = multiply(crc, power);
      }
      power = multiply(power, power);
    }
    return ofCrc(crc ^ new BigInteger(1, second.digest()).longValue());
  }

  /// The polynomial 1 in reflected bit order.
  private long one() {
    return 1L << (8 * bytes - 1);
  }

  private long multiply(long a, long b) {
    long product = 0;
    long shifted = b;
    for (long bit = one(); bit != 0; bit >>>= 1) {
      if ((a & bit) != 0) {
        product ^= shifted;
      }
      shifted = (shifted >>> 1) ^ (-(shifted & 1) & polynomial);
    }
    return product;
  }
}
