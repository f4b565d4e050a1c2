package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets the launcher make its start-up cache in the background, now that there is a cluster to
/// practise on.
public final class AotTrainingLauncher {
  private AotTrainingLauncher() {}

  /// Returns at once; does nothing if the cache is up to date.
  public static void start(CommandContext shell, Path dir) throws IOException {
    Path launcher = shell.distributionOrFail().resolve("bin").resolve("skerry");
    if (!Files.isExecutable(launcher)) {
      return;
    }
    File nowhere = Path.of("/dev/null").toFile();
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "ls", "-l", "/")
            .redirectInput(ProcessBuilder.Redirect.from(nowhere))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("SKERRY_TRAIN", "1");
    builder.environment().put("SKERRY_DIR", dir.toString());
    builder.start();
  }
}
