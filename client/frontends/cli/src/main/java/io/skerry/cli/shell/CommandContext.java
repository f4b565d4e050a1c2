package io.skerry.cli.shell;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.launch.ServerJvm;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The execution environment of a command: global options, terminal, environment variables, and the
/// working, home and installation directories.
public record CommandContext(
    GlobalOptions globals,
    Terminal terminal,
    Map<String, String> environment,
    Path directory,
    Path home,
    Optional<Path> distribution) {

  /// Returns the context of the current process.
  public static CommandContext ofProcess() {
    ProcessEnvironment process = ProcessEnvironment.ofProcess();
    return new CommandContext(
        new GlobalOptions(),
        Terminal.ofProcess(),
        process.environment(),
        process.directory(),
        process.home(),
        Optional.ofNullable(System.getProperty("skerry.home")).map(Path::of));
  }

  /// Returns the parts of this context that the client library needs.
  public ProcessEnvironment processEnvironment() {
    return new ProcessEnvironment(environment, directory, home);
  }

  /// Returns a copy with an additional environment variable.
  public CommandContext withVariable(String name, String value) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.put(name, value);
    return new CommandContext(
        globals, terminal, Map.copyOf(variables), directory, home, distribution);
  }

  /// Returns a copy with the global options reset, for running another command line.
  public CommandContext withFreshOptions() {
    return new CommandContext(
        new GlobalOptions(), terminal, environment, directory, home, distribution);
  }

  /// Returns an environment variable, treating an empty value as unset.
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  /// Returns the directory for the user's persistent state, by default `~/.local/state/skerry`.
  public Path stateDirectory() {
    return processEnvironment().stateDirectory();
  }

  /// Returns the installation directory, which is required to start servers.
  public Path distributionOrFail() {
    return distribution.orElseThrow(() ->
        CommandException.of(
            "cannot locate the installation directory; run this command through bin/skerry"));
  }

  /// Returns the launcher of this installation's server programs.
  public ServerJvm serverJvm() {
    return new ServerJvm(distributionOrFail(), processEnvironment());
  }

  /// Returns the name by which the user invoked this program, such as `./skerry`.
  public String command() {
    return variable("SKERRY_COMMAND").orElse("skerry");
  }

  /// Resolves a local path against the working directory. The result is not normalized, because
  /// `..` after a symbolic link is the parent of the link's target. A trailing slash is dropped.
  ///
  /// @throws CommandException if the path is empty or not valid UTF-8
  public Path localPath(String path) {
    if (path.isEmpty()) {
      throw CommandException.of("'': No such file or directory");
    }
    RawArguments.requireUtf8(path);
    try {
      return directory.resolve(processEnvironment().expandHome(path));
    } catch (InvalidPathException e) {
      throw CommandException.of(path + ": invalid local path: " + e.getReason());
    }
  }

  /// Returns whether a local path ends with a slash, or on Windows a backslash.
  public boolean endsWithSeparator(String path) {
    return path.endsWith("/") || path.endsWith(directory.getFileSystem().getSeparator());
  }

  /// Like [#localPath], but without `.` and `..`, for a path that is stored or compared.
  public Path normalizedPath(String path) {
    return processEnvironment().resolve(localPath(path).toString());
  }

  /// Like [#localPath], for an operand that must not be a directory.
  ///
  /// @throws CommandException if the path is a directory or ends with a slash
  public Path localFile(String path) {
    Path file = localPath(path);
    if (Files.isDirectory(file)) {
      throw CommandException.of(path + ": is a directory; specify a file name");
    }
    if (endsWithSeparator(path)) {
      throw CommandException.of(path + ": Not a directory");
    }
    return file;
  }
}
