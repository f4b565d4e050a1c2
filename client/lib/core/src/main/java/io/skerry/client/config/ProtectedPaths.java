package io.skerry.client.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// The local paths from which Skerry reads a user's configuration, keys, state and cached code, and
/// to which it therefore never downloads. They need not exist. Immutable.
///
/// Names that some file system treats as equal, such as `.Config` and `.config`, are equal here.
public final class ProtectedPaths {
  private static final String STATE_DIRECTORY = TrustStore.FOLDER_ID.split("/", 2)[0];

  /// HFS+ ignores format characters, and Windows ignores trailing dots and spaces.
  private static final Pattern IGNORED = Pattern.compile("\\p{Cf}|(?<=[^. ])[. ]+$");

  /// Each path in all forms that resolving its symbolic links passes through, since replacing one
  /// of those links redirects it. Indexed by [#key].
  private final Map<String, Path> paths = new LinkedHashMap<>();

  private final Set<String> names = new HashSet<>();

  private ProtectedPaths(List<Path> given) {
    for (Path path : given) {
      for (Path prefix = path; prefix != null; prefix = prefix.getParent()) {
        Path form = realPath(prefix).resolve(prefix.relativize(path));
        paths.putIfAbsent(key(form), form);
      }
    }
    paths.values().forEach(path -> path.forEach(name -> names.add(fold(name))));
  }

  private static String fold(Path name) {
    String text = Normalizer.normalize(name.toString(), Normalizer.Form.NFD);
    return IGNORED.matcher(text).replaceAll("").toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
  }

  /// Returns a text that starts with the key of each ancestor.
  private static String key(Path path) {
    StringBuilder key = new StringBuilder(String.valueOf(path.getRoot()).toLowerCase(Locale.ROOT));
    path.forEach(name -> key.append(fold(name)).append('/'));
    return key.toString();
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
    String key = key(tree);
    return paths.keySet().stream()
        .filter(it -> it.startsWith(key) || key.startsWith(it))
        .findFirst()
        .map(paths::get);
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
    // On Windows, a name such as SKERRY~1 can be the short name of an existing entry.
    return refuses(parent, name, directory)
        || (name.toString().contains("~")
            && refuses(
                parent,
                Objects.requireNonNullElse(realPath(target).getFileName(), name),
                directory));
  }

  private boolean refuses(Path parent, Path name, boolean directory) {
    String folded = fold(name);
    if (folded.equals(STATE_DIRECTORY)) {
      return Files.exists(parent.resolve(TrustStore.FOLDER_ID));
    }
    if (!names.contains(folded)) {
      return false;
    }
    String key = key(realPath(parent).resolve(name));
    return directory
        ? paths.containsKey(key)
        : paths.keySet().stream().anyMatch(it -> it.startsWith(key));
  }
}
