package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/// The options that put, get and cp share.
final class TransferOptions {
  private static final int DEFAULT_PARALLEL = 16;
  private static final int MAX_PARALLEL = 64;

  @Option(
      names = {"-r", "-R", "-a", "--recursive"},
      description = "Copy directories recursively.")
  boolean recursive;

  @Option(
      names = {"-f", "--force"},
      description = "Replace existing files.")
  boolean force;

  @Option(
      names = {"-n", "--no-clobber"},
      description = "Skip existing files. Overrides -f.")
  boolean noClobber;

  @Option(
      names = "--keep-share-links",
      description =
          "Let the share links of a replaced file serve the new content. By default they end.")
  boolean keepLinks;

  @Option(
      names = "--resume",
      description =
          "Skip files whose size, modification time and attributes match, and continue unfinished"
              + " large files.")
  boolean resume;

  @Option(names = "--dry-run", description = "Print what would be copied and change nothing.")
  boolean dryRun;

  @Option(
      names = {"-t", "--target-directory"},
      paramLabel = "DIRECTORY",
      description = "Copy all operands into this directory.")
  Optional<String> targetDirectory = Optional.empty();

  @Option(
      names = {"-T", "--no-target-directory"},
      description = "Copy to TARGET itself, even if it is a directory.")
  boolean noTargetDirectory;

  @Option(
      names = "-H",
      description = "Follow a SOURCE that is a symbolic link (default without -r).")
  private boolean followLinks;

  @Option(
      names = {"-P", "--no-dereference"},
      description = "Copy a SOURCE that is a symbolic link as a link (default with -r).")
  private boolean noDereference;

  @Option(
      names = {"-p", "--preserve"},
      hidden = true,
      description = "Accepted as in cp; attributes are always preserved.")
  boolean preserve;

  @Option(
      names = "--owners",
      description =
          "Also preserve owner, group, setuid and setgid. Needs privileges at the target.")
  private boolean owners;

  @Option(
      names = "--numeric-ids",
      description = "Match owners and ACL entries by ID, not by name, and drop none.")
  private boolean numericIds;

  @Option(
      names = "--exclude",
      paramLabel = "PATTERN",
      description = "Skip entries that match this gitignore pattern. Can be repeated.")
  private List<String> excludes = List.of();

  @Option(
      names = "--include",
      paramLabel = "PATTERN",
      description =
          "Copy matching entries despite --exclude; without --exclude, copy only matching files."
              + " Can be repeated.")
  private List<String> includes = List.of();

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "Number of files to copy concurrently (default: 16).")
  private int parallel = DEFAULT_PARALLEL;

  @Option(names = "--stats", description = "Also print the bytes transferred per storage node.")
  boolean statistics;

  @Option(
      names = {"-q", "--quiet"},
      description = "Suppress the progress bar and summary.")
  boolean quiet;

  @Option(
      names = {"-v", "--verbose"},
      description = "Print each entry once it has been copied.")
  private boolean verbose;

  @Option(names = "--json", description = "Print the summary as a JSON object.")
  boolean json;

  /// The value of put's `--if-version`.
  Optional<String> ifVersion = Optional.empty();

  /// Set by the option of `get`.
  boolean trustRepositories;

  /// @throws CommandException if an option contradicts the replacement of one file's data
  void setIfVersion(String id) {
    if (recursive || noClobber || resume || owners || !excludes.isEmpty() || !includes.isEmpty()) {
      throw CommandException.usage(
          "cannot combine --if-version with -r, -n, --resume, --owners, --exclude or --include");
    }
    ifVersion = Optional.of(id);
  }

  boolean followsSources() {
    return followLinks || !(recursive || noDereference);
  }

  boolean printsEntries() {
    return verbose || (dryRun && !quiet);
  }

  /// @throws CommandException if the options are invalid
  TransferSettings settings(boolean clone) {
    CommandException.requireInRange("--parallel", parallel, 1, MAX_PARALLEL);
    if (followLinks && noDereference) {
      throw CommandException.usage("cannot combine -H and -P");
    }
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (Flag flag : Flag.values()) {
      boolean set =
          switch (flag) {
            case REPLACE -> force && !noClobber;
            case KEEP_EXISTING -> noClobber;
            case RESUME -> resume;
            case OWNERS -> owners;
            case NUMERIC_IDS -> numericIds;
            case NO_ACLS -> false;
            case KEEP_LINKS -> keepLinks;
            case CLONE -> clone;
            case ITEMIZE -> verbose;
            case TRUST_REPOSITORIES -> trustRepositories;
            case DRY_RUN -> dryRun;
          };
      if (set) {
        flags.add(flag);
      }
    }
    try {
      return new TransferSettings(parallel, new PathFilter(excludes, includes), flags);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }
}
