package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Pairs two namespaces.
@Command(
    name = "create",
    header = "Link a namespace to the one that a token names.",
    description =
        "Stores an identity for each cluster in the link's directory, for skerry mirror"
            + " run. The target of a one-way link must be empty and becomes read-only. On an"
            + " existing link, replaces the identities without copying again.",
    footer = {
      "  skerry mirror create data --token-file token",
      "  skerry mirror create data --token - --pull --every 15m --bwlimit 10M",
      "  skerry mirror create data --token-file token --two-way --name paris"
    })
final class MirrorCreate extends Subcommand {
  private static final int MAX_TOKEN_BYTES = 65_536;

  private record Result(MirrorLink link, Path directory, boolean existed, List<String> notices) {}

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "From skerry mirror token at the other cluster; - reads standard input.")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token from this file.")
  private Optional<String> tokenFile = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "LINK",
      description = "Name of the link in both clusters (default: the namespace's).")
  private Optional<String> name = Optional.empty();

  @Option(names = "--pull", description = "Copy from the token's cluster to this one.")
  private boolean pull;

  @Option(names = "--two-way", description = "Keep both sides writable.")
  private boolean twoWay;

  @Option(
      names = "--ignore-sites",
      description = "Allow data with a site constraint to leave its cluster.")
  private boolean ignoreSites;

  @Option(
      names = "--merge",
      split = ",",
      paramLabel = "NAME",
      description = "Treat the users or groups of this name in both clusters as the same; or: all.")
  private Set<String> merge = new LinkedHashSet<>();

  @Mixin private LinkOptions options = new LinkOptions();

  @Mixin private SiteNameOption siteName = new SiteNameOption();
  @Mixin private LinkRoot root = new LinkRoot();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(
      paramLabel = "NAMESPACE",
      description = "Name in this cluster; --pull and --two-way create it if it is missing.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {

    if (pull && twoWay) {
      throw CommandException.usage("--pull and --two-way cannot be combined");
    }
    MirrorPairing.Mode oneWay = pull ? MirrorPairing.Mode.PULL : MirrorPairing.Mode.PUSH;
    Optional<MirrorConfig.Settings> settings =
        options.isEmpty()
            ? Optional.empty()
            : Optional.of(options.apply(MirrorConfig.Settings.DEFAULT, twoWay));
    var request =
        new MirrorPairing.Request(
            Namespaces.name(operand),
            readToken(),
            name,
            twoWay ? MirrorPairing.Mode.TWO_WAY : oneWay,
            settings,
            ignoreSites,
            merge);
    return AdminRunner.run(
        context(),
        List.of(),
        admin -> {
          siteName.apply(admin.cluster(), terminal());
          if (pull || twoWay) {
            Namespaces.createIfMissing(admin.cluster(), request.namespace(), terminal());
          }
          print(MirrorPairing.pair(admin, root.path(context()), request));
        });
  }

  private String readToken() throws IOException {
    if (token.isPresent() == tokenFile.isPresent()) {
      throw CommandException.usage(
          "specify either --token or --token-file; to get a token,"
              + " run at the other cluster: skerry mirror token NAMESPACE");
    }
    String text = token.orElse("");
    if (text.equals("-") || tokenFile.equals(Optional.of("-"))) {
      text = Terminal.readFirstLine();
    } else if (tokenFile.isPresent()) {
      try (InputStream in = Files.newInputStream(context().localFile(tokenFile.get()))) {
        text = new String(in.readNBytes(MAX_TOKEN_BYTES), StandardCharsets.UTF_8);
      }
    }
    try {
      return MirrorToken.parse(text).text();
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private void print(MirrorPairing.Result result) {
    MirrorLink link = result.link();
    if (json) {
      terminal()
          .json(new Result(link, result.directory().path(), result.existed(), result.notices()));
      return;
    }
    printLine(
        "%s link %s: /%s (%s) and %s"
            .formatted(
                result.existed() ? "paired the existing" : "created",
                link.name(),
                link.namespace(),
                LinkText.role(link),
                LinkText.peer(link)));
    result.notices().forEach(this::printLine);
    if (result.notices().size() > 1 && merge.isEmpty()) {
      printLine(
          "if equal names are the same people, repeat token and create with --merge NAME,... or --merge all");
    }
    printLine("its identities are in " + result.directory().path());
    printLine("start the service, unless it is running: " + root.runCommand(context()));
  }
}
