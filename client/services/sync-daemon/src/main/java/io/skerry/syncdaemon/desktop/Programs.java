package io.skerry.syncdaemon.desktop;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.files.Subprocess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Runs the programs on a user's `PATH`, in that user's environment. Thread-safe.
public record Programs(ProcessEnvironment user) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// Returns the file of a program. Unlike Windows, never looks in the working directory.
  public Optional<Path> find(String name) {
    String path = user.variable("PATH").orElse("/usr/bin:/bin");
    for (String directory : path.split(File.pathSeparator, -1)) {
      try {
        Path file = Path.of(directory, name);
        if (file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file)) {
          return Optional.of(file);
        }
      } catch (InvalidPathException e) {
        // Other programs skip such an entry too.
      }
    }
    return Optional.empty();
  }

  /// Returns the output, or empty if the program fails, is not installed or takes over a minute.
  Optional<String> run(String name, String... arguments) {
    return find(name).flatMap(file -> Subprocess.output(process(file, arguments), TIMEOUT));
  }

  /// Prepares a process. It runs in the root directory, so that it keeps no file system busy.
  public ProcessBuilder process(Path program, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(program.toString()).directory(new File("/"));
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(user.environment());
    return builder;
  }
}
