package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates hard and symbolic links.
@Command(
    name = "ln",
    header = "Create a hard or symbolic link.",
    footer = {
      "  skerry ln /demo/report-7.pdf /demo/also.pdf",
      "  skerry ln -s report-7.pdf /demo/latest.pdf",
      "  skerry ln -sf ../b /demo/a/link"
    })
public final class LinkCommand extends PathCommand {
  @Option(
      names = {"-s", "--symbolic"},
      description = "Create a symbolic link instead of a hard link.")
  private boolean symbolic;

  @Option(
      names = {"-f", "--force"},
      description = "Replace LINK if it exists.")
  private boolean force;

  @Parameters(
      index = "0",
      paramLabel = "TARGET",
      description = "An existing file or, with -s, any path.")
  private String target = "";

  @Parameters(index = "1", paramLabel = "LINK", description = "Path of the link.")
  private String link = "";

  @Override
  public Integer call() {
    return forEachPath(
        List.of(link), symbolic ? List.of() : List.of(target), this::createOrReplace);
  }

  private void createOrReplace(FileSystem files, RemotePath path) throws IOException {
    try {
      link(files, path);
    } catch (SkerryException e) {
      if (!force || e.errorCode() != ErrorCode.ALREADY_EXISTS || isSameFile(files, path)) {
        throw e;
      }
      files.delete(path.path());
      link(files, path);
    }
  }

  private void link(FileSystem files, RemotePath path) throws IOException {
    if (symbolic) {
      files.createSymbolicLink(path.path(), target);
    } else {
      files.createLink(path.path(), RemotePath.parse(target).path());
    }
  }

  /// Returns whether the existing path and the hard link's target are the same inode.
  private boolean isSameFile(FileSystem files, RemotePath path) throws IOException {
    return !symbolic
        && files.stat(path.path()).inode() == files.stat(RemotePath.parse(target).path()).inode();
  }
}
