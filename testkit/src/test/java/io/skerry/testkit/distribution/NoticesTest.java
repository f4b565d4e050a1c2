package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `deploy/THIRD-PARTY.txt` with the assembled distribution, as the release build does.
@Tag("e2e")
class NoticesTest {
  private static final Path DEPLOY = Transcript.REPOSITORY.resolve("deploy");

  @Test
  void everyShippedJarHasANotice() {
    verify(DEPLOY.resolve("target/skerry"));
  }

  @Test
  void reportsNewJarsRemovedJarsAndEmbeddedCode(@TempDir Path tree) throws IOException {
    Path lib = Files.createDirectories(tree.resolve("lib/cli"));
    Files.createFile(lib.resolve("new-1.0.jar"));
    try (var jar = new ZipOutputStream(Files.newOutputStream(lib.resolve("picocli-9.jar")))) {
      jar.putNextEntry(new ZipEntry("libnew.so"));
    }
    String output = assertThrows(IllegalStateException.class, () -> verify(tree)).toString();
    for (String problem :
        List.of("new-1.0.jar has no entry", "guava has an entry, but", "embeds libnew.so")) {
      assertTrue(output.contains(problem), output);
    }
  }

  private static void verify(Path tree) {
    Commands.run("python3", DEPLOY.resolve("src/release/notices.py").toString(), tree.toString());
  }
}
