package io.skerry.sync.folder;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.types.LocalHost;
import io.skerry.sync.internal.engine.scan.IgnoreRules;
import io.skerry.sync.internal.folder.FolderEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The ignore rules of one folder on this device. They are stored outside the folder, are never
/// synchronized, and take precedence over all ignore files. They can be changed before the first
/// pass and while a sync is running.
public final class DeviceRules {
  private final FolderState state;

  /// @param folder the root of an existing folder
  /// @param user as for [FolderSync#open]
  public DeviceRules(Path folder, ProcessEnvironment user) {
    state = new FolderState(folder, user);
  }

  /// Returns the lines of the rules, in order.
  public List<String> list() throws IOException {
    Optional<Path> directory = state.find();
    return directory.isPresent()
        ? FolderEndpoint.readRules(directory.get()).lines().toList()
        : List.of();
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
    if (state.claimed().isEmpty()) {
      state.open(LocalHost.name(), notice -> {}).close();
    }
    Path directory = state.claimed().orElseThrow();
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    DurableFiles.replace(
        directory.resolve(FolderEndpoint.RULES_FILE), text, FileProtection.PRIVATE);
    state.recordRules(directory);
  }
}
