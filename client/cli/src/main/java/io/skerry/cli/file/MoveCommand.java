package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Renames and moves files and directories.
@Command(
    name = "mv",
    header = "Rename or move files and directories within a namespace.",
    footer = {
      "  skerry mv /demo/draft.txt /demo/final.txt",
      "  skerry mv /demo/a.jpg /demo/b.jpg /demo/photos",
      "  skerry mv -n /demo/a /demo/b       fail if /demo/b exists",
      "  skerry mv --exchange /demo/current /demo/next"
    })
public final class MoveCommand extends PathCommand {
  @Option(
      names = {"-f", "--force"},
      description = "Overwrite existing files (the default).")
  private boolean force;

  @Option(
      names = {"-n", "--no-clobber"},
      description = "Do not overwrite existing files.")
  private boolean noClobber;

  @Option(
      names = {"-T", "--no-target-directory"},
      description = "Treat TARGET as the new name, even if it is a directory.")
  private boolean noTargetDirectory;

  @Option(names = "--exchange", description = "Atomically swap SOURCE and TARGET.")
  private boolean exchange;

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "2..*",
      description = "Paths to move, followed by the destination.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    if (force && noClobber) {
      throw CommandException.usage("mv: -f and -n are mutually exclusive");
    }
    if (exchange && (noClobber || paths.size() != 2)) {
      throw CommandException.usage(
          "mv: --exchange requires exactly two paths and cannot be combined with -n");
    }
    RemotePath target = RemotePath.parse(paths.getLast());
    List<String> sources = new ArrayList<>(paths.subList(0, paths.size() - 1));
    if (noTargetDirectory && sources.size() > 1) {
      throw CommandException.usage("mv: -T requires exactly one source");
    }
    return forEachPath(
        sources, List.of(paths.getLast()), (files, source) -> move(files, source, target));
  }

  private void move(FileSystem files, RemotePath source, RemotePath target) throws IOException {
    if (source.names().size() < 2) {
      throw CommandException.of(source + ": a namespace cannot be moved");
    }
    boolean into = !noTargetDirectory && !exchange && isDirectory(files, target);
    boolean mustBeDirectory =
        paths.size() > 2 || (target.trailingSlash() && !files.stat(source.path()).isDirectory());
    if (!into && mustBeDirectory) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
    }
    RemotePath destination = into ? target.child(source.name()) : target;
    if (!destination.names().getFirst().equals(source.names().getFirst())) {
      throw CommandException.of(
          source + ": cannot move across namespaces; use skerry cp -r, then skerry rm -r");
    }
    if (destination.path().equals(source.path())) {
      throw CommandException.of(source + " and " + destination + " are the same file");
    }
    if (exchange) {
      files.exchange(source.path(), destination.path());
    } else {
      files.rename(source.path(), destination.path(), !noClobber);
    }
  }

  private static boolean isDirectory(FileSystem files, RemotePath path) throws IOException {
    try {
      FileStatus status = files.stat(path.path(), LinkPolicy.FOLLOW);
      return status.isDirectory();
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }
}
