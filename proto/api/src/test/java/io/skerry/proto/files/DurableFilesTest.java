package io.skerry.proto.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  private final Path dir;
  private final Path file;

  DurableFilesTest(@TempDir Path dir) {
    this.dir = dir;
    this.file = dir.resolve("file");
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> entries = Files.list(dir)) {
      return entries.sorted().toList();
    }
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static Path create(Path path, String mode) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(path, "old"), PosixFilePermissions.fromString(mode));
  }

  @Test
  void replacesContentWithoutChangingOpenFile() throws IOException {
    DurableFiles.replace(file, "first", FileProtection.READABLE);
    try (var reader = Files.newBufferedReader(file)) {
      DurableFiles.replace(file, "second", FileProtection.READABLE);
      assertEquals("second", Files.readString(file));
      DurableFiles.replaceWithoutSync(file, "third", FileProtection.READABLE);
      assertEquals("first", reader.readLine());
    }
    assertEquals("third", Files.readString(file));
    assertEquals(List.of(file), entries());
  }

  @Test
  void contentIsPrivateAndInvisibleUntilCommit() throws IOException {
    create(file, "rw-rw-r--");
    for (FileProtection protection :
        List.of(
            FileProtection.PRIVATE, FileProtection.PRIVATE_SAME_OWNER, FileProtection.UNCHANGED)) {
      try (FileReplacement next = FileReplacement.begin(file, protection)) {
        Path temporary = entries().get(0);
        assertTrue(DurableFiles.isTemporary(temporary));
        assertEquals("rw-------", mode(temporary));
        next.write(new byte[1]);
      }
      assertEquals("old", Files.readString(file));
      assertEquals(List.of(file), entries());
    }
  }

  @Test
  void keepsModeOnlyOnRequest() throws IOException {
    DurableFiles.replace(create(file, "rw-rw----"), "new", FileProtection.UNCHANGED);
    assertEquals("rw-rw----", mode(file));
    DurableFiles.replace(file, "new", FileProtection.PRIVATE_SAME_OWNER);
    assertEquals("rw-------", mode(file));
  }

  @Test
  void rootKeepsOwnerOnlyOnRequest() throws IOException {
    UserPrincipal self = Files.getOwner(create(file, "rw-------"));
    assumeTrue(self.getName().equals("root"), "changing an owner requires root");
    Files.setAttribute(file, "unix:uid", 4321);
    Files.setAttribute(file, "unix:gid", 4322);
    DurableFiles.replace(file, "new", FileProtection.UNCHANGED);
    assertEquals(4322, Files.getAttribute(file, "unix:gid"));
    DurableFiles.replace(file, "new", FileProtection.PRIVATE_SAME_OWNER);
    assertEquals(4321, Files.getAttribute(file, "unix:uid"));
    DurableFiles.replace(file, "new", FileProtection.PRIVATE);
    assertEquals(self, Files.getOwner(file));
  }

  @Test
  void replacesSymbolicLinkAndIgnoresItsTarget() throws IOException {
    Path victim = create(dir.resolve("victim"), "rw-rw-rw-");
    Files.createSymbolicLink(file, victim);
    DurableFiles.replace(file, "secret", FileProtection.UNCHANGED);
    assertEquals("old", Files.readString(victim));
    assertFalse(Files.isSymbolicLink(file));
    assertEquals("rw-------", mode(file));
  }

  @Test
  void linkSwappedInForTemporaryFileIsNotFollowed() throws IOException {
    create(file, "rw-rw-rw-");
    Path victim = create(dir.resolve("victim"), "rw-------");
    try (FileReplacement next = FileReplacement.begin(file, FileProtection.UNCHANGED)) {
      Path temporary = entries().get(0);
      Files.delete(temporary);
      Files.createSymbolicLink(temporary, victim);
      next.write(new byte[1]);
      assertThrows(IOException.class, next::commit);
    }
    assertEquals("old", Files.readString(victim));
    assertEquals("rw-------", mode(victim));
  }

  @Test
  void failureLeavesNoTemporaryFile() throws IOException {
    Files.createDirectory(file);
    assertThrows(
        IOException.class, () -> DurableFiles.replace(file, "new", FileProtection.PRIVATE));
    assertEquals(List.of(file), entries());
  }

  @Test
  void interruptStaysPending() throws IOException {
    Thread.currentThread().interrupt();
    try {
      DurableFiles.replace(file, "new", FileProtection.PRIVATE);
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertEquals("new", Files.readString(file));
    assertEquals(List.of(file), entries());
  }

  @Test
  void deletesOnlyTheTemporariesOfOneFile() throws IOException {
    try (var crashed = FileReplacement.begin(file, FileProtection.PRIVATE);
        var other = FileReplacement.begin(dir.resolve("file.other"), FileProtection.PRIVATE)) {
      DurableFiles.deleteTemporaries(file);
      other.commit();
      assertThrows(IOException.class, crashed::commit);
    }
    assertEquals(List.of(dir.resolve("file.other")), entries());
  }
}
