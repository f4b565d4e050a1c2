package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Corners in which programs rely on what HDFS does, and no contract test looks.
final class LikeHdfsIT {
  private final FileSystem files =
      FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE));

  LikeHdfsIT() throws IOException {}

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  @Test
  void aFileContextHasItsOwnUmaskAndAttributes() throws IOException {
    Configuration configuration = TestCluster.configuration(TestCluster.WHOLE);
    FileContext context = FileContext.getFileContext(files.getUri(), configuration);
    context.setUMask(new FsPermission((short) 02));
    Path folder = new Path("/demo/of-context");
    context.mkdir(folder, FsPermission.getDirDefault(), /* createParent= */ false);
    Path file = new Path(folder, "f");
    context.create(file, EnumSet.of(CreateFlag.CREATE)).close();
    assertEquals(0775, files.getFileStatus(folder).getPermission().toShort());
    assertEquals(0664, files.getFileStatus(file).getPermission().toShort());
    context.setXAttr(file, "user.flag", null);
    assertArrayEquals(new byte[0], context.getXAttr(file, "user.flag"));
  }

  @Test
  void removingADefaultEntryMakesNoDefaultList() throws IOException {
    Path folder = new Path("/demo/without-defaults");
    files.mkdirs(folder);
    files.removeAclEntries(folder, AclEntry.parseAclSpec("default:user:bob", false));
    assertEquals(List.of(), files.getAclStatus(folder).getEntries());
  }

  @Test
  void aNamespaceAndTheOwnDirectoryTakeAFileIn() throws IOException {
    Path file = new Path("/demo/moving/moved-up");
    files.create(file).close();
    assertTrue(files.rename(file, file.getParent()));
    assertTrue(files.rename(file, new Path("/demo")));
    assertTrue(files.exists(new Path("/demo/moved-up")));
  }

  @Test
  void aLargeBufferOutsideTheHeapIsFilled() throws IOException {
    byte[] content = new byte[2_500_000];
    new Random(1).nextBytes(content);
    Path file = new Path("/demo/off-heap");
    try (FSDataOutputStream out = files.create(file)) {
      out.write(content);
    }
    ByteBuffer buffer = ByteBuffer.allocateDirect(3_000_000);
    try (FSDataInputStream in = files.open(file)) {
      assertEquals(content.length - 1, in.read(1, buffer));
    }
    assertEquals(ByteBuffer.wrap(content, 1, content.length - 1), buffer.flip());
  }
}
