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

/// Computes the HDFS `COMPOSITE_CRC` checksum: the CRC32C of the file's bytes, independent of block
/// layout. Skerry stores only ciphertext checksums, so this reads the file.
final class CompositeChecksum {
  private static final String COMBINE_MODE_KEY = "dfs.checksum.combine.mode";
  private static final int BUFFER_BYTES = 1 << 20;

  /// The HDFS default. Reported with the checksum, but does not affect its value.
  private static final int BYTES_PER_CRC = 512;

  /// The checksum that HDFS returns for an empty file in both combine modes.
  private static final FileChecksum EMPTY_FILE_CHECKSUM =
      new MD5MD5CRC32GzipFileChecksum(0, 0, MD5Hash.digest(new byte[32]));

  private CompositeChecksum() {}

  /// Returns whether the configuration selects checksums that are comparable across file systems.
  static boolean isEnabled(Configuration configuration) {
    return "COMPOSITE_CRC".equalsIgnoreCase(configuration.getTrimmed(COMBINE_MODE_KEY, ""));
  }

  /// @param length number of leading bytes to include
  static FileChecksum of(StreamFactory streams, String path, long length) throws IOException {
    CRC32C crc = new CRC32C();
    long remaining = length;
    try (FSDataInputStream in = streams.open(path, ReadPolicy.SEQUENTIAL)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      while (remaining > 0) {
        int bytesRead = in.read(buffer, 0, (int) Math.min(remaining, buffer.length));
        if (bytesRead < 0) {
          break;
        }
        crc.update(buffer, 0, bytesRead);
        remaining -= bytesRead;
      }
    }
    return remaining == length
        ? EMPTY_FILE_CHECKSUM
        : new CompositeCrcFileChecksum(
            (int) crc.getValue(), DataChecksum.Type.CRC32C, BYTES_PER_CRC);
  }
}
