package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TargetOptions;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.RawArguments;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates hard and symbolic links.
@Command(
    name = "ln",
    header = "Create a hard or symbolic link.",
    footer = {
      "  skerry ln /demo/report-7.pdf /demo/also.pdf",
      "  skerry ln -s report-7.pdf /demo/latest.pdf",
      "  skerry ln -sfn ../b /demo/a/link"
    })
public final class LinkCommand extends PathCommand {
  @Option(
      names = {"-s", "--symbolic"},
      description = "Create a symbolic link instead of a hard link.")
  private boolean symbolic;

  @Option(
      names = {"-f", "--force"},
      description = "Atomically replace existing files.")
  private boolean force;

  @Option(
      names = {"-n", "--no-dereference"},
      description = "Treat TARGET as the new name if it is a symbolic link to a directory.")
  private boolean noDereference;

  @Mixin private final TargetOptions targets = new TargetOptions();

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "1..*",
      description = "Existing files or, with -s, any text, followed by the link or its directory.")
  private List<String> paths = List.of();

  private final Set<String> created = new HashSet<>();

  @Override
  public Integer call() {
    List<String> sources = targets.sources(paths);
    LinkPolicy links = noDereference ? LinkPolicy.NO_FOLLOW : LinkPolicy.FOLLOW;
    return connect(
        symbolic ? List.of() : sources,
        List.of(targets.operand(paths)),
        (files, operands) -> {
          List<RemotePath> matches = Operands.matches(files, operands);
          int count = Math.max(sources.size(), matches.size());
          TargetOptions.Target target = targets.resolve(files, paths, count, links);
          if (symbolic) {
            for (String text : sources) {
              runAll(files, List.of(target.path()), (_, _) -> symbolicLink(files, text, target));
            }
          } else {
            runAll(files, matches, (_, source) -> hardLink(files, source, target));
          }
        });
  }

  private void symbolicLink(FileSystem files, String text, TargetOptions.Target target)
      throws IOException {
    if (text.isEmpty()) {
      throw SkerryException.of(ErrorCode.NOT_FOUND, "''");
    }
    RawArguments.requireUtf8(text);
    List<String> names =
        Pattern.compile("/").splitAsStream(text).filter(name -> !name.isEmpty()).toList();
    RemotePath link =
        Operands.resolveEntry(files, target.destination(names.isEmpty() ? "." : names.getLast()));
    boolean replace = replaced(files, link).isPresent();
    List<String> referent =
        new ArrayList<>(text.startsWith("/") ? List.of() : link.parent().names());
    referent.addAll(names);
    if (replace && Operands.leadsTo(files, new RemotePath(link.cluster(), referent, false), link)) {
      throw CommandException.of(text + " and " + link + " are the same file");
    }
    create(files, link, replace, (_, path) -> files.createSymbolicLink(path.path(), text));
  }

  private void hardLink(FileSystem files, RemotePath operand, TargetOptions.Target target)
      throws IOException {
    RemotePath source = Operands.resolve(files, operand);
    FileStatus status = files.stat(source.path());
    if (status.isDirectory()) {
      throw CommandException.of(operand + ": hard link not allowed for directory");
    }
    RemotePath link = target.destination(source.name());
    Optional<FileStatus> existing = replaced(files, link);
    if (created.contains(link.path())) {
      throw CommandException.of("will not overwrite just-created " + link + " with " + operand);
    }
    boolean linked =
        existing.isPresent()
            && existing.get().inode() == status.inode()
            && link.names().getFirst().equals(source.names().getFirst());
    if (!linked) {
      create(
          files,
          link,
          existing.isPresent(),
          (_, path) -> files.createLink(path.path(), source.path()));
    } else if (Operands.entryPath(files, source).equals(Operands.entryPath(files, link))) {
      throw CommandException.of(operand + " and " + link + " are the same file");
    }
    created.add(link.path());
  }

  /// Checks the name of a new link, and returns the file that it replaces.
  private Optional<FileStatus> replaced(FileSystem files, RemotePath link) throws IOException {
    Optional<FileStatus> existing = Operands.find(files, link, LinkPolicy.NO_FOLLOW);
    if (existing.isPresent() && !force) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, link.path());
    }
    if (existing.filter(FileStatus::isDirectory).isPresent()) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, link.path());
    }
    if (link.trailingSlash()) {
      throw SkerryException.of(
          existing.isPresent() ? ErrorCode.NOT_A_DIRECTORY : ErrorCode.NOT_FOUND, link + "/");
    }
    return existing;
  }

  /// Replaces by renaming, so that the name always exists and a failure keeps the old file.
  private static void create(FileSystem files, RemotePath link, boolean replace, Action creation)
      throws IOException {
    if (!replace) {
      creation.accept(files, link);
      return;
    }
    RemotePath temporary = link.parent().child(".skerry-" + UUID.randomUUID());
    try {
      creation.accept(files, temporary);
      files.rename(temporary.path(), link.path(), /* replace= */ true);
    } catch (SkerryException e) {
      if (files.exists(temporary.path())) {
        files.delete(temporary.path());
      }
      throw SkerryException.of(e.errorCode(), link.path());
    }
  }
}
