package io.skerry.cli.sync;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.sync.folder.DeviceRules;
import io.skerry.sync.folder.FolderSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists and changes the ignore rules of this device.
@Command(
    name = "ignore",
    header = "Exclude files from a folder's sync on this device only.",
    description = {
      "",
      "Adds gitignore patterns, and prints the resulting rules. Other users can neither see nor"
          + " override them. Works offline, before the first sync, and while a sync or job is"
          + " running. Files that are already in the cluster stay there."
    },
    footer = {
      "  skerry sync ignore notes .env '*.key'      never upload these",
      "  skerry sync ignore notes '(?d)*.class'     also delete these with their directory",
      "  skerry sync ignore --remove notes '*.key'"
    })
public final class SyncIgnore extends FolderSubcommand {
  @Option(names = "--remove", description = "Remove the patterns instead of adding them.")
  private boolean remove;

  @Option(names = "--json", description = "Print the rules as a JSON array.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "LOCAL_DIR", description = "The root of the folder.")
  private String directory = "";

  @Parameters(index = "1..*", paramLabel = "PATTERN", description = "Relative to LOCAL_DIR.")
  private List<String> patterns = List.of();

  @Override
  public Integer call() throws IOException {
    if (remove && patterns.isEmpty()) {
      throw CommandException.usage("--remove needs a PATTERN");
    }
    Path folder = context().localPath(directory).toRealPath();
    if (!Files.isDirectory(folder)) {
      throw new NotDirectoryException(directory);
    }
    Path root = enclosing(folder).map(FolderSettings::folder).orElse(folder);
    if (!root.equals(folder)) {
      throw CommandException.usage(
          directory + " is inside " + root + "; name that folder, with patterns relative to it");
    }
    DeviceRules rules = new DeviceRules(folder, context().processEnvironment());
    try {
      if (remove) {
        rules.remove(patterns);
      } else if (!patterns.isEmpty()) {
        rules.add(patterns);
      }
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
    if (json) {
      terminal().json(rules.list());
    } else {
      rules.list().forEach(terminal()::line);
    }
    return ExitCode.DONE;
  }
}
