package io.skerry.testkit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.CliRun;
import java.io.BufferedWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the standard `Files` API on Skerry paths.
abstract class NioFeatures extends NioChannels {
  abstract Path otherNamespace();

  abstract Path asBob(Path path);

  @Test
  void pathRoundTripsThroughUri() throws Exception {
    Path file = root().resolve("a b%ä?#.txt");
    Files.writeString(file, "text");
    Path parsed = Path.of(URI.create(file.toUri().toString()));
    assertEquals(file, parsed);
    assertEquals("text", Files.readString(parsed));
    assertEquals(file, FileSystems.getFileSystem(file.toUri()).getPath(file.toString()));
  }

  @Test
  void uriOfExistingDirectoryEndsWithSlash() throws Exception {
    Path directory = Files.createDirectory(root().resolve("uri %ä?#"));
    Path link = Files.createSymbolicLink(root().resolve("uri-link"), directory.getFileName());
    for (Path path : List.of(directory, link, root().getRoot(), root().getRoot().resolve("demo"))) {
      assertEquals(path.resolve("f"), Path.of(path.toUri().resolve("f")));
      assertEquals(path, Path.of(path.toUri()));
    }
    assertEquals("/", root().getRoot().toUri().getPath());
    Path dangling = Files.createSymbolicLink(directory.resolve("dangling"), root().resolve("none"));
    for (Path path :
        List.of(Files.createFile(directory.resolve("f")), dangling, link.resolve("x"))) {
      assertEquals(path.toString(), path.toUri().getPath());
    }
  }

