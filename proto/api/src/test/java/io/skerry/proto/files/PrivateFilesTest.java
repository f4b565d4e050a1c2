package io.skerry.proto.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
  private static final List<AclEntry> EVERYONE =
      List.of(
          AclEntry.newBuilder()
              .setType(AclEntryType.ALLOW)
              .setPrincipal(() -> "Everyone")
              .setPermissions(AclEntryPermission.READ_DATA)
              .build());

  private final FileSystem windows =
      Jimfs.newFileSystem(
          Configuration.windows().toBuilder()
              .setAttributeViews("basic", "owner", "dos", "acl")
              .setDefaultAttributeValue("acl:acl", EVERYONE)
              .build());

  @AfterEach
  void close() throws IOException {
    windows.close();
  }

  private static List<AclEntry> acl(Path path) throws IOException {
    return Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl();
  }

  private static void assertOnlyUser(Path path, AclEntryFlag... flags) throws IOException {
    assertEquals(1, acl(path).size());
    AclEntry entry = acl(path).get(0);
    assertEquals(System.getProperty("user.name"), entry.principal().getName());
    assertEquals(AclEntryType.ALLOW, entry.type());
    assertEquals(Set.of(AclEntryPermission.values()), entry.permissions());
    assertEquals(Set.of(flags), entry.flags());
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void createsPrivateModesAndLeavesExistingDirectoriesAlone(@TempDir Path dir) throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path link = Files.createSymbolicLink(dir.resolve("link"), dir);
    PrivateFiles.createDirectories(link);
    PrivateFiles.createDirectories(link.resolve("a/b"));
    PrivateFiles.create(dir.resolve("key")).close();
    assertEquals("rwxr-xr-x", mode(dir));
    assertEquals("rwx------", mode(dir.resolve("a")));
    assertEquals("rwx------", mode(dir.resolve("a/b")));
    assertEquals("rw-------", mode(dir.resolve("key")));
    assertThrows(
        FileAlreadyExistsException.class, () -> PrivateFiles.createDirectories(dir.resolve("key")));
    assertThrows(FileAlreadyExistsException.class, () -> PrivateFiles.create(link).close());
    PrivateFiles.restrict(dir);
    assertEquals("rwx------", mode(dir));
  }

  @Test
  void directoriesOnWindowsAdmitOnlyTheUserAndPassThatOn() throws IOException {
    Path existing = Files.createDirectory(windows.getPath("C:\\Users"));
    PrivateFiles.createDirectories(existing.resolve("a\\b"));
    assertEquals(EVERYONE, acl(existing));
    PrivateFiles.restrict(existing);
    for (Path path : List.of(existing, existing.resolve("a"), existing.resolve("a\\b"))) {
      assertOnlyUser(path, AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
  }

  @Test
  void secretOnWindowsIsPrivateBeforeItIsWritten() throws IOException {
    Path key = Files.createDirectory(windows.getPath("C:\\keys")).resolve("key.pem");
    try (FileReplacement next = FileReplacement.begin(key, FileProtection.PRIVATE);
        var entries = Files.list(key.getParent())) {
      assertOnlyUser(entries.findFirst().orElseThrow());
      next.commit();
    }
    assertOnlyUser(key);
  }

  @Test
  void replacementOnWindowsKeepsTheAclOnlyIfAskedTo() throws IOException {
    Path file = windows.getPath("C:\\certificate.pem");
    DurableFiles.replace(file, "1", FileProtection.UNCHANGED);
    assertOnlyUser(file);
    DurableFiles.replace(file, "2", FileProtection.READABLE);
    assertEquals(EVERYONE, acl(file));
    DurableFiles.replace(file, "3", FileProtection.UNCHANGED);
    assertEquals(EVERYONE, acl(file));
    DurableFiles.replaceWithoutSync(file, "4", FileProtection.PRIVATE);
    assertOnlyUser(file);
    DurableFiles.sync(file);
    assertEquals("4", Files.readString(file));
  }

  @Test
  void renameWaitsForFileInUseButNotForOtherFailures() throws IOException {
    Queue<IOException> failures = new ArrayDeque<>();
    DurableFiles.Step rename =
        () -> {
          if (!failures.isEmpty()) {
            throw failures.remove();
          }
        };
    failures.addAll(List.of(new AccessDeniedException("f"), new FileSystemException("f")));
    Thread.currentThread().interrupt();
    DurableFiles.retryWhileInUse(Duration.ofMinutes(1), rename);
    assertTrue(Thread.interrupted());
    assertTrue(failures.isEmpty());

    failures.add(new NoSuchFileException("f"));
    assertThrows(
        NoSuchFileException.class,
        () -> DurableFiles.retryWhileInUse(Duration.ofMinutes(1), rename));
    failures.add(new AccessDeniedException("f"));
    assertThrows(
        AccessDeniedException.class, () -> DurableFiles.retryWhileInUse(Duration.ZERO, rename));
  }
}
