package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Builds the CLI's ahead-of-time (AOT) cache in the background once a cluster is available for the
/// training run.
public final class AotTrainingLauncher {
  private AotTrainingLauncher() {}

  /// Returns immediately. Has no effect if the cache is up to date.
  public static void start(CommandContext context, Path dir) throws IOException {
    Path launcher = context.distributionOrFail().resolve("bin").resolve("skerry");
    if (!Files.isExecutable(launcher)) {
      return;
    }
    File devNull = Path.of("/dev/null").toFile();
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "ls", "-l", "/")
            .directory(new File("/"))
            .redirectInput(ProcessBuilder.Redirect.from(devNull))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("SKERRY_TRAIN", "1");
    builder.environment().put("SKERRY_DIR", dir.toString());
    builder.environment().put("SKERRY_JAVA", System.getProperty("java.home"));
    builder.start();
  }
}
