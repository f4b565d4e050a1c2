package io.skerry.cli.history;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transfer.tree.TrashTreeRestore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Restores files from the trash.
@Command(
    name = "restore",
    header = "Restore deleted files from the trash.",
    description = {
      "Restores the most recently deleted entry at PATH. A directory deleted with skerry rm -r is",
      "restored with its contents. Use -r for a tree that was deleted one entry at a time, for",
      "example by rm -r on a mount."
    },
    footer = {
      "  skerry trash restore /demo/photos",
      "  skerry trash restore -r --since 2h /demo/photos",
      "  skerry trash restore /demo/report.txt --to /demo/report.old",
      "  skerry trash restore /demo --id 17      ID from skerry trash list"
    })
public final class TrashRestore extends PathCommand {
  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Restore all entries deleted at or below PATH.")
  private boolean recursive;

  @Option(
      names = "--since",
      paramLabel = "DURATION",
      description = "Restore only entries deleted within this period, such as 30m, 2h or 1d.")
  private String since = "";

  @Option(
      names = "--to",
      paramLabel = "TARGET",
      description = "Restore to this path, or into this directory.")
  private Optional<String> to = Optional.empty();

  @Option(names = "--id", paramLabel = "ID", description = "Restore the entry with this ID.")
  private long id;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "Original paths of the deleted files.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    if (recursive && (id != 0 || to.isPresent())) {
      throw CommandException.usage("trash restore: -r cannot be combined with --id or --to");
    }
    if ((id != 0 || to.isPresent()) && paths.size() > 1) {
      throw CommandException.usage("trash restore: --id and --to require exactly one PATH");
    }
    List<String> targets = to.stream().toList();
    return forEachDeleted(paths, targets, recursive ? this::restoreAll : this::restoreOne);
  }

  private Instant from() {
    return since.isEmpty() ? Instant.MIN : Instant.now().minus(Quantity.parseDuration(since));
  }

  private void restoreOne(FileSystem files, RemotePath path) throws IOException {
    if ((id != 0 || to.isPresent()) && hasSeveralPaths()) {
      throw CommandException.of(path + ": --id and --to require a pattern with only one match");
    }
    Instant from = from();
    boolean hasEntries = false;
    for (TrashedFile file : files.trash().list(path.path())) {
      hasEntries |= file.path().startsWith(path.path() + "/");
      if (!file.removedAt().isBefore(from)
          && (id != 0 ? file.id() == id : file.path().equals(path.path()))) {
        if (to.isEmpty() && !file.parentExists()) {
          throw CommandException.of(
              file.path()
                  + ": its parent directory was also deleted; restore the parent with -r, or use"
                  + " --to");
        }
        printRestored(
            to.isEmpty()
                ? restoreInPlace(files, file)
                : files.trash().restore(file, target(files, file)));
        return;
      }
    }
    if (hasEntries && id == 0) {
      throw CommandException.of(
          path
              + ": is a directory; to restore the files deleted from it, run: "
              + ShellCommand.of("skerry trash restore -r %s", path));
    }
    throw notInTrash(path);
  }

  private static CommandException notInTrash(RemotePath path) {
    return CommandException.of(
        path
            + ": not in the trash, or you lack permission to restore it; see: "
            + ShellCommand.of("skerry trash list %s", path));
  }

  private void printRestored(FileStatus restored) {
    printLine("restored " + restored.path());
  }

  private static FileStatus restoreInPlace(FileSystem files, TrashedFile file) throws IOException {
    try {
      return files.trash().restore(file);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.ALREADY_EXISTS) {
        throw CommandException.of(alreadyExists(file));
      }
      throw e;
    }
  }

  /// Resolves `--to`. As with `mv`, an existing directory receives the entry.
  private String target(FileSystem files, TrashedFile file) throws IOException {
    RemotePath target = Operands.resolve(files, RemotePath.parse(to.orElseThrow()));
    boolean into =
        Operands.find(files, target, LinkPolicy.FOLLOW).filter(FileStatus::isDirectory).isPresent();
    if (!into && target.trailingSlash() && !file.status().isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target + "/");
    }
    return into ? target.child(RemotePath.parse(file.path()).name()).path() : target.path();
  }

  private static String alreadyExists(TrashedFile file) {
    return file.path() + ": already exists; use --to to restore to another path";
  }

  private void restoreAll(FileSystem files, RemotePath path) throws IOException {
    TrashTreeRestore.Result result =
        TrashTreeRestore.run(files.trash(), path.path(), from(), new Report());
    if (result.selected() == 0) {
      throw notInTrash(path);
    }
    long failed = result.selected() - result.restored();
    if (failed > 0) {
      throw CommandException.of(
          path + ": " + failed + " of " + result.selected() + " not restored");
    }
  }

  private final class Report implements TrashTreeRestore.Listener {
    @Override
    public void restored(FileStatus status) {
      printRestored(status);
    }

    @Override
    public void failed(TrashedFile file, SkerryException cause) {
      terminal()
          .error(
              cause.errorCode() == ErrorCode.ALREADY_EXISTS
                  ? alreadyExists(file)
                  : FailureReason.describe(cause));
    }
  }
}
