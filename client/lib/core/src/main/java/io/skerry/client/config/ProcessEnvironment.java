package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The environment variables, working directory and home directory of a process. Immutable.
///
/// The user's directories follow the XDG Base Directory Specification, which ignores relative
/// paths: they would select files in the working directory.
///
/// @param home the account's home directory; an absolute `HOME` in `environment` replaces it
public record ProcessEnvironment(Map<String, String> environment, Path directory, Path home) {
  public ProcessEnvironment {
    environment = Map.copyOf(environment);
    home = absolute(environment.get("HOME")).orElse(home);
  }

  /// Returns the environment of the current process.
  public static ProcessEnvironment ofProcess() {
    // The JVM reports "?" for a user without an entry in the password database.
    Path account = absolute(System.getProperty("user.home")).orElse(Path.of("/"));
    return new ProcessEnvironment(System.getenv(), Path.of("").toAbsolutePath(), account);
  }

  private static Optional<Path> absolute(@Nullable String path) {
    return Optional.ofNullable(path).map(Path::of).filter(Path::isAbsolute);
  }

  /// Returns the directory of the configuration and identities, by default `~/.config/skerry`.
  public Path configDirectory() {
    return userDirectory("XDG_CONFIG_HOME", ".config");
  }

  /// Returns the directory for persistent state, by default `~/.local/state/skerry`.
  public Path stateDirectory() {
    return userDirectory("XDG_STATE_HOME", ".local/state");
  }

  /// Returns the directory for cached data, by default `~/.cache/skerry`.
  public Path cacheDirectory() {
    return userDirectory("XDG_CACHE_HOME", ".cache");
  }

  private Path userDirectory(String variable, String inHome) {
    return absolute(environment.get(variable)).orElse(home.resolve(inHome)).resolve("skerry");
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
