package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.apache.hadoop.fs.MD5MD5CRC32CastagnoliFileChecksum;
import org.apache.hadoop.io.DataOutputBuffer;
import org.apache.hadoop.io.MD5Hash;
import org.apache.hadoop.util.DataChecksum;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HdfsChecksumsTest {
  private static final int BLOCK = 600 * 512;

  /// Compares with the checksums that a DataNode stores, combined as the HDFS client does.
  @ParameterizedTest
  @ValueSource(ints = {1, 513, BLOCK, BLOCK + 1, 2 * BLOCK, 5 * BLOCK - 7})
  void defaultChecksumOfAPrefixIsThatOfHdfs(int length) throws IOException {
    byte[] content = new byte[5 * BLOCK];
    new Random(1).nextBytes(content);
    DataOutputBuffer blocks = new DataOutputBuffer();
    for (int at = 0; at < length; at += BLOCK) {
      byte[] block = Arrays.copyOfRange(content, at, Math.min(length, at + BLOCK));
      DataChecksum checksum = DataChecksum.newDataChecksum(DataChecksum.Type.CRC32C, 512);
      byte[] sums = new byte[checksum.getChecksumSize(block.length)];
      checksum.calculateChunkedSums(block, 0, block.length, sums, 0);
      MD5Hash.digest(sums).write(blocks);
    }

    assertEquals(
        new MD5MD5CRC32CastagnoliFileChecksum(
            512, length > BLOCK ? 600 : 0, MD5Hash.digest(blocks.getData())),
        HdfsChecksums.ofBlocks(new ByteArrayInputStream(content), length, BLOCK));
  }
}
