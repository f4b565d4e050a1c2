package io.skerry.hadoop;

import java.io.IOException;
import java.util.zip.CRC32C;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CompositeCrcFileChecksum;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.MD5MD5CRC32GzipFileChecksum;
import org.apache.hadoop.io.MD5Hash;
import org.apache.hadoop.util.DataChecksum;

/// The checksum of HDFS that does not depend on how a file is cut into blocks: the CRC32C of its
/// bytes. Skerry keeps checksums of ciphertext only, so the file is read for it.
final class CompositeChecksum {
  private static final String MODE = "dfs.checksum.combine.mode";
  private static final int BUFFER_BYTES = 1 << 20;

  /// HDFS's usual stretch for one checksum; it is told with the result and changes nothing.
  private static final int BYTES_PER_CRC = 512;

  /// HDFS answers this for every empty file, in both modes.
  private static final FileChecksum OF_NOTHING =
      new MD5MD5CRC32GzipFileChecksum(0, 0, MD5Hash.digest(new byte[32]));

  private CompositeChecksum() {}

  /// Whether programs expect checksums that can be compared between file systems.
  static boolean asked(Configuration configuration) {
    return "COMPOSITE_CRC".equalsIgnoreCase(configuration.getTrimmed(MODE, ""));
  }

  /// @param length of the beginning that counts
  static FileChecksum of(StreamFactory content, String path, long length) throws IOException {
    CRC32C crc = new CRC32C();
    long left = length;
    try (FSDataInputStream in = content.open(path, ReadPolicy.SEQUENTIAL)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      while (left > 0) {
        int got = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (got < 0) {
          break;
        }
        crc.update(buffer, 0, got);
        left -= got;
      }
    }
    return left == length
        ? OF_NOTHING
        : new CompositeCrcFileChecksum(
            (int) crc.getValue(), DataChecksum.Type.CRC32C, BYTES_PER_CRC);
  }
}
