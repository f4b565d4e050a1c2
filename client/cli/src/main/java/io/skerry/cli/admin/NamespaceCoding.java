package io.skerry.cli.admin;

import io.skerry.cli.shell.Failure;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Shell;
import io.skerry.client.NamespaceStatus;
import io.skerry.proto.types.Coding;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Says whether old contents are cut into fragments.
@Command(
    name = "coding",
    header = "Say whether old contents are kept in fragments instead of copies.",
    description = {
      "With rs-4-2 a chunk lies in 4 fragments of data and 2 of parity, each on another storage",
      "node. It outlives the loss of any 2 and takes half as much room as 3 copies. New contents"
          + " are",
      "written as copies; workers cut them into fragments when they are old enough. Files below",
      "1 MiB stay in copies. With none, what is still in copies stays so. Fragments of a",
      "namespace with --sites lie at those, equally many at each. What lies in fragments already",
      "changes only by skerry namespace recode."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin namespace coding demo rs-4-2",
      "  skerry --as admin namespace coding demo rs-6-3 --after 7d",
      "  skerry --as admin namespace coding demo none"
    })
public final class NamespaceCoding implements Callable<Integer> {
  private static final String NONE = "none";

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Option(
      names = "--after",
      paramLabel = "TIME",
      description = "How old contents must be, like 10m or 7d (default: ${DEFAULT-VALUE}).")
  private String after = "1h";

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "HOW", description = "Like rs-4-2 or rs-6-3; or none.")
  private String how = "";

  private final Shell shell;

  public NamespaceCoding(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    Optional<Coding> wanted = how.equals(NONE) ? Optional.empty() : Optional.of(parse(how));
    Duration age = Quantity.duration(after);
    return AsAdmin.run(
        shell,
        cluster -> {
          String known = NamespaceShow.find(cluster, name).name();
          NamespaceStatus changed =
              wanted.isPresent()
                  ? cluster.setCoding(known, wanted.get(), age)
                  : cluster.keepCopies(known);
          String line = "/" + known + ": " + words(changed);
          shell.terminal().line(json ? Json.text(NamespaceList.json(changed)) : line);
        });
  }

  private static Coding parse(String text) throws Failure {
    return Coding.parse(text)
        .orElseThrow(
            () -> Failure.usage("coding is like rs-4-2 or rs-6-3, or none, not \"" + text + '"'));
  }

  static String words(NamespaceStatus namespace) {
    return namespace
        .coding()
        .map(
            coding ->
                "contents are cut into fragments, "
                    + coding
                    + ", when they are "
                    + Quantity.ofDuration(Duration.ofSeconds(namespace.codingAfterSeconds()))
                    + " old")
        .orElse("contents stay in copies");
  }
}
