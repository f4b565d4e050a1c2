package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.permission.ModeText;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.json.Json;
import io.skerry.proto.types.DataLocation;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows file attributes.
@Command(
    name = "stat",
    header = "Show a file's attributes.",
    description =
        "Also shows whether the data is local or in an external store; see skerry recall.",
    footer = {
      "  skerry stat /demo/report.pdf",
      "  skerry stat -c '%%n %%s %%U:%%G %%a' /demo/report.pdf",
      "  skerry stat -L /demo/latest.pdf",
      "  skerry stat --json /demo"
    })
public final class StatCommand extends PathCommand {
  @Option(
      names = {"-c", "--format"},
      paramLabel = "FORMAT",
      description =
          "Output format: %%n name, %%s size, %%a octal mode, %%A mode, %%U owner, %%G group, %%u"
              + " uid, %%g gid, %%F type, %%h links, %%i inode, %%X %%Y %%Z atime, mtime and ctime"
              + " in seconds since the epoch, %%b allocated blocks, %%B bytes per block,"
              + " %%V version ID.")
  private Optional<String> format = Optional.empty();

  @Option(
      names = {"-L", "--dereference"},
      description = "Follow symbolic links.")
  private boolean follow;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, this::show));
  }

  private void show(FileSystem files, RemotePath path) throws IOException {
    FileStatus status = files.stat(path.path(), follow ? LinkPolicy.FOLLOW : LinkPolicy.NO_FOLLOW);
    if (json) {
      printJson(Json.withKey(status, "dataLocation", dataLocation(files, path, status)));
    } else if (format.isPresent()) {
      terminal().out().print(formatted(format.get(), status) + '\n');
    } else {
      print(status);
      dataLocation(files, path, status).ifPresent(it -> printLine("  Data: " + it.summary()));
    }
  }

  private static Optional<DataLocation> dataLocation(
      FileSystem files, RemotePath path, FileStatus status) throws IOException {
    return status.isRegular() && status.storedBytes() > 0
        ? Optional.of(files.dataLocation(path.path()))
        : Optional.empty();
  }

  private void print(FileStatus status) {
    String target = status.linkTarget().map(to -> " -> " + to).orElse("");
    printLine("  File: " + status.path() + target);
    printLine(
        String.format(
            Locale.ROOT,
            "  Size: %-15d Blocks: %-10d Type: %s",
            status.size(),
            status.blocks(),
            ModeText.typeName(status)));
    printLine(
        String.format(
            Locale.ROOT,
            " Inode: %-15d Links: %d  Version: %s",
            status.inode(),
            status.links(),
            status.versionId()));
    printLine(
        String.format(
            Locale.ROOT,
            "Access: (%04o/%s)  Uid: (%d/%s)  Gid: (%d/%s)",
            status.mode(),
            ModeText.symbolic(status),
            Integer.toUnsignedLong(status.uid()),
            status.owner(),
            Integer.toUnsignedLong(status.gid()),
            status.group()));
    if (status.isPrivate()) {
      printLine("Shared: private; shares and links of the directories above do not apply");
    }
    printLine("Access: " + StatusText.fullTime(status.atime()));
    printLine("Modify: " + StatusText.fullTime(status.mtime()));
    printLine("Change: " + StatusText.fullTime(status.ctime()));
  }

  private String formatted(String format, FileStatus status) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (c == '%' && i + 1 < format.length()) {
        i++;
        text.append(terminal().sanitize(field(format.charAt(i), status)));
      } else {
        text.append(c);
      }
    }
    return text.toString();
  }

  private static String field(char letter, FileStatus status) {
    return switch (letter) {
      case 'n' -> status.path();
      case 's' -> Long.toString(status.size());
      case 'b' -> Long.toString(status.blocks());
      case 'B' -> Integer.toString(FileStatus.BLOCK_BYTES);
      case 'a' -> Integer.toOctalString(status.mode());
      case 'A' -> ModeText.symbolic(status);
      case 'U' -> status.owner();
      case 'G' -> status.group();
      case 'u' -> Integer.toUnsignedString(status.uid());
      case 'g' -> Integer.toUnsignedString(status.gid());
      case 'F' -> ModeText.typeName(status);
      case 'h' -> Integer.toString(status.links());
      case 'i' -> Long.toString(status.inode());
      case 'V' -> status.versionId();
      case 'X' -> Long.toString(status.atime().getEpochSecond());
      case 'Y' -> Long.toString(status.mtime().getEpochSecond());
      case 'Z' -> Long.toString(status.ctime().getEpochSecond());
      case '%' -> "%";
      default -> "%" + letter;
    };
  }
}
