package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataFormatCheckTest {
  @TempDir private Path data;

  /// The first four files have a pre-release format, and the last two a future one.
  @ParameterizedTest
  @CsvSource({
    "group-0/state/identity, 0a0263311807",
    "group-1/snapshot/snapshot_9/identity, 0a02633110011807",
    "group-1/log/segment-3.log, 534b4552525900010000000000000007",
    "group-0/state/identity, 000a0a0263311807",
    "group-0/state/identity, 007f0a0263311807",
    "group-1/log/segment-3.log, 534b4552525900030000000000000007"
  })
  void anotherFormatIsRefusedAndLeftUnchanged(String name, String hex) throws Exception {
    Path file = write(name, HexFormat.of().parseHex(hex));

    StartRefusedException refusal =
        assertThrows(StartRefusedException.class, () -> DataLock.acquire(data));

    assertEquals(FormatLevel.incompatibleData("data directory " + data), refusal.getMessage());
    assertEquals(RefusalCode.FORMAT_INCOMPATIBLE, refusal.code());
    assertEquals(Subject.localPath(data), refusal.subject());
    assertEquals(hex, HexFormat.of().formatHex(Files.readAllBytes(file)));
    try (Stream<Path> all = Files.walk(data)) {
      assertEquals(List.of(file), all.filter(Files::isRegularFile).toList());
    }
  }

  @Test
  void currentAndCorruptFilesAreNotMistakenForAnotherFormat() throws Exception {
    write("group-0/state/identity", new GroupIdentity("c1", 0, 7).encode());
    write("group-1/state/identity", new byte[16]);
    write("group-1/log/segment-0.log", new byte[16]);
    write("group-1/log/segment-1.log", new byte[0]);
    DataLock.acquire(data).close();
  }

  private Path write(String name, byte[] bytes) throws Exception {
    Path file = data.resolve(name);
    Files.createDirectories(file.resolve("..").normalize());
    return Files.write(file, bytes);
  }
}
