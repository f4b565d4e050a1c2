package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.security.SecretFiles;
import io.skerry.metadata.store.Directories;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the files of scheduled backups.
class BackupDirectoryTest {
  private static final byte[] KEY = new byte[32];
  @TempDir Path path;
  private KeyStore keys;

  @BeforeEach
  void createMasterKey(@TempDir Path keyDirectory) throws IOException {
    Path file = keyDirectory.resolve("master.key");
    SecretFiles.create(file, new KeyStoreText.Local(KEY).line().getBytes(StandardCharsets.UTF_8));
    keys = KeyStore.open(file);
  }

  @Test
  void prunesOnlyItsOwnObsoleteFiles() throws IOException {
    BackupDirectory own = directory("c", 1);
    Path superseded = write(own, 1, KEY);
    partial(write(own, 5, KEY));
    Set<Path> kept =
        Set.of(
            write(own, 2, KEY),
            write(own, 3, KEY),
            write(own, 4, KEY), // released, but not superseded
            partial(write(own, 6, KEY)), // unknown to a lagging server
            write(directory("c", 2), 1, KEY),
            write(directory("c-1", 1), 1, KEY),
            Files.copy(superseded, path.resolve("saved-" + superseded.getFileName())));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(superseded));

    own.prune(List.of(backup(2), backup(3)), 5);

    assertEquals(kept, Set.copyOf(Directories.list(path)));
  }

  @Test
  void stopsAtTheReserveAndLeavesNoFile() throws IOException {
    var full = new BackupDirectory(path, "c", 1, keys, total -> total);

    assertTrue(
        assertThrows(IOException.class, () -> write(full, 1, KEY)).toString().contains("too full"));
    assertEquals(List.of(), Directories.list(path));
  }

  @Test
  void discardsAFileThatCannotBeReadBack() throws IOException {
    byte[] wrong = KeyWrap.newKey(new SecureRandom());

    assertTrue(
        assertThrows(IOException.class, () -> write(directory("c", 1), 1, wrong))
            .toString()
            .contains("verification"));
    assertEquals(List.of(), Directories.list(path));
  }

  private BackupDirectory directory(String cluster, long incarnation) {
    return new BackupDirectory(path, cluster, incarnation, keys, _ -> 0);
  }

  private Path write(BackupDirectory directory, long id, byte[] key) throws IOException {
    var header = new BackupHeader(id, "c", 1, 0, 0, keys.newest().wrap(KEY));
    return directory.write(backup(id), new BackupScan(header, key, List.of()));
  }

  private static Path partial(Path file) throws IOException {
    return Files.move(file, Path.of(file + ".part"));
  }

  private static Backup backup(long id) {
    return new Backup(id, 0, 0, "", true).withLocation("m1:/file");
  }
}
