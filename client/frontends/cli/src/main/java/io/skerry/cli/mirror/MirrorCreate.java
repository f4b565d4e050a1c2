package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.mirror.ChangePreview;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Pairs two namespaces.
@Command(
    name = "create",
    header = "Link namespaces to those that tokens name.",
    description =
        "Stores an identity for each cluster in the link's directory, for skerry mirror"
            + " run. The target of a one-way link must be empty and becomes read-only. On an"
            + " existing link, replaces the identities without copying again.",
    footer = {
      "  skerry mirror create data --token-file token",
      "  skerry mirror create --all --pull --token-file token",
      "  skerry mirror create data --token - --pull --every 15m --bwlimit 10M",
      "  skerry mirror create data --token-file token --two-way --name paris"
    })
final class MirrorCreate extends Subcommand {

  private record Result(
      MirrorLink link,
      Path directory,
      boolean existed,
      List<String> notices,
      List<String> warnings) {}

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
      description =
          "Name of the link in both clusters (default: the namespace's). Several links are"
              + " named NAMESPACE-LINK.")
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

  @Option(names = "--json", description = "Print JSON; an array with --all or several namespaces.")
  private boolean json;

  @Option(
      names = "--all",
      description = "Link each token's namespace to the one of the same name, and later ones too.")
  private boolean all;

  @Option(
      names = "--replace",
      description = "Delete each namespace's link to a partner that is permanently lost.")
  private boolean replace;

  @Parameters(
      paramLabel = "NAMESPACE",
      description = "Names in this cluster; --pull and --two-way create missing ones.")
  private List<String> operands = List.of();

  @Override
  public Integer call() throws IOException {
    if (pull && twoWay) {
      throw CommandException.usage("--pull and --two-way cannot be combined");
    } else if (pull && replace) {
      throw CommandException.usage(
          "only the primary can end its links to a lost replica; add --replace to skerry mirror"
              + " token there, and omit it here");
    } else if (all != operands.isEmpty()) {
      throw CommandException.usage("specify either namespaces or --all");
    }
    Optional<MirrorConfig.Settings> settings =
        options.isEmpty()
            ? Optional.empty()
            : Optional.of(options.apply(MirrorConfig.Settings.DEFAULT, twoWay));
    MirrorPairing.Mode oneWay = pull ? MirrorPairing.Mode.PULL : MirrorPairing.Mode.PUSH;
    List<MirrorPairing.Request> requests = new ArrayList<>();
    match(readTokens())
        .forEach((namespace, text) ->
            requests.add(
                new MirrorPairing.Request(
                    namespace,
                    text,
                    name.map(it -> isSeveral() ? namespace + '-' + it : it),
                    twoWay ? MirrorPairing.Mode.TWO_WAY : oneWay,
                    settings,
                    ignoreSites,
                    merge,
                    replace,
                    all)));
    return AdminRunner.run(context(), List.of(), admin -> pair(admin, requests));
  }

  private boolean isSeveral() {
    return all || operands.size() > 1;
  }

  /// Returns the token for each namespace of this cluster. Only a single token may have another
  /// name.
  private Map<String, String> match(List<MirrorToken> tokens) {
    Map<String, String> byName = new TreeMap<>();
    for (MirrorToken each : tokens) {
      if (byName.put(each.account().namespace(), each.text()) != null) {
        throw CommandException.usage("there are several tokens for /" + each.account().namespace());
      }
    }
    List<String> names = operands.stream().map(Namespaces::name).toList();
    if (names.size() == 1 && tokens.size() == 1) {
      return Map.of(names.getFirst(), tokens.getFirst().text());
    }
    for (String namespace : names) {
      if (!byName.containsKey(namespace)) {
        throw CommandException.usage(
            "there is no token for /%s; run at the other cluster: %s"
                .formatted(namespace, ShellCommand.of("skerry mirror token %s", names)));
      }
    }
    byName.keySet().removeIf(it -> !all && !names.contains(it));
    return byName;
  }

  private void pair(Skerry admin, List<MirrorPairing.Request> requests) throws IOException {
    String earlierName = siteName.apply(admin.cluster(), terminal());
    List<MirrorPairing.Result> results = new CopyOnWriteArrayList<>();
    try (CancelOnSignal signal = new CancelOnSignal(Duration.ZERO)) {
      signal.onSignal(() ->
          terminal()
              .note(
                  ("interrupted after %d of %d namespace(s); repeat the command on this"
                          + " machine before the tokens expire")
                      .formatted(results.size(), requests.size())));
      pair(admin, requests, results);
    } finally {
      if (results.isEmpty()) {
        siteName.undo(admin.cluster(), earlierName);
      }
    }
  }

  private void pair(
      Skerry admin, List<MirrorPairing.Request> requests, List<MirrorPairing.Result> results)
      throws IOException {
    List<String> own = admin.cluster().namespaces().stream().map(NamespaceStatus::name).toList();
    boolean failed = false;
    for (MirrorPairing.Request request : requests) {
      try {
        if (pull || twoWay) {
          Namespaces.createIfMissing(admin.cluster(), request.namespace(), terminal());
        } else if (all && !own.contains(request.namespace())) {
          terminal().note("skipped /" + request.namespace() + ", which this cluster does not have");
          continue;
        }
        results.add(MirrorPairing.pair(admin, root.path(context()), request));
      } catch (IOException e) {
        if (!isSeveral() || e instanceof InterruptedIOException) {
          throw e;
        }
        terminal().error("/" + request.namespace() + ": " + FailureReason.describe(e));
        failed = true;
      }
    }
    print(results);
    if (all && !pull && !results.isEmpty()) {
      ChangePreview.unlinked(admin.cluster(), results.getFirst().link())
          .ifPresent(terminal()::note);
    }
    if (failed || results.isEmpty()) {
      throw CommandException.of(
          "linked %d of %d namespace(s); unless a token was refused, repeat the command here"
              .formatted(results.size(), requests.size()));
    }
  }

  private List<MirrorToken> readTokens() throws IOException {
    if (token.isPresent() == tokenFile.isPresent()) {
      throw CommandException.usage(
          "specify either --token or --token-file; to get a token,"
              + " run at the other cluster: skerry mirror token NAMESPACE");
    }
    String text = token.orElse("");
    if (text.equals("-") || tokenFile.equals(Optional.of("-"))) {
      // A pasted token ends with its line.
      text =
          terminal().isInteractive() && !isSeveral()
              ? Terminal.readFirstLine()
              : SavedText.read(System.in, "standard input");
    } else if (tokenFile.isPresent()) {
      text = SavedText.read(context().localFile(tokenFile.get()));
    }
    try {
      return Stream.of(SavedText.token(text).split("\\s+")).map(MirrorToken::parse).toList();
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private void print(List<MirrorPairing.Result> results) {
    results.stream().flatMap(it -> it.warnings().stream()).distinct().forEach(terminal()::note);
    if (json) {
      List<Result> links =
          results.stream()
              .map(it ->
                  new Result(
                      it.link(), it.directory().path(), it.existed(), it.notices(), it.warnings()))
              .toList();
      terminal().json(isSeveral() ? links : links.getFirst());
      return;
    }
    for (MirrorPairing.Result result : results) {
      MirrorLink link = result.link();
      printLine(
          "%s link %s: /%s (%s) and %s"
              .formatted(
                  result.existed() ? "paired the existing" : "created",
                  link.name(),
                  link.namespace(),
                  LinkText.role(link),
                  LinkText.peer(link)));
    }
    results.stream().flatMap(it -> it.notices().stream()).distinct().forEach(this::printLine);
    if (!results.isEmpty()) {
      printLine("the identities are in " + root.path(context()));
      printLine("start the service, unless it is running: " + root.runCommand(context()));
    }
  }
}
