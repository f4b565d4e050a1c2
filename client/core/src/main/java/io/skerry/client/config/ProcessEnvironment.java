package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The environment variables, working directory and home directory of a process. Immutable.
public record ProcessEnvironment(Map<String, String> environment, Path directory, Path home) {
  public ProcessEnvironment {
    environment = Map.copyOf(environment);
  }

  /// Returns the environment of the current process.
  public static ProcessEnvironment ofProcess() {
    return new ProcessEnvironment(
        System.getenv(),
        Path.of("").toAbsolutePath(),
        Path.of(System.getProperty("user.home", "/")));
  }

  /// Returns a copy with a variable set.
  public ProcessEnvironment with(String name, String value) {
    Map<String, String> updated = new HashMap<>(environment);
    updated.put(name, value);
    return new ProcessEnvironment(updated, directory, home);
  }

  /// Returns a variable's value, unless it is unset or empty.
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  /// Resolves a local path against the working directory.
  public Path resolve(String path) {
    Path absolute = directory.resolve(path);
    Path result = absolute.isAbsolute() ? absolute.getRoot() : Path.of("");
    for (Path name : absolute) {
      // After a symbolic link, ".." is the parent of the link's target.
      if (name.toString().equals("..") && Files.isSymbolicLink(result)) {
        try {
          result = result.toRealPath();
        } catch (IOException e) {
          return absolute; // using the path reports the error
        }
      }
      result = result.resolve(name).normalize();
    }
    return result;
  }
}
