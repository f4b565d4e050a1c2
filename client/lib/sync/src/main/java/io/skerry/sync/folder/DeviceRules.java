package io.skerry.sync.folder;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.IgnoreRules;
import io.skerry.sync.internal.folder.FolderEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The ignore rules of one folder on this device. They are stored in the state directory, are never
/// synchronized, and take precedence over all ignore files. They can be changed before the first
/// pass and while a sync is running.
public final class DeviceRules {
  private final Path folder;
  private final FolderTrust trust;

  /// @param folder the root of an existing folder
  /// @param user as for [FolderSync#open]
  public DeviceRules(Path folder, ProcessEnvironment user) {
    this.folder = folder;
    trust = new FolderTrust(folder, user);
  }

  /// Returns the lines of the rules, in order.
  public List<String> list() throws IOException {
    trust.requireTrusted();
    return FolderEndpoint.readRules(folder).lines().toList();
  }

  /// Appends rules, or moves them to the end if they exist.
  ///
  /// @throws IllegalArgumentException if a pattern is invalid
  public void add(List<String> patterns) throws IOException {
    List<String> lines = new ArrayList<>(list());
    for (String pattern : patterns) {
      if (!IgnoreRules.isRule(pattern)) {
        throw new IllegalArgumentException(
            "'" + pattern + "' is not a gitignore pattern that can match a path in the folder");
      }
      lines.removeIf(pattern::equals);
      lines.add(pattern);
    }
    write(lines);
  }

  /// Removes rules.
  ///
  /// @throws IllegalArgumentException if one of them does not exist
  public void remove(List<String> patterns) throws IOException {
    List<String> lines = new ArrayList<>(list());
    for (String pattern : patterns) {
      if (!lines.removeIf(pattern::equals)) {
        throw new IllegalArgumentException("this device has no rule '" + pattern + "'");
      }
    }
    write(lines);
  }

  private void write(List<String> lines) throws IOException {
    if (!trust.isClaimed()) {
      FolderEndpoint locked = FolderEndpoint.open(folder, trust.backend(), "", notice -> {});
      try (locked) {
        trust.claim();
      }
    }
    Path state = folder.resolve(TreePath.STATE_DIRECTORY);
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    DurableFiles.replace(state.resolve(FolderEndpoint.RULES_FILE), text, FileProtection.PRIVATE);
  }
}
