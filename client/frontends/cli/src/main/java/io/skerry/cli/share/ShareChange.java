package io.skerry.cli.share;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.AccessChanges;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command that adds or removes the shares of one file or directory.
abstract class ShareChange extends PathCommand {

  private record Result(String path, String grantee, NamespaceRole role, ShareUpdate update) {}

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "PATH", description = "The directory or file.")
  private String path = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "GRANTEE",
      description = "user:NAME or group:NAME.")
  private List<String> grantees = List.of();

  /// Changes one share and reports the result.
  abstract void change(Skerry skerry, RemotePath directory, String grantee) throws IOException;

  @Override
  public Integer call() throws IOException {
    for (String grantee : grantees) {
      if (!grantee.matches("(user|group):.+")) {
        throw CommandException.usage(
            "invalid grantee \"" + grantee + "\"; expected user:NAME or group:NAME");
      }
    }
    RemotePath directory = RemotePath.parse(path);
    try (Skerry skerry = new Connections(context()).open(List.of(directory))) {
      return withJsonArray(
          json,
          () -> {
            for (String grantee : grantees) {

              runAll(skerry.files(), List.of(directory), (_, it) -> change(skerry, it, grantee));
            }
            return exitCode();
          });
    }
  }

  void print(
      String text, String directory, String grantee, NamespaceRole role, ShareUpdate update) {
    if (json) {
      printJson(new Result(directory, grantee, role, update));
    } else {
      printLine(text);
    }
  }

  /// Warns if users without a share can read a directory, which its members would not expect.
  void warnIfPublic(AccessChanges.ShareResult result) {
    if (result.openToEverybody()) {
      terminal()
          .error(
              "every user has a role in /%s and may enter %s; to admit only members, run: %s"
                  .formatted(
                      RemotePath.parse(result.path()).names().getFirst(),
                      result.path(),
                      ShellCommand.of("skerry setfacl -m other::--- %s", result.path())));
    }
  }
}