  @Test
  void attributesSetAfterTheLastWriteSurviveClose() throws Exception {
    FileTime time = FileTime.fromMillis(1_000_000_000_000L);
    Path file = root().resolve("dated");
    Path link = Files.createSymbolicLink(root().resolve("dated-link"), file);
    for (var option :
        List.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.APPEND)) {
      try (OutputStream out = Files.newOutputStream(file, option)) {
        out.write(bytes(100_000));
        Files.setLastModifiedTime(link, time);
      }
      assertEquals(time, Files.getLastModifiedTime(file), option.name());
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(1));
      Files.setLastModifiedTime(file, time);
      Files.setAttribute(file, "unix:mode", 04555);
    }
    assertEquals(time, Files.getLastModifiedTime(file));
    assertEquals(04555, (int) Files.getAttribute(file, "unix:mode") & 07777);
  }

  @Test
  void settingATimeCommitsNothingAndALaterWriteReplacesIt() throws Exception {
    FileTime time = FileTime.fromMillis(1_000_000_000_000L);
    Path file = file("redated", 10);
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(1);
      Files.setLastModifiedTime(file, time);
      assertArrayEquals(bytes(10), Files.readAllBytes(file));
      out.write(2);
    }
    assertTrue(Files.getLastModifiedTime(file).compareTo(time) > 0);

    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
      out.write(3);
      Files.setLastModifiedTime(file, time);
      Files.write(file, bytes(1), StandardOpenOption.APPEND);
    }
    assertTrue(Files.getLastModifiedTime(file).compareTo(time) > 0, "another stream wrote later");
  }

  @Test
  void closingFileSystemClosesChannelsAndUnregistersIt() throws Exception {
    URI uri = URI.create("skerry://second-instance/");
    Map<String, Object> environment = Map.of("client", cluster().config("alice", "a"));
    Path file = file("open-and-closed", 100);
    FileChannel channel;
    try (FileSystem second = FileSystems.newFileSystem(uri, environment)) {
      assertThrows(
          FileSystemAlreadyExistsException.class,
          () -> FileSystems.newFileSystem(uri, environment));
      channel = FileChannel.open(second.getPath(file.toString()));
      assertEquals(100, channel.size());
    }
    assertThrows(ClosedChannelException.class, channel::size);
    assertThrows(FileSystemNotFoundException.class, () -> FileSystems.getFileSystem(uri));
    FileSystem third = FileSystems.newFileSystem(uri, environment);
    Path path = third.getPath(file.toString());
    third.close();
    assertThrows(ClosedFileSystemException.class, () -> Files.size(path));
  }

  @Test
  void uriHostSelectsProfile() throws Exception {
    Path identity = cluster().identity("bob");
    Path config = Files.createTempFile("skerry-client", ".yaml");
    try {
      Files.writeString(
          config,
          "clusters:\n  here: {servers: [\"%s\"], identity: bob}\nidentities:\n  bob: {%s}\n"
              .formatted(
                  String.join("\", \"", cluster().metadataServers()),
                  ("certificate: %1$s/certificate.pem, key: %1$s/key.pem,"
                          + " ca: %1$s/authority.pem")
                      .formatted(identity)));
      Map<String, Object> environment = Map.of("config", config, "site", "a");
      try (FileSystem here = FileSystems.newFileSystem(URI.create("skerry://here"), environment)) {
        assertTrue(Files.isDirectory(here.getPath("/demo")));
        Path inAlices = here.getPath(root().resolve("of-bob").toString());
        assertThrows(AccessDeniedException.class, () -> Files.createFile(inAlices));
      }
      IOException unknown =
          assertThrows(
              IOException.class,
              () -> FileSystems.newFileSystem(URI.create("skerry://there"), environment));
      assertTrue(String.valueOf(unknown.getMessage()).contains("there"), unknown::toString);
    } finally {
      Files.delete(config);
    }
  }

  @Test
  void textIsWrittenAndRead() throws Exception {
    Path file = root().resolve("text");
    try (BufferedWriter writer = Files.newBufferedWriter(file)) {
      writer.write("one\ntwo\n");
    }
    Files.writeString(file, "three\n", StandardOpenOption.APPEND);
    assertEquals(List.of("one", "two", "three"), Files.readAllLines(file));
    try (Stream<String> lines = Files.lines(file)) {
      assertEquals(3, lines.count());
    }
    Path copy = root().resolve("text-copy");
    assertEquals(5, Files.copy(new ByteArrayInputStream(new byte[5]), copy));
    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    assertEquals(-1, Files.mismatch(file, copy));
    try (InputStream in = Files.newInputStream(file)) {
      assertEquals("one\ntwo\nthree\n", new String(in.readAllBytes(), UTF_8));
    }
    Path onDisk = Files.createTempFile("skerry", ".txt");
    Files.copy(file, onDisk, StandardCopyOption.REPLACE_EXISTING);
    Files.move(onDisk, copy, StandardCopyOption.REPLACE_EXISTING);
    assertEquals(-1, Files.mismatch(file, copy));
    Path temporary = Files.createTempFile(root(), "temporary", ".tmp");
    assertEquals(0, Files.size(temporary));
    assertTrue(Files.deleteIfExists(temporary));
    assertFalse(Files.deleteIfExists(temporary));
  }

  @Test
  void treesAreWalkedAndRemoved() throws Exception {
    Path tree = root().resolve("tree");
    Files.createDirectories(tree.resolve("a/b/c"));
    Files.createDirectories(root());
    Files.writeString(tree.resolve("a/b/file.txt"), "x");
    Files.writeString(tree.resolve("a/other.bin"), "x");
    Files.createSymbolicLink(tree.resolve("a/b/c/up"), Path.of(tree.toUri()));
    try (Stream<Path> all = Files.walk(tree)) {
      assertEquals(7, all.count());
    }
    try (Stream<Path> found = Files.find(tree, 9, (path, status) -> status.isRegularFile())) {
      assertEquals(2, found.count());
    }
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(tree.resolve("a"), "*.{bin,x}")) {
      entries.forEach(entry -> names.add(entry.toString()));
    }
    assertEquals(List.of(tree + "/a/other.bin"), names);
    Files.walkFileTree(tree, new Remover());
    assertFalse(Files.exists(tree));
  }

  private static final class Remover extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes status) throws IOException {
      Files.delete(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, IOException failure)
        throws IOException {
      Files.delete(directory);
      return FileVisitResult.CONTINUE;
    }
  }

  @Test
  void supportsAttributeViews() throws Exception {
    Path file = file("views", 12);
    PosixFileAttributes posix = Files.readAttributes(file, PosixFileAttributes.class);
    assertEquals("alice", posix.owner().getName());
    assertEquals(12, posix.size());
    FileTime time = FileTime.from(Instant.parse("2001-02-03T04:05:06.123456789Z"));
    Files.setLastModifiedTime(file, time);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    Map<String, Object> all = Files.readAttributes(file, "unix:*");
    assertEquals(time, all.get("lastModifiedTime"));
    assertEquals(0100640, all.get("mode"));
    assertEquals(1, all.get("nlink"));
    assertEquals(PosixFilePermissions.fromString("rw-r-----"), all.get("permissions"));
    Files.setAttribute(file, "user:colour", "red".getBytes(UTF_8));
    assertArrayEquals("red".getBytes(UTF_8), (byte[]) Files.getAttribute(file, "user:colour"));
    assertThrows(IllegalArgumentException.class, () -> Files.getAttribute(file, "basic:none"));
    assertThrows(UnsupportedOperationException.class, () -> Files.getAttribute(file, "dos:hidden"));
    assertNotEquals(posix.fileKey(), Files.readAttributes(root(), "fileKey").get("fileKey"));
    UserPrincipal bob =
        root().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("bob");
    assertEquals(Files.getOwner(asBob(file)), posix.owner());
    FileSystemException failure =
        assertThrows(FileSystemException.class, () -> Files.setOwner(file, bob));
    assertTrue(failure.toString().contains("Operation not permitted"), failure::toString);
    assertThrows(
        UserPrincipalNotFoundException.class,
        () ->
            root().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
  }

  @Test
  void accessChecksReflectPermissions() throws Exception {
    Path file = file("access", 1);
    assertTrue(Files.isReadable(file) && Files.isWritable(file) && !Files.isExecutable(file));
    assertTrue(Files.isReadable(asBob(file)));
    assertFalse(Files.isWritable(asBob(file)));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    assertTrue(Files.isExecutable(file));
    assertFalse(Files.isReadable(asBob(file)));
    assertThrows(AccessDeniedException.class, () -> Files.readAllBytes(asBob(file)));
    assertFalse(Files.isReadable(root().resolve("none")));
  }

  @Test
  void filesMoveBetweenNamespacesByCopying() throws Exception {
    Path file = file("far", 100_000);
    Files.setAttribute(file, "user:tag", new byte[] {1});
    FileTime time = FileTime.from(Instant.parse("2001-02-03T04:05:06Z"));
    Files.setLastModifiedTime(file, time);
    Path target = otherNamespace().resolve("far");
    Files.move(file, target);
    assertFalse(Files.exists(file));
    assertArrayEquals(bytes(100_000), Files.readAllBytes(target));
    assertEquals(time, Files.getLastModifiedTime(target));
    assertArrayEquals(new byte[] {1}, (byte[]) Files.getAttribute(target, "user:tag"));
    Files.copy(target, file, StandardCopyOption.COPY_ATTRIBUTES);
    assertEquals(time, Files.getLastModifiedTime(file));
  }

  @Test
  void pathResolutionFollowsPosix() throws Exception {
    Files.createDirectories(root().resolve("real/inner"));
    Files.writeString(root().resolve("real/file"), "inside");
    Files.writeString(root().resolve("file"), "outside");
    Files.createSymbolicLink(
        root().resolve("shortcut"), root().getFileSystem().getPath("real/inner"));
    assertEquals("inside", Files.readString(root().resolve("shortcut/../file")));
    assertEquals(root().resolve("real/inner"), root().resolve("shortcut").toRealPath());
    assertTrue(Files.isSameFile(root().resolve("shortcut/../file"), root().resolve("real/file")));
    assertFalse(Files.isSameFile(root().resolve("file"), root().resolve("real/file")));
    assertTrue(Files.isHidden(root().resolve(".hidden")));
  }

  @Test
  void namespacesAreFileStores() throws Exception {
    FileStore store = Files.getFileStore(root());
    assertEquals("demo", store.name());
    assertTrue(store.getTotalSpace() > 0 && store.getUsableSpace() > 0);
    List<String> names = new ArrayList<>();
    root().getFileSystem().getFileStores().forEach(one -> names.add(one.name()));
    assertTrue(names.containsAll(List.of("demo", "contract")), names::toString);
    FileSystemException failure =
        assertThrows(
            FileSystemException.class,
            () -> Files.createDirectory(root().getFileSystem().getPath("/new")));
    assertTrue(failure.toString().contains("skerry namespace create"), failure::toString);
  }

  private static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:mode") & 0777;
  }

  private static void chmod(Path path, String permissions) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  @Test
  void newEntriesHaveTheModesThatTheDefaultProviderGives(@TempDir Path local) throws Exception {
    var all = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwxrwx"));
    List<List<Integer>> modes = new ArrayList<>();
    for (Path directory : List.of(local, Files.createDirectory(root().resolve("umask")))) {
      Path open = Files.createFile(directory.resolve("open"));
      chmod(open, "rw-rw-rw-");
      Path secret = Files.createTempFile(local, "key", "");
      modes.add(
          List.of(
              mode(Files.createFile(directory.resolve("file"))),
              mode(Files.createFile(directory.resolve("explicit"), all)),
              mode(Files.createDirectory(directory.resolve("directory"), all)),
              mode(Files.createTempFile(directory, "token", "")),
              mode(Files.createTempDirectory(directory, "work")),
              mode(Files.copy(open, directory.resolve("copy"))),
              mode(Files.move(secret, directory.resolve("moved")))));
    }
    assertEquals(modes.get(0), modes.get(1));
  }

  @Test
  void defaultAclDecidesUnlessTheSourceIsRestricted(@TempDir Path local) throws Exception {
    Path shared = Files.createDirectory(root().resolve("team"));
    CliRun cli = CliRun.of(cluster(), local, List.of("alice"));
    cli.succeed("setfacl", "-m", "u:bob:rwx,d:u:bob:rwx,d:g::-,d:o::-", shared.toString());
    Path plain = Files.writeString(root().resolve("for-the-team"), "plain");
    for (Path file :
        List.of(
            Files.writeString(Files.createDirectory(shared.resolve("d")).resolve("f"), "new"),
            Files.copy(plain, shared.resolve("copy")),
            Files.copy(plain, shared.resolve("exact"), StandardCopyOption.COPY_ATTRIBUTES),
            Files.move(Files.writeString(local.resolve("f"), "local"), shared.resolve("moved")))) {
      Files.writeString(asBob(file), "edited");
      Files.copy(asBob(shared.resolve("d/f")), asBob(file), StandardCopyOption.REPLACE_EXISTING);
      assertEquals(0660, mode(file), file::toString);
      assertEquals("alice", Files.getOwner(file).getName());
    }
    assertEquals(
        0600, mode(Files.move(shared.resolve("moved"), local.resolve("back"))), "the mask");

    cli.succeed("setfacl", "-m", "u:bob:-", shared + "/copy");
    chmod(shared.resolve("exact"), "rw-------");
    for (String name : List.of("copy", "exact")) {
      Path copy = Files.copy(shared.resolve(name), shared.resolve(name + "2"));
      assertThrows(AccessDeniedException.class, () -> Files.readString(asBob(copy)));
    }
  }

  @Test
  void refusedTypeChangeKeepsBothEntries() throws Exception {
    Path locked = Files.createDirectory(root().resolve("locked-source"));
    Path directory = Files.createDirectory(locked.resolve("d"));
    Path file = Files.writeString(root().resolve("type-target"), "kept");
    assertThrows(
        DirectoryNotEmptyException.class,
        () -> Files.move(file, locked, StandardCopyOption.REPLACE_EXISTING));
    chmod(locked, "r-x------");
    assertThrows(
        AccessDeniedException.class,
        () -> Files.move(directory, file, StandardCopyOption.REPLACE_EXISTING));
    chmod(locked, "rwx------");
    assertEquals("kept", Files.readString(file));

    chmod(file, "---------");
    assertThrows(
        AccessDeniedException.class,
        () -> Files.copy(file, directory, StandardCopyOption.REPLACE_EXISTING));
    assertTrue(Files.isDirectory(directory));
    assertTrue(Files.isDirectory(Files.move(directory, file, StandardCopyOption.REPLACE_EXISTING)));
  }
}
