package io.skerry.client.config;

import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The environment variables, working directory and home directory of a process. Immutable.
///
/// The user's directories follow the conventions of the operating system. The variables of the XDG
/// Base Directory Specification override them on every system, unless their paths are relative:
/// those would select files in the working directory.
///
/// @param environment on Windows, which ignores their case, the names are converted to upper case
/// @param home the account's home directory; an absolute `HOME` in `environment` replaces it
public record ProcessEnvironment(
    Map<String, String> environment, Path directory, Path home, OperatingSystem system) {
  public ProcessEnvironment {
    environment = Map.copyOf(system == OperatingSystem.WINDOWS ? upper(environment) : environment);
    home = absolute(home, environment.get("HOME")).orElse(home);
  }

  /// Describes a process on the current operating system.
  public ProcessEnvironment(Map<String, String> environment, Path directory, Path home) {
    this(environment, directory, home, OperatingSystem.current());
  }

  /// Returns the environment of the current process.
  public static ProcessEnvironment ofProcess() {
    Path directory = Path.of("").toAbsolutePath();
    // The JVM reports "?" for a user without an entry in the password database.
    Path account = absolute(directory, System.getProperty("user.home")).orElse(Path.of("/"));
    return new ProcessEnvironment(System.getenv(), directory, account);
  }

  private static Map<String, String> upper(Map<String, String> variables) {
    Map<String, String> result = new HashMap<>();
    variables.forEach((name, value) -> result.put(name.toUpperCase(Locale.ROOT), value));
    return result;
  }

  private static Optional<Path> absolute(Path sameFileSystem, @Nullable String path) {
    try {
      return Optional.ofNullable(path)
          .map(sameFileSystem.getFileSystem()::getPath)
          .filter(Path::isAbsolute);
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /// Returns the directory of the configuration and identities, by default `~/.config/skerry` on
  /// Linux.
  public Path configDirectory() {
    return userDirectory(
        "XDG_CONFIG_HOME", ".config", "Application Support/skerry/config", "config");
  }

  /// Returns the directory for persistent state, by default `~/.local/state/skerry` on Linux.
  public Path stateDirectory() {
    return userDirectory(
        "XDG_STATE_HOME", ".local/state", "Application Support/skerry/state", "state");
  }

  /// Returns the directory for cached data, by default `~/.cache/skerry` on Linux.
  public Path cacheDirectory() {
    return userDirectory("XDG_CACHE_HOME", ".cache", "Caches/skerry", "cache");
  }

  /// Nothing is in the roaming profile of Windows, because keys and state belong to one device.
  private Path userDirectory(String variable, String linux, String macos, String windows) {
    Optional<Path> base = absolute(home, environment.get(variable));
    if (base.isPresent()) {
      return base.get().resolve("skerry");
    }
    return switch (system) {
      case LINUX, OTHER -> home.resolve(linux).resolve("skerry");
      case MACOS -> home.resolve("Library").resolve(macos);
      case WINDOWS ->
          absolute(home, environment.get("LOCALAPPDATA"))
              .orElse(home.resolve("AppData/Local"))
              .resolve("skerry")
              .resolve(windows);
    };
  }

  /// Returns a copy with a variable set.
  public ProcessEnvironment with(String name, String value) {
    Map<String, String> updated = new HashMap<>(environment);
    updated.put(name, value);
    return new ProcessEnvironment(updated, directory, home, system);
  }

  /// Replaces a leading `~` of a path argument on Windows, whose shells leave that to the program.
  public String expandHome(String path) {
    return system == OperatingSystem.WINDOWS && path.matches("~([/\\\\].*)?")
        ? home + path.substring(1)
        : path;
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
