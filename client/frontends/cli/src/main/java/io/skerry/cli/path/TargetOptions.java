package io.skerry.cli.path;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The `-t` and `-T` options of `mv` and `ln`, which decide what the last operand means.
public final class TargetOptions {
  @Option(
      names = {"-t", "--target-directory"},
      paramLabel = "DIR",
      description = "Use this directory as TARGET, and all operands as sources.")
  private Optional<String> directory = Optional.empty();

  @Option(
      names = {"-T", "--no-target-directory"},
      description = "Treat TARGET as the new name, even if it is a directory.")
  private boolean noDirectory;

  /// A resolved target.
  ///
  /// @param into whether `path` is the directory that receives the sources
  public record Target(RemotePath path, boolean into) {
    public RemotePath destination(String sourceName) {
      return into ? path.child(sourceName) : path;
    }
  }

  public boolean hasDirectory() {
    return directory.isPresent();
  }

  /// Returns the operands without the target.
  public List<String> sources(List<String> operands) {
    if (hasDirectory() && noDirectory) {
      throw CommandException.usage("-t and -T are mutually exclusive");
    }
    if (!hasDirectory() && operands.size() < 2) {
      throw CommandException.usage("missing TARGET after '" + operands.getFirst() + "'");
    }
    return hasDirectory() ? operands : operands.subList(0, operands.size() - 1);
  }

  public String operand(List<String> operands) {
    return directory.orElseGet(operands::getLast);
  }

  /// Looks up the target once for all sources.
  ///
  /// @param sources the number of sources after expansion
  /// @param links whether a symbolic link to a directory counts as a directory
  public Target resolve(FileSystem files, List<String> operands, int sources, LinkPolicy links)
      throws IOException {
    if (noDirectory && sources > 1) {
      throw CommandException.of("-T requires exactly one source");
    }
    RemotePath path = Operands.resolveEntry(files, RemotePath.parse(operand(operands)));
    LinkPolicy policy = path.trailingSlash() ? LinkPolicy.FOLLOW : links;
    if (sources <= 1 && !hasDirectory()) {
      return new Target(
          path,
          !noDirectory
              && Operands.find(files, path, policy).filter(FileStatus::isDirectory).isPresent());
    }
    if (!files.stat(path.path(), policy).isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, path.path());
    }
    // A link on the way to the directory may itself be one of the sources.
    return new Target(RemotePath.parse(Operands.realPath(files, path.path())), true);
  }
}
