package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.ClusterStorageCapacityExceededException;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathHandle;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.Trash;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.tools.DistCp;
import org.apache.hadoop.tools.DistCpOptions;
import org.apache.hadoop.util.CrcComposer;
import org.apache.hadoop.util.DataChecksum;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests features that Hadoop's contract tests do not cover.
final class FeaturesIT {
  private static final Path DIR = new Path("/demo/features");

  private FileSystem files = open(TestCluster.configuration(TestCluster.CLUSTER_URI));

  private static FileSystem open(Configuration configuration) {
    try {
      return FileSystem.newInstance(configuration);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeEach
  void createDirectory() throws IOException {
    assertEquals("skerry", files.getUri().getScheme());
    files.delete(DIR, true);
    assertTrue(files.mkdirs(DIR));
  }

  @AfterEach
  void close() throws IOException {
    files.delete(DIR, true);
    files.close();
  }

  private Path write(String name, byte[] content) throws IOException {
    Path file = new Path(DIR, name);
    try (FSDataOutputStream out = files.create(file, true)) {
      out.write(content);
    }
    return file;
  }

  private byte[] read(Path file) throws IOException {
    try (FSDataInputStream in = files.open(file)) {
      return in.readAllBytes();
    }
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void readersSeeTheOldContentUntilAnOverwriteIsClosed() throws IOException {
    Path file = write("replaced", text("old"));
    try (FSDataOutputStream out = files.create(file, true)) {
      out.write(text("newer"));
      assertArrayEquals(text("old"), read(file));
    }
    assertArrayEquals(text("newer"), read(file));
  }

  @Test
  void copiesOfAPrivateEntryArePrivate() throws Exception {
    Path tree = write("tree/open", text("x")).getParent();
    files.setPermission(write("tree/secret", text("x")), new FsPermission((short) 0600));
    files.setPermission(
        write("tree/closed/file", text("x")).getParent(), new FsPermission((short) 0700));
    files.modifyAclEntries(
        write("tree/excluding", text("x")), AclEntry.parseAclSpec("user:bob:---", true));

    FileUtil.copy(files, tree, files, new Path(DIR, "util"), false, files.getConf());
    assertEquals(
        0, new FsShell(files.getConf()).run(new String[] {"-cp", tree.toString(), DIR + "/shell"}));

    Path distcp = new Path(DIR, "distcp");
    files.mkdirs(distcp);
    new DistCp(files.getConf(), new DistCpOptions.Builder(List.of(tree), distcp).build()).execute();
    assertEquals(
        0600, files.getFileStatus(new Path(distcp, "tree/secret")).getPermission().toShort());

    for (String copy : List.of("util", "shell")) {
      Map<String, Integer> modes = Map.of("open", 0644, "secret", 0600, "closed", 0700, "", 0755);
      for (Map.Entry<String, Integer> entry : modes.entrySet()) {
        Path path = new Path(DIR, copy + "/" + entry.getKey());
        assertEquals(
            entry.getValue(), files.getFileStatus(path).getPermission().toShort(), path::toString);
      }
      assertTrue(
          files
              .getAclStatus(new Path(DIR, copy + "/excluding"))
              .toString()
              .contains("user:bob:---"));
    }
  }

  @Test
  void aCopyOutOfAPrivateDirectoryOfAShareIsPrivate() throws Exception {
    Path secret = write("team/closed/file", text("x"));
    files.setPermission(secret.getParent(), new FsPermission((short) 0700));
    Configuration asAdmin = TestCluster.configuration(TestCluster.CLUSTER_URI);
    asAdmin.set("fs.skerry.identity", "admin");
    try (Skerry admin = Skerry.connect(new Settings(files.getUri(), asAdmin).clientConfig())) {
      admin.files().shares().add(DIR + "/team", "user:bob", NamespaceRole.READER, count -> {});
    }
    for (Map.Entry<String, Integer> copy :
        Map.of("team/out", 0600, "team/closed/in", 0644).entrySet()) {
      Path target = new Path(DIR, copy.getKey());
      FileUtil.copy(files, secret, files, target, false, files.getConf());
      assertEquals(copy.getValue(), files.getFileStatus(target).getPermission().toShort());
    }
  }

  @Test
  void blockLocationsIncludeHostsAndSites() throws IOException {
    byte[] content = new byte[200_000];
    new Random(7).nextBytes(content);
    Path file = write("placed", content);
    LocatedFileStatus status = files.listLocatedStatus(file).next();
    BlockLocation[] blocks = status.getBlockLocations();
    assertEquals(content.length, Arrays.stream(blocks).mapToLong(BlockLocation::getLength).sum());
    assertEquals(List.of("127.0.0.1", "127.0.0.1", "127.0.0.1"), List.of(blocks[0].getHosts()));
    assertEquals(3, List.of(blocks[0].getNames()).stream().distinct().count());
    assertTrue(blocks[0].getTopologyPaths()[0].startsWith("/a/127.0.0.1:"));
    assertEquals(3, status.getReplication());
    assertEquals(0, files.getFileBlockLocations(file, content.length, 1).length);
  }

  @Test
  void allReadPoliciesReturnSameData() throws Exception {
    byte[] content = new byte[3_000_000];
    new Random(8).nextBytes(content);
    Path file = write("policies", content);
    for (String policy : List.of("sequential", "random", "adaptive", "unheard-of, parquet")) {
      try (FSDataInputStream in =
          files.openFile(file).opt("fs.option.openfile.read.policy", policy).build().get()) {
        Random random = new Random(9);
        for (int i = 0; i < 60; i++) {
          int offset = random.nextInt(content.length - 100_000);
          byte[] piece = new byte[1 + random.nextInt(100_000)];
          in.seek(offset);
          in.readFully(piece);
          assertArrayEquals(
              Arrays.copyOfRange(content, offset, offset + piece.length), piece, policy);
          assertEquals(offset + piece.length, in.getPos());
        }
      }
    }
  }

  @Test
  void fileSystemAndStreamsFailAfterClose() throws IOException {
    Path file = write("closed", text("0123456789"));
    FileSystem other = open(TestCluster.configuration(TestCluster.CLUSTER_URI));
    FSDataInputStream in = other.open(file);
    other.close();
    assertThrows(IOException.class, () -> other.getFileStatus(file));
    assertThrows(IOException.class, in::read);
    List<FileRange> ranges = List.of(FileRange.createFileRange(0, 10));
    assertThrows(IOException.class, () -> in.readVectored(ranges, ByteBuffer::allocate));
  }

  @Test
  void truncateShrinksButCannotExtend() throws IOException {
    Path file = write("cut", text("0123456789"));
    assertTrue(files.truncate(file, 4));
    assertArrayEquals(text("0123"), read(file));
    assertThrows(PathIOException.class, () -> files.truncate(file, 5));
    assertThrows(FileNotFoundException.class, () -> files.truncate(new Path(DIR, "none"), 0));
  }

  @Test
  void permissionsOwnersAndTimesAreStored() throws IOException {
    Path file = write("attributes", text("x"));
    files.setPermission(file, new FsPermission((short) 0640));
    files.setTimes(file, 1_000_000_000_123L, -1);
    FileStatus status = files.getFileStatus(file);
    assertEquals(0640, status.getPermission().toShort());
    assertEquals(1_000_000_000_123L, status.getModificationTime());
    assertEquals("alice", status.getOwner());
    assertThrows(AccessControlException.class, () -> files.setOwner(file, "bob", null));

    try (FSDataOutputStream out = files.create(file, /* overwrite= */ true)) {
      out.write(1);
      files.setTimes(file, 5_000, -1);
    }
    assertEquals(5_000, files.getFileStatus(file).getModificationTime());
  }

  @Test
  void permissionsAreEnforced() throws IOException {
    Path file = write("secret", text("x"));
    files.setPermission(file, new FsPermission((short) 0600));
    Configuration bobConfig = TestCluster.configuration(TestCluster.CLUSTER_URI);
    bobConfig.set("fs.skerry.identity", "bob");
    try (FileSystem bob = FileSystem.newInstance(bobConfig)) {
      assertThrows(AccessControlException.class, () -> bob.open(file));
      assertThrows(AccessControlException.class, () -> bob.delete(file, false));
      assertThrows(AccessControlException.class, () -> bob.access(file, FsAction.READ));
      files.access(file, FsAction.READ_WRITE);
      assertEquals(1, bob.getFileStatus(file).getLen());
      assertEquals(0, bob.listLocatedStatus(file).next().getBlockLocations().length);
      assertEquals(new Path(files.getUri() + "/user/bob"), bob.getHomeDirectory());
    }
  }

  @Test
  void aclsMatchHdfs() throws IOException {
    Path file = write("listed", text("x"));
    files.setPermission(file, new FsPermission((short) 0640));
    files.modifyAclEntries(file, AclEntry.parseAclSpec("user:bob:rw-", true));
    AclStatus status = files.getAclStatus(file);
    assertEquals(AclEntry.parseAclSpec("user:bob:rw-,group::r--", true), status.getEntries());
    assertEquals(FsAction.READ_WRITE, status.getPermission().getGroupAction());
    assertTrue(files.getFileStatus(file).hasAcl());
    files.removeAclEntries(file, AclEntry.parseAclSpec("user:bob", false));
    assertFalse(files.getFileStatus(file).hasAcl());
    files.modifyAclEntries(file, AclEntry.parseAclSpec("user:bob:rw-", true));
    files.removeAcl(file);
    assertEquals(0640, files.getFileStatus(file).getPermission().toShort());

    files.modifyAclEntries(DIR, AclEntry.parseAclSpec("default:user:bob:r-x", true));
    assertTrue(files.getAclStatus(write("heir", text("x"))).toString().contains("user:bob:r-x"));
    files.modifyAclEntries(DIR, AclEntry.parseAclSpec("default:user:bob:rwx", true));
    FsPermission shared = files.getFileStatus(write("shared", text("x"))).getPermission();
    assertEquals(FsAction.READ_WRITE, shared.getGroupAction(), "the umask does not apply");
    files.removeDefaultAcl(DIR);
    assertEquals(List.of(), files.getAclStatus(DIR).getEntries());
  }

  @Test
  void extendedAttributesAreSetReadListedAndRemoved() throws IOException {
    Path file = write("attributed", text("x"));
    files.setXAttr(file, "user.a", text("1"), EnumSet.of(XAttrSetFlag.CREATE));
    assertThrows(
        IOException.class,
        () -> files.setXAttr(file, "user.a", text("2"), EnumSet.of(XAttrSetFlag.CREATE)));
    files.setXAttr(file, "user.a", text("2"));
    assertArrayEquals(text("2"), files.getXAttr(file, "user.a"));
    assertEquals(List.of("user.a"), files.listXAttrs(file));
    assertArrayEquals(text("2"), files.getXAttrs(file).get("user.a"));
    files.removeXAttr(file, "user.a");
    assertThrows(IOException.class, () -> files.getXAttr(file, "user.a"));
  }

  @Test
  void symbolicLinksAreFollowedAndShown() throws IOException {
    Path file = write("target", text("content"));
    Path link = new Path(DIR, "link");
    files.createSymlink(file, link, false);
    assertArrayEquals(text("content"), read(link));
    assertTrue(files.getFileStatus(link).isFile());
    assertTrue(files.getFileLinkStatus(link).isSymlink());
    assertEquals(files.makeQualified(file), files.getLinkTarget(link));
    files.createSymlink(new Path("target"), new Path(DIR, "relative"), false);
    assertArrayEquals(text("content"), read(new Path(DIR, "relative")));
    assertThrows(
        PathIOException.class,
        () -> files.createSymlink(new Path("hdfs://x/y"), new Path(DIR, "out"), false));
  }

  @Test
  void pathHandlesHonorTheirOptions() throws IOException {
    Path file = write("handled", text("one"));
    FileStatus status = files.getFileStatus(file);
    PathHandle exact = files.getPathHandle(status, Options.HandleOpt.exact());
    PathHandle byPath = files.getPathHandle(status, Options.HandleOpt.path());
    try (FSDataInputStream in = files.open(exact)) {
      assertArrayEquals(text("one"), in.readAllBytes());
    }
    write("handled", text("two"));
    assertThrows(InvalidPathHandleException.class, () -> files.open(exact));
    files.open(byPath).close();
    PathHandle byReference = files.getPathHandle(status, Options.HandleOpt.reference());
    assertTrue(files.rename(file, new Path(DIR, "moved")));
    write("handled", text("another file"));
    assertThrows(InvalidPathHandleException.class, () -> files.open(byPath));
    try (FSDataInputStream in = files.open(byReference)) {
      assertArrayEquals(text("two"), in.readAllBytes());
    }
    files.delete(new Path(DIR, "moved"), false);
    assertThrows(InvalidPathHandleException.class, () -> files.open(byReference));
  }

  @Test
  void distCpUpdatesAFileOfTheSameSizeAndAge() throws Exception {
    Path from = write("from/changed", text("new")).getParent();
    write("from/equal", text("same"));
    Path changed = write("to/changed", text("old"));
    long written = files.getFileStatus(write("to/equal", text("same"))).getModificationTime();

    var options = new DistCpOptions.Builder(List.of(from), changed.getParent());
    new DistCp(files.getConf(), options.withSyncFolder(true).build()).execute();

    assertArrayEquals(text("new"), read(changed));
    assertEquals(written, files.getFileStatus(new Path(DIR, "to/equal")).getModificationTime());
  }

  @Test
  void checksumsMatchHdfs() throws IOException {
    byte[] content = new byte[1_500_000];
    new Random(5).nextBytes(content);
    Path file = write("summed", content);
    FileChecksum small = files.getFileChecksum(write("small", text("bar\n")));
    assertEquals("MD5-of-0MD5-of-512CRC32C:27c076e4987344253650d3335a5d08ce", small.toString());

    CrcComposer hdfs = CrcComposer.newCrcComposer(DataChecksum.Type.CRC32C, 512);
    for (int offset = 0; offset < content.length; offset += 512) {
      int length = Math.min(512, content.length - offset);
      CRC32C crc = new CRC32C();
      crc.update(content, offset, length);
      hdfs.update((int) crc.getValue(), length);
    }
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    configuration.set("dfs.checksum.combine.mode", "COMPOSITE_CRC");
    try (FileSystem withChecksums = FileSystem.newInstance(configuration)) {
      FileChecksum checksum = withChecksums.getFileChecksum(file);
      assertEquals("COMPOSITE-CRC32C", checksum.getAlgorithmName());
      assertArrayEquals(hdfs.digest(), checksum.getBytes());
      assertEquals(checksum, withChecksums.getFileChecksum(file, content.length));
      assertNotEquals(checksum, withChecksums.getFileChecksum(file, 1_000));
    }
  }

  @Test
  void reportsNamespaceQuotas() throws IOException {
    Path scratch = new Path("/scratch");
    assertEquals(-1, files.getQuotaUsage(scratch).getQuota());
    try (FileSystem admin = asAdmin()) {
      admin.setQuota(scratch, 1_000_000, 3L << 40);
      QuotaUsage usage = files.getQuotaUsage(scratch);
      assertEquals(1_000_000, usage.getQuota());
      assertEquals(3L << 40, usage.getSpaceQuota(), "the space quota includes all replicas");
      assertTrue(usage.getFileAndDirectoryCount() > 0);
      assertEquals(1_000_000, files.getContentSummary(scratch).getQuota());
      admin.setQuota(scratch, -1, -1);
    }
    assertEquals(1, files.getQuotaUsage(DIR).getFileAndDirectoryCount());
  }

  @Test
  void administratorCanSetDirectoryQuota() throws IOException {
    Path project = new Path(DIR, "project");
    Path two = new Path(project, "two");
    files.mkdirs(new Path(project, "one"));
    assertThrows(AccessControlException.class, () -> files.setQuota(project, 2, -1));
    try (FileSystem admin = asAdmin()) {
      admin.setQuota(project, 2, -1);
      admin.setQuota(project, Long.MAX_VALUE, 3_000);
      assertEquals(2, files.getQuotaUsage(project).getQuota());
      assertEquals(3_000, files.getContentSummary(project).getSpaceQuota());
      assertEquals(-1, files.getQuotaUsage(new Path(project, "one")).getQuota());
      assertThrows(ClusterStorageCapacityExceededException.class, () -> files.mkdirs(two));
      assertThrows(IllegalArgumentException.class, () -> admin.setQuota(project, -1, 0));
      admin.setQuota(project, -1, -1);
      assertTrue(files.mkdirs(two));
    }
  }

  private static FileSystem asAdmin() throws IOException {
    Configuration adminConfig = TestCluster.configuration(TestCluster.CLUSTER_URI);
    adminConfig.set("fs.skerry.identity", "admin");
    return FileSystem.newInstance(URI.create(TestCluster.CLUSTER_URI), adminConfig);
  }

  @Test
  void trashRootIsPerNamespace() throws IOException {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    configuration.set("fs.trash.interval", "60");
    Path file = write("thrown-away", text("x"));
    assertTrue(Trash.moveToAppropriateTrash(files, file, configuration));
    assertFalse(files.exists(file));
    assertTrue(files.exists(new Path("/demo/.Trash/alice/Current/demo/features/thrown-away")));
    assertEquals(1, files.getTrashRoots(false).size());
    assertTrue(files.delete(new Path("/demo/.Trash"), true));
  }

  @Test
  void reportsCapacityAndFreeSpace() throws IOException {
    assertTrue(files.getStatus(DIR).getCapacity() > 0);
    assertTrue(files.getStatus().getRemaining() > 0);
  }

  @Test
  void rootListsNamespacesAndIsReadOnly() throws IOException {
    assertTrue(
        Arrays.stream(files.listStatus(new Path("/")))
            .anyMatch(status -> status.getPath().getName().equals("demo")));
    assertThrows(FileNotFoundException.class, () -> files.mkdirs(new Path("/nobodys/x")));
    assertThrows(IOException.class, () -> files.delete(new Path("/demo"), true));
    assertFalse(files.delete(new Path("/"), true));
  }

  @Test
  void supportsNamesWithUriSyntaxCharacters() throws IOException {
    Path odd = new Path("skerry", "test", DIR.toUri().getPath() + "/a:b [c] %41");
    files.create(odd).close();
    FileStatus listed = files.listStatus(DIR)[0];
    assertEquals(odd, listed.getPath());
    assertTrue(files.delete(listed.getPath(), false));
  }

  @Test
  void fileContextRenameCanOverwrite() throws IOException {
    FileContext context =
        FileContext.getFileContext(
            files.getUri(), TestCluster.configuration(TestCluster.CLUSTER_URI));
    Path file = new Path(DIR, "made");
    context.create(file, EnumSet.of(CreateFlag.CREATE), Options.CreateOpts.createParent()).close();
    Path target = write("taken", text("x"));
    assertThrows(FileAlreadyExistsException.class, () -> context.rename(file, target));
    context.rename(file, target, Options.Rename.OVERWRITE);
    assertEquals(0, context.getFileStatus(target).getLen());
    assertNotNull(context.getFsStatus(DIR));
  }

  @Test
  void unknownClusterAndIdentityAreReported() {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    IOException unknownCluster =
        assertThrows(
            IOException.class,
            () -> FileSystem.newInstance(new Path("skerry://nowhere/").toUri(), configuration));
    assertTrue(
        unknownCluster.toString().contains("unknown cluster \"nowhere\""),
        unknownCluster.toString());
    configuration.set("fs.skerry.identity", "eve");
    IOException unknownIdentity =
        assertThrows(IOException.class, () -> FileSystem.newInstance(configuration));
    assertTrue(
        unknownIdentity.toString().contains("no identity \"eve\""), unknownIdentity.toString());
  }

  @Test
  void createsReadsRenamesAndDeletesSnapshots() throws IOException {
    Path root = DIR.getParent();
    assertTrue(files.hasPathCapability(root, CommonPathCapabilities.FS_SNAPSHOTS));
    assertTrue(files.getFileStatus(root).isSnapshotEnabled());
    assertThrows(PathIOException.class, () -> files.createSnapshot(DIR, "below"));
    write("f", text("old"));
    Path snapshot = files.createSnapshot(root);
    write("f", text("newer"));

    Path old = files.listFiles(new Path(snapshot, DIR.getName()), true).next().getPath();
    assertArrayEquals(text("old"), read(old));
    files.access(old, FsAction.READ);
    assertThrows(AccessControlException.class, () -> files.access(old, FsAction.WRITE));
    assertThrows(AccessControlException.class, () -> files.create(old, true).close());
    assertThrows(AccessControlException.class, () -> files.delete(snapshot, true));

    FileContext.getFileContext(files.getConf()).renameSnapshot(root, snapshot.getName(), "kept");
    assertFalse(files.exists(old));
    assertEquals(
        3, files.getContentSummary(new Path(root, ".snapshots/kept/features")).getLength());
    files.deleteSnapshot(root, "kept");
    assertThrows(FileNotFoundException.class, () -> files.deleteSnapshot(root, "kept"));
  }
}
