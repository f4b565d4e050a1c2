package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Updates timestamps and creates missing files.
@Command(
    name = "touch",
    header = "Update file timestamps, or create empty files.",
    footer = {
      "  skerry touch /demo/new.txt",
      "  skerry touch -c -m -d 2026-01-31T12:00:00Z /demo/report.pdf"
    })
public final class TouchCommand extends PathCommand {
  @Option(
      names = {"-c", "--no-create"},
      description = "Do not create missing files.")
  private boolean noCreate;

  @Option(names = "-a", description = "Change only the access time.")
  private boolean access;

  @Option(names = "-m", description = "Change only the modification time.")
  private boolean modification;

  @Option(
      names = {"-d", "--date"},
      paramLabel = "TIME",
      description = "Use this ISO 8601 date or time, or @SECONDS, instead of the current time.")
  private Optional<String> date = Optional.empty();

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files to update or create.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    Optional<Instant> time = date.map(Quantity::parseTime);
    return forEachMatch(
        paths.stream().filter(path -> !noCreate || !path.isEmpty()).toList(),
        (files, path) -> touch(files, path, time));
  }

  private void touch(FileSystem files, RemotePath path, Optional<Instant> time) throws IOException {
    try {
      setTimes(files, Operands.resolve(files, path), time);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND
          || path.names().size() < 2
          || (path.trailingSlash() && !noCreate)) {
        throw e;
      }
      if (!noCreate) {
        create(files, Operands.resolve(files, path), time);
      }
    }
  }

  private void setTimes(FileSystem files, RemotePath path, Optional<Instant> time)
      throws IOException {
    boolean both = access == modification;
    if (both && time.isEmpty()) {
      files.touch(path.path());
      return;
    }
    Instant value = time.orElseGet(Instant::now);
    files.setTimes(
        path.path(),
        both || access ? Optional.of(value) : Optional.empty(),
        both || modification ? Optional.of(value) : Optional.empty(),
        LinkPolicy.FOLLOW);
  }

  private void create(FileSystem files, RemotePath path, Optional<Instant> time)
      throws IOException {
    // Not exclusive: the path may be a dangling link, or another client may create the file first.
    files
        .create(path.path(), CreateOptions.defaults().withMode(0666).withUmask(022).updating())
        .close();
    if (time.isPresent()) {
      setTimes(files, path, time);
    }
  }
}
