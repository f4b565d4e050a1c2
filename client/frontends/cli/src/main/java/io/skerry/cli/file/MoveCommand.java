package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TargetOptions;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Renames and moves files and directories.
@Command(
    name = "mv",
    header = "Rename or move files and directories within a namespace.",
    footer = {
      "  skerry mv /demo/draft.txt /demo/final.txt",
      "  skerry mv '/demo/*.jpg' /demo/photos",
      "  skerry mv -n /demo/a /demo/b       do nothing if /demo/b exists",
      "  skerry mv --exchange /demo/current /demo/next"
    })
public final class MoveCommand extends PathCommand {
  @Option(
      names = {"-f", "--force"},
      description = "Overwrite existing files (the default).")
  private boolean force;

  @Option(
      names = {"-n", "--no-clobber"},
      description = "Skip sources whose destination exists.")
  private boolean noClobber;

  @Mixin private final TargetOptions targets = new TargetOptions();

  @Option(names = "--dry-run", description = "Print the moves, and move nothing.")
  private boolean dryRun;

  @Option(names = "--exchange", description = "Atomically swap SOURCE and TARGET.")
  private boolean exchange;

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "1..*",
      description = "Paths to move, followed by the destination.")
  private List<String> paths = List.of();

  private final Set<String> created = new HashSet<>();

  @Override
  public Integer call() {
    if (force && noClobber) {
      throw CommandException.usage("mv: -f and -n are mutually exclusive");
    }
    if (exchange && (noClobber || targets.hasDirectory() || paths.size() != 2)) {
      throw CommandException.usage(
          "mv: --exchange requires exactly two paths and cannot be combined with -n or -t");
    }
    List<String> sources = targets.sources(paths);
    return connect(
        sources,
        List.of(targets.operand(paths)),
        (files, operands) -> {
          if (exchange) {
            runAll(files, operands, this::exchange);
            return;
          }
          List<RemotePath> matches = Operands.matches(files, operands);
          int count = Math.max(sources.size(), matches.size());
          TargetOptions.Target target = targets.resolve(files, paths, count, LinkPolicy.FOLLOW);
          runAll(files, matches, (_, source) -> move(files, source, target));
        });
  }

  private void exchange(FileSystem files, RemotePath operand) throws IOException {
    FileStatus first = movable(files, operand);
    FileStatus second = movable(files, RemotePath.parse(paths.getLast()));
    if (first.path().equals(second.path())) {
      throw sameFile(first, second);
    }
    if (dryRun) {
      printLine("would exchange " + first.path() + " and " + second.path());
    } else {
      files.exchange(first.path(), second.path());
    }
  }

  /// Returns the directory entry that an operand names, if `rename(2)` would accept it.
  private static FileStatus movable(FileSystem files, RemotePath operand) throws IOException {
    RemotePath path = Operands.resolveEntry(files, operand);
    if (path.endsWithDots()) {
      throw CommandException.of(operand + ": cannot move '.' or '..'");
    }
    if (path.names().size() < 2) {
      throw CommandException.of(path + ": a namespace cannot be moved");
    }
    FileStatus status = files.stat(path.path());
    if (path.trailingSlash() && !status.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, path + "/");
    }
    return status;
  }

  private void move(FileSystem files, RemotePath operand, TargetOptions.Target target)
      throws IOException {
    FileStatus source = movable(files, operand);
    RemotePath to = target.destination(source.name());
    Optional<FileStatus> existing = Operands.find(files, to, LinkPolicy.NO_FOLLOW);
    boolean collides = created.contains(to.path());
    if (noClobber && (existing.isPresent() || collides)) {
      return;
    }
    if (to.isRoot() || !source.path().startsWith('/' + to.names().getFirst() + '/')) {
      throw CommandException.of(
          operand + ": cannot move across namespaces; use skerry cp -r, then skerry rm -r");
    }
    if (to.endsWithDots()) {
      throw CommandException.of(paths.getLast() + ": cannot overwrite '.' or '..'");
    }
    if (to.trailingSlash() && !source.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, to + "/");
    }
    if (collides) {
      throw CommandException.of("will not overwrite just-created " + to + " with " + operand);
    }
    if (existing.isPresent()
        && (existing.get().inode() == source.inode()
            || (source.isSymbolicLink() && Operands.leadsTo(files, operand, to)))) {
      throw sameFile(source, existing.get());
    }
    if (dryRun) {
      preview(files, source, to, existing);
    } else {
      rename(files, source, to);
    }
    if (!source.isDirectory()) { // a directory is replaced only if it is empty
      created.add(to.path());
    }
  }

  private void rename(FileSystem files, FileStatus source, RemotePath to) throws IOException {
    try {
      files.rename(source.path(), to.path(), !noClobber);

    } catch (SkerryException e) {
      if (!noClobber || e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  /// Prints a move unless the server would reject it for a reason other than permissions or quotas.
  private void preview(
      FileSystem files, FileStatus source, RemotePath to, Optional<FileStatus> existing)
      throws IOException {
    if (!files.stat(to.parent().path(), LinkPolicy.FOLLOW).isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, to.path());
    }
    if (existing.isPresent() && existing.get().isDirectory() != source.isDirectory()) {
      throw SkerryException.of(
          source.isDirectory() ? ErrorCode.NOT_A_DIRECTORY : ErrorCode.IS_A_DIRECTORY, to.path());
    }
    if (source.isDirectory()) {
      if (Operands.entryPath(files, to).startsWith(Operands.realPath(files, source.path()) + '/')) {
        throw CommandException.of(source.path() + ": cannot move a directory into itself");
      }
      if (existing.isPresent() && files.listNames(to.path()).iterator().hasNext()) {
        throw SkerryException.of(ErrorCode.DIRECTORY_NOT_EMPTY, to.path());
      }
    }
    printLine("would move " + source.path() + " to " + to);
  }

  private static CommandException sameFile(FileStatus first, FileStatus second) {
    return CommandException.of(first.path() + " and " + second.path() + " are the same file");
  }
}
