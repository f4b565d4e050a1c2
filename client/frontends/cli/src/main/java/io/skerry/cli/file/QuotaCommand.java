package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.proto.settings.NamespaceSetting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows and sets directory quotas.
@Command(
    name = "quota",
    header = "Show or set a directory quota.",
    description = {
      "Without options, shows the nearest quota at or above PATH. With options, sets the quota of"
          + " PATH (administrators only) and leaves unspecified limits unchanged.",
      "On a directory with more than a few thousand files, a new quota is enforced only after a"
          + " background scan. Large trees must be copied into a quota directory rather than moved,"
          + " as if it were a separate file system."
    },
    footer = {
      "  skerry quota /demo/projects/ice",
      "  skerry --as admin quota --space 500G --inodes 1000000 /demo/projects/ice",
      "  skerry --as admin quota --space none /demo/projects/ice"
    })
public final class QuotaCommand extends PathCommand {

  private record Result(String path, DirectoryQuotaStatus quota) {}

  @Option(
      names = "--space",
      paramLabel = "SIZE",
      description = "Limit on file data, such as 500G, or none.")
  private String space = "";

  @Option(
      names = "--inodes",
      paramLabel = "N",
      description = "Limit on the number of files, directories and links, or none.")
  private String inodes = "";

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "Directories, or paths inside them.")
  private List<String> paths = List.of();

  private final List<Result> results = new ArrayList<>();

  @Override
  public Integer call() {
    int exitCode = forEachPath(paths, this::process);
    if (json) {
      terminal().json(results);
    }
    return exitCode;
  }

  private void process(FileSystem files, RemotePath path) throws IOException {
    if (!space.isEmpty() || !inodes.isEmpty()) {
      setLimits(files, path.path());
    }
    Optional<DirectoryQuotaStatus> quota = files.quotas().lookup(path.path());
    if (json) {
      quota.ifPresent(status -> results.add(new Result(path.toString(), status)));
    } else {
      String message =
          quota
              .map(QuotaCommand::summary)
              .orElse("no directory quota applies; skerry df shows that of the namespace");
      printLine(path + ": " + message);
    }
  }

  private void setLimits(FileSystem files, String directory) throws IOException {
    long inode = files.stat(directory, LinkPolicy.FOLLOW).inode();
    Optional<DirectoryQuotaStatus> current =
        files.quotas().lookup(directory).filter(status -> status.inode() == inode);
    files
        .quotas()
        .set(
            directory,
            space.isEmpty()
                ? current.map(DirectoryQuotaStatus::quotaBytes).orElse(0L)
                : parseLimit(NamespaceSetting.QUOTA_BYTES, space),
            inodes.isEmpty()
                ? current.map(DirectoryQuotaStatus::quotaInodes).orElse(0L)
                : parseLimit(NamespaceSetting.QUOTA_INODES, inodes));
  }

  /// Directory quotas have the syntax of namespace quotas.
  private static long parseLimit(NamespaceSetting<Long> quota, String text) {
    try {
      return quota.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private static String summary(DirectoryQuotaStatus status) {
    return "directory \""
        + status.name()
        + "\" uses "
        + Quantity.formatBytes(status.contentBytes())
        + (status.quotaBytes() == 0 ? "" : " of " + Quantity.formatBytes(status.quotaBytes()))
        + " and "
        + status.inodes()
        + (status.quotaInodes() == 0 ? "" : " of " + status.quotaInodes())
        + " inodes"
        + (status.scanning() ? " so far; quota scan in progress" : "");
  }
}
