package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The local paths from which Skerry reads a user's configuration, keys, state and cached code, and
/// to which it therefore never downloads. They need not exist. Immutable.
public final class ProtectedPaths {
  private static final Path FOLDER_ID = Path.of(TrustStore.FOLDER_ID);

  /// Each path in all forms that resolving its symbolic links passes through, since replacing one
  /// of those links redirects it.
  private final Set<Path> paths = new LinkedHashSet<>();

  private final Set<Path> names = new HashSet<>();

  private ProtectedPaths(List<Path> given) {
    for (Path path : given) {
      for (Path prefix = path; prefix != null; prefix = prefix.getParent()) {
        paths.add(realPath(prefix).resolve(prefix.relativize(path)));
      }
    }
    paths.forEach(path -> path.forEach(names::add));
  }

  public static ProtectedPaths of(ProcessEnvironment environment) throws IOException {
    List<Path> paths = new ArrayList<>();
    paths.add(environment.configDirectory());
    paths.add(environment.stateDirectory());
    paths.add(environment.cacheDirectory());
    for (String variable : List.of("SKERRY_CONFIG", "SKERRY_DIR", "SKERRY_MIRROR_DIR")) {
      environment.variable(variable).map(environment::resolve).ifPresent(paths::add);
    }
    paths.addAll(LocalClusterFile.trustedDirectories(environment));
    try {
      for (Identity identity : ClientConfigFile.of(environment).allIdentities().values()) {
        paths.addAll(List.of(identity.certificate(), identity.key(), identity.ca()));
      }
    } catch (ConfigurationException e) {
      // An invalid file selects no identities. A command that needs it reports the error.
    }
    return new ProtectedPaths(paths.stream().map(Path::toAbsolutePath).toList());
  }

  /// Resolves symbolic links in the part of an absolute path that exists.
  public static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      Path parent = path.getParent();
      return parent == null ? path : realPath(parent).resolve(parent.relativize(path));
    }
  }

  /// Returns a protected path that lies in a tree or contains it.
  ///
  /// @param tree a result of [#realPath]
  public Optional<Path> overlapping(Path tree) {
    return paths.stream().filter(it -> it.startsWith(tree) || tree.startsWith(it)).findFirst();
  }

  /// Returns whether a download that descends from above must not create or enter `target`.
  ///
  /// @param directory whether a directory is downloaded, which may be an ancestor of a protected
  ///   path
  public boolean refuses(Path target, boolean directory) {
    Path name = target.getFileName();
    Path parent = target.getParent();
    if (name == null || parent == null) {
      return false;
    }
    if (FOLDER_ID.startsWith(name)) {
      return Files.exists(parent.resolve(FOLDER_ID));
    }
    if (!names.contains(name)) {
      return false;
    }
    Path real = realPath(parent).resolve(name);
    return directory ? paths.contains(real) : paths.stream().anyMatch(it -> it.startsWith(real));
  }
}
