package io.skerry.sync.folder;

import io.skerry.sync.ConflictRules;
import io.skerry.sync.Direction;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// What a [FolderSync] synchronizes, and how. Immutable.
///
/// @param folder the local directory
/// @param path the directory in the cluster, `/NAMESPACE/PATH`, without `.` or `..`
/// @param direction which changes are propagated
/// @param conflictRules each is `POLICY` or `PATTERN=POLICY`, with a `gitignore(5)` pattern and a
///   policy such as `keep-both`. The last matching pattern wins over a rule without a pattern.
/// @param subtrees relative paths to synchronize; empty for everything
/// @param bytesPerSecond limit on file content in both directions together; 0 for none
/// @param device labels the conflict copies of this folder's versions
public record FolderSettings(
    Path folder,
    String path,
    Direction direction,
    List<String> conflictRules,
    List<String> subtrees,
    long bytesPerSecond,
    String device) {
  /// @throws IllegalArgumentException if a value is invalid
  public FolderSettings {
    folder = folder.toAbsolutePath();
    conflictRules = List.copyOf(conflictRules);
    subtrees =
        SyncOptions.defaults(device)
            .withBytesPerSecond(bytesPerSecond)
            .withSubtrees(subtrees)
            .subtrees();
    ConflictRules.parse(conflictRules);
    if (!path.startsWith("/") || !TreePath.isValid(path.substring(1))) {
      throw new IllegalArgumentException(path + ": expected /NAMESPACE/PATH, without . or ..");
    }
    if (path.matches("(?s)/[^/]+/\\.snapshots(/.*)?")) {
      throw new IllegalArgumentException(
          path + ": a snapshot cannot be synchronized; copy it with skerry get -r");
    }
    if (device.isBlank()) {
      throw new IllegalArgumentException("the device name must not be empty");
    }
  }

  /// Returns the settings for an unrestricted two-way sync that keeps both versions in a conflict.
  public static FolderSettings of(Path folder, String path, String device) {
    return new FolderSettings(folder, path, Direction.BOTH, List.of(), List.of(), 0, device);
  }

  /// Returns the selected subtrees that do not exist in the folder.
  public List<String> missingSubtrees() {
    return subtrees.stream()
        .filter(subtree -> Files.notExists(folder.resolve(subtree), LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  SyncOptions options() {
    return SyncOptions.defaults(device)
        .withDirection(direction)
        .withSubtrees(subtrees)
        .withBytesPerSecond(bytesPerSecond)
        .withConflicts(ConflictRules.parse(conflictRules));
  }

  /// Returns the form that [#fromProperties] accepts.
  public Properties toProperties() {
    Properties values = new Properties();
    values.setProperty("folder", folder.toString());
    values.setProperty("path", path);
    values.setProperty("direction", direction.name());
    values.setProperty("bytesPerSecond", Long.toString(bytesPerSecond));
    values.setProperty("device", device);
    for (int i = 0; i < conflictRules.size(); i++) {
      values.setProperty("conflict." + i, conflictRules.get(i));
    }
    for (int i = 0; i < subtrees.size(); i++) {
      values.setProperty("only." + i, subtrees.get(i));
    }
    return values;
  }

  /// Reverses [#toProperties], ignoring other keys.
  ///
  /// @throws IllegalArgumentException if a value is missing or invalid
  public static FolderSettings fromProperties(Properties values) {
    return new FolderSettings(
        Path.of(required(values, "folder")),
        required(values, "path"),
        Direction.valueOf(required(values, "direction")),
        list(values, "conflict."),
        list(values, "only."),
        Long.parseLong(required(values, "bytesPerSecond")),
        required(values, "device"));
  }

  static String required(Properties values, String key) {
    String value = values.getProperty(key);
    if (value == null) {
      throw new IllegalArgumentException("missing setting '" + key + "'");
    }
    return value;
  }

  private static List<String> list(Properties values, String prefix) {
    List<String> list = new ArrayList<>();
    while (values.containsKey(prefix + list.size())) {
      list.add(required(values, prefix + list.size()));
    }
    return list;
  }
}
