package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.MultipartUploader;
import org.apache.hadoop.fs.PartHandle;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UploadHandle;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests edge cases in which applications rely on HDFS behavior that no contract test covers.
final class HdfsCompatibilityIT {
  private final FileSystem files =
      FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI));

  HdfsCompatibilityIT() throws IOException {}

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  @Test
  void fileContextSupportsUmaskAndXattrs() throws IOException {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    FileContext context = FileContext.getFileContext(files.getUri(), configuration);
    context.setUMask(new FsPermission((short) 02));
    Path dir = new Path("/demo/of-context");
    context.mkdir(dir, FsPermission.getDirDefault(), /* createParent= */ false);
    Path file = new Path(dir, "f");
    context.create(file, EnumSet.of(CreateFlag.CREATE)).close();
    assertEquals(0775, files.getFileStatus(dir).getPermission().toShort());
    assertEquals(0664, files.getFileStatus(file).getPermission().toShort());
    context.setXAttr(file, "user.flag", null);
    assertArrayEquals(new byte[0], context.getXAttr(file, "user.flag"));
  }

  @Test
  void namespaceHintAppearsOnlyForMissingNamespace() throws IOException {
    files.createSymlink(new Path("/demo/nowhere"), new Path("/demo/dangling"), false);
    for (String path : List.of("/absent/a/b", "/demo/dangling/a")) {
      String message =
          assertThrows(IOException.class, () -> files.mkdirs(new Path(path))).toString();
      assertEquals(path.startsWith("/absent"), message.contains("namespace create"), message);
    }
  }

  @Test
  void fileContextSupportsMultipartUpload() throws Exception {
    FileContext context = FileContext.getFileContext(files.getUri(), files.getConf());
    Path file = files.makeQualified(new Path("/demo/in-parts/file"));
    files.mkdirs(file.getParent());
    byte[] content = {1, 2, 3};
    try (MultipartUploader uploader = context.createMultipartUploader(file.getParent()).build()) {
      UploadHandle upload = uploader.startUpload(file).get();
      PartHandle part =
          uploader.putPart(upload, 1, true, file, new ByteArrayInputStream(content), 3).get();
      uploader.complete(upload, file, Map.of(1, part)).get();
    }
    try (FSDataInputStream in = files.open(file)) {
      assertArrayEquals(content, in.readAllBytes());
    }
  }

  @Test
  void setReplicationRejectsUnsatisfiableRequests() throws IOException {
    Path file = new Path("/demo/copies/file");
    files.create(file).close();
    short replicas = files.getFileStatus(file).getReplication();
    assertTrue(files.setReplication(file, replicas));
    assertFalse(files.setReplication(file, (short) 10));
    assertFalse(files.setReplication(file.getParent(), replicas));
    assertFalse(files.setReplication(new Path("/demo/copies/none"), replicas));
  }

  @Test
  void removingDefaultEntryDoesNotCreateDefaultAcl() throws IOException {
    Path dir = new Path("/demo/without-defaults");
    files.mkdirs(dir);
    files.removeAclEntries(dir, AclEntry.parseAclSpec("default:user:bob", false));
    assertEquals(List.of(), files.getAclStatus(dir).getEntries());
  }

  @Test
  void renameIntoOwnParentOrNamespaceRootSucceeds() throws IOException {
    Path file = new Path("/demo/moving/moved-up");
    files.create(file).close();
    assertTrue(files.rename(file, file.getParent()));
    assertTrue(files.rename(file, new Path("/demo")));
    assertTrue(files.exists(new Path("/demo/moved-up")));
  }

  @Test
  void readsIntoLargeDirectBuffer() throws IOException {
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

  /// Otherwise a task whose directory was deleted by another job would succeed without output.
  @Test
  void writerSurvivesRenameButFailsAfterDelete() throws IOException {
    Path moved = new Path("/demo/moved/part");
    try (FSDataOutputStream out = files.create(new Path("/demo/attempt/part"))) {
      assertTrue(files.rename(new Path("/demo/attempt"), moved.getParent()));
      out.write(1);
    }
    FSDataOutputStream out = files.append(moved);
    out.write(2);
    assertTrue(files.delete(moved.getParent(), /* recursive= */ true));
    assertThrows(FileNotFoundException.class, out::close);
  }

  @Test
  void overwriteAppliesRequestedPermissions() throws IOException {
    Path file = new Path("/demo/secret");
    files.create(file).close();
    files.create(file, new FsPermission((short) 0600), true, 1, (short) 1, 1, null).close();
    assertEquals(0600, files.getFileStatus(file).getPermission().toShort());

    Path link = new Path("/demo/to-secret");
    files.createSymlink(file, link, /* createParent= */ false);
    files.setPermission(file, new FsPermission((short) 0644));
    files.create(link, new FsPermission((short) 0640), true, 1, (short) 1, 1, null).close();
    assertTrue(files.getFileLinkStatus(link).isSymlink());
    assertEquals(0640, files.getFileStatus(file).getPermission().toShort());
  }

  @Test
  void aclChangesDoNotImplicitlyWidenPermissions() throws IOException {
    Path dir = new Path("/demo/closing");
    files.mkdirs(dir);
    files.setAcl(
        dir, AclEntry.parseAclSpec("user::rwx,group::---,other::---,default:user:bob:rwx", true));
    assertTrue(
        files
            .getAclStatus(dir)
            .getEntries()
            .containsAll(AclEntry.parseAclSpec("default:group::---,default:other::---", true)));

    files.modifyAclEntries(dir, AclEntry.parseAclSpec("user:bob:rwx", true));
    files.setPermission(dir, new FsPermission((short) 0700));
    files.removeAclEntries(dir, AclEntry.parseAclSpec("user:alice", false));
    assertEquals(0700, files.getFileStatus(dir).getPermission().toShort() & 0777);
  }

  @Test
  void setPermissionPreservesDirectorySetgid() throws IOException {
    io.skerry.client.FileSystem library = ((SkerryFileSystem) files).cluster().files();
    Path dir = new Path("/demo/of-group");
    files.mkdirs(dir);
    library.setMode(dir.toString(), 02775);
    files.setPermission(dir, new FsPermission((short) 0770));
    assertEquals(02770, library.stat(dir.toString()).mode());
  }

  /// The file has more extents than fit in the open response.
  @Test
  void fileIsReadableDuringAppends() throws IOException {
    Path file = new Path("/demo/log");
    byte[] lines = new byte[1_030];
    new Random(2).nextBytes(lines);
    try (FSDataOutputStream out = files.create(file)) {
      for (byte line : lines) {
        out.write(line);
        out.hflush();
      }
      try (FSDataInputStream in = files.open(file)) {
        out.write(0);
        out.hflush();
        assertArrayEquals(lines, in.readNBytes(lines.length));
      }
    }
  }

  @Test
  void contextsOfOneUserShareAClient() throws IOException {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    SkerryFileSystem first = SharedFileSystems.of(files.getUri(), configuration);
    assertSame(first, SharedFileSystems.of(files.getUri(), new Configuration(configuration)));
    configuration.set("fs.skerry.root", "/demo");
    assertNotSame(first, SharedFileSystems.of(files.getUri(), configuration));
  }

  @Test
  void toleratesNullPermissionsAndFlushAfterClose() throws IOException {
    Path file = new Path("/demo/careless/file");
    files.mkdirs(file.getParent(), null);
    FSDataOutputStream out = files.create(file, null, true, 4096, (short) 1, 1 << 20, null);
    out.close();
    new BufferedOutputStream(out).close();
    assertEquals(0755, files.getFileStatus(file.getParent()).getPermission().toShort());
    assertEquals(0644, files.getFileStatus(file).getPermission().toShort());
  }

  @Test
  void interruptThrowsInterruptedIoException() {
    Thread.currentThread().interrupt();
    try {
      assertThrows(InterruptedIOException.class, () -> files.mkdirs(new Path("/demo/interrupted")));
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  @Test
  void interruptedCommitIsReportedAsSuchAfterTheFlagIsCleared() throws IOException {
    FSDataOutputStream out = files.create(new Path("/demo/interrupted-commit"));
    out.write(1);
    Thread.currentThread().interrupt();
    try {
      assertThrows(InterruptedIOException.class, out::hflush);
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertThrows(InterruptedIOException.class, out::close);
  }

  @Test
  @SuppressWarnings("deprecation") // Spark uses this API
  void vectoredReadsCountTowardCallingThread() throws Exception {
    Path file = new Path("/demo/counted-ranges");
    try (FSDataOutputStream out = files.create(file)) {
      out.write(new byte[1_000]);
    }
    var threadStatistics =
        FileSystem.getStatistics("skerry", files.getClass()).getThreadStatistics();
    long before = threadStatistics.getBytesRead();
    try (FSDataInputStream in = files.open(file)) {
      FileRange range = FileRange.createFileRange(100, 700);
      in.readVectored(List.of(range), ByteBuffer::allocate);
      range.getData().get();
    }
    assertEquals(before + 700, threadStatistics.getBytesRead());
  }
}
