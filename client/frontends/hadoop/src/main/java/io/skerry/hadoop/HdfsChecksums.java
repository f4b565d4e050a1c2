package io.skerry.hadoop;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CompositeCrcFileChecksum;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.MD5MD5CRC32CastagnoliFileChecksum;
import org.apache.hadoop.fs.MD5MD5CRC32GzipFileChecksum;
import org.apache.hadoop.io.DataOutputBuffer;
import org.apache.hadoop.io.MD5Hash;
import org.apache.hadoop.util.DataChecksum;

/// Computes the file checksums of HDFS, as its `FileChecksumHelper` does. Skerry stores only
/// ciphertext checksums, so this reads the file.
final class HdfsChecksums {
  private static final String COMBINE_MODE_KEY = "dfs.checksum.combine.mode";

  /// The HDFS default.
  private static final int BYTES_PER_CRC = 512;

  private static final int BUFFER_BYTES = 2048 * BYTES_PER_CRC;

  /// The checksum that HDFS returns for an empty file in both combine modes.
  private static final FileChecksum EMPTY_FILE_CHECKSUM =
      new MD5MD5CRC32GzipFileChecksum(0, 0, MD5Hash.digest(new byte[32]));

  /// These fail a copy whose checksum differs from that of its source.
  private static final Set<String> VERIFIERS =
      Set.of(
          "org.apache.hadoop.tools.mapred.RetriableFileCopyCommand",
          "org.apache.hadoop.tools.mapred.CopyCommitter");

  private HdfsChecksums() {}

  /// Returns whether the configuration selects checksums that do not depend on the block size.
  static boolean isComposite(Configuration configuration) {
    return "COMPOSITE_CRC".equalsIgnoreCase(configuration.getTrimmed(COMBINE_MODE_KEY, ""));
  }

  /// Returns whether DistCp is verifying a file that it has just copied. [#ofBlocks] would fail the
  /// job there if the other file system has another block size. Where DistCp decides whether to
  /// skip a file, such a difference only costs a copy.
  static boolean isVerifyingCopy() {
    return CopyTracker.isIn(VERIFIERS);
  }

  /// Returns the `COMPOSITE_CRC` checksum of the first `length` bytes: their CRC32C.
  static FileChecksum composite(InputStream in, long length) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[BUFFER_BYTES];
    long total = 0;
    for (int count; (count = read(in, buffer, length - total)) > 0; total += count) {
      crc.update(buffer, 0, count);
    }
    return total == 0
        ? EMPTY_FILE_CHECKSUM
        : new CompositeCrcFileChecksum(
            (int) crc.getValue(), DataChecksum.Type.CRC32C, BYTES_PER_CRC);
  }

  /// Returns the default checksum of the first `length` bytes: an MD5 of each block's MD5 of the
  /// CRC32C of each 512 bytes.
  static FileChecksum ofBlocks(InputStream in, long length, long blockBytes) throws IOException {
    long crcsPerBlock = Math.max(1, blockBytes / BYTES_PER_CRC);
    DataOutputBuffer blocks = new DataOutputBuffer();
    MessageDigest block = md5();
    ByteBuffer value = ByteBuffer.allocate(Integer.BYTES);
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[BUFFER_BYTES];
    long crcs = 0;
    long total = 0;
    for (int count; (count = read(in, buffer, length - total)) > 0; total += count) {
      for (int at = 0; at < count; at += BYTES_PER_CRC) {
        crc.reset();
        crc.update(buffer, at, Math.min(BYTES_PER_CRC, count - at));
        block.update(value.putInt(0, (int) crc.getValue()).array());
        if (++crcs % crcsPerBlock == 0) {
          blocks.write(block.digest());
        }
      }
    }
    if (crcs % crcsPerBlock != 0) {
      blocks.write(block.digest());
    }
    // HDFS hashes the unused part of this buffer too, and omits the block size of a single block.
    return total == 0
        ? EMPTY_FILE_CHECKSUM
        : new MD5MD5CRC32CastagnoliFileChecksum(
            BYTES_PER_CRC,
            crcs > crcsPerBlock ? crcsPerBlock : 0,
            MD5Hash.digest(blocks.getData()));
  }

  private static int read(InputStream in, byte[] buffer, long remaining) throws IOException {
    return in.readNBytes(buffer, 0, (int) Math.max(0, Math.min(remaining, buffer.length)));
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support MD5", e);
    }
  }
}
