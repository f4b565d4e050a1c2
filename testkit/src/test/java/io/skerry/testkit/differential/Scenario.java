package io.skerry.testkit.differential;

import io.skerry.client.FileSystem;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.differential.Invocation.Operand;
import io.skerry.testkit.differential.Invocation.Side;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;

/// A series of commands, run by Skerry on a local and a cluster tree, and by coreutils on local
/// twins of both.
final class Scenario {
  private static final int COMMANDS = 25;
  private static final List<String> PERMISSIONS = List.of("mode", "acl", "default acl");

  private final Generator generator;
  private final CliRun cli;
  private final Path twins;
  private final Path local;
  private final String remote;
  private final ClusterTree cluster;
  private final Map<Side, SortedMap<String, Entry>> expected = new HashMap<>();
  private final StringBuilder transcript = new StringBuilder("umask 022\n");
  private final List<String> discrepancies = new ArrayList<>();
  private final List<String> outcomes = new ArrayList<>();
  private boolean finished;

  Scenario(long seed, CliRun cli, FileSystem files) throws IOException {
    this.cli = cli;
    generator = new Generator(seed);
    Path directory = cli.home().toRealPath().resolve(UUID.randomUUID().toString());
    twins = Files.createDirectories(directory.resolve("twin"));
    local = Files.createDirectories(directory.resolve("real/" + Side.LOCAL));
    // Absolute links must have the same size as their twins.
    String unique = "/demo/" + directory.getFileName();
    remote = unique + "_".repeat(twin(Side.CLUSTER).toString().length() - unique.length());
    cluster = new ClusterTree(files, remote);
  }

  /// Runs until the first discrepancy, and returns its description, if any.
  List<String> run() throws IOException {
    Shell.succeed(local, createTwin(Side.LOCAL));
    createTwin(Side.CLUSTER);
    cluster.build(twin(Side.CLUSTER));
    for (Side side : Side.values()) {
      compareTrees(side, (_, _, _, _) -> false);
    }
    for (int i = 0; i < COMMANDS && !finished && discrepancies.isEmpty(); i++) {
      execute(generator.invocation(expected));
    }
    return discrepancies;
  }

  /// Returns a script that repeats the coreutils side in an empty directory.
  String transcript() {
    return transcript.toString();
  }

  /// Returns the name and exit code of each command that was compared.
  List<String> outcomes() {
    return outcomes;
  }

  private Path twin(Side side) {
    return twins.resolve(side.name());
  }

  private String createTwin(Side side) throws IOException {
    String script = generator.tree();
    String creation =
        "install -d -o %d -g %d %s\n%sbash -e <<'END'\ncd %s\n%sEND\n"
            .formatted(Shell.OWNER, Shell.OWNER, side, Shell.asOwner(false), side, script);
    transcript.append(creation);
    Shell.succeed(twins, creation);
    return script;
  }

  private void execute(Invocation invocation) throws IOException {
    Oracle oracle = new Oracle(twins, invocation);
    if (oracle.isExcluded()) {
      return;
    }
    List<String> arguments = arguments(invocation);
    String shown =
        "skerry "
            + Shell.quote(arguments)
                .replace(remote, Side.CLUSTER.name())
                .replace(relativeLocal(), Side.LOCAL.name())
                .replace("\n", "\\n");
    String script = oracle.script();
    transcript.append("# " + shown + '\n' + script + '\n');
    CliRun.Result wanted = Shell.run(twins, script);
    if (Oracle.gaveUp(wanted)) {
      finished = true;
      return;
    }
    CliRun.Result actual = cli.run(arguments);
    outcomes.add(invocation.command() + ' ' + actual.exitCode());
    if (!oracle.acceptsExitCode(wanted, actual)) {
      discrepancies.add("exit code: expected " + wanted.exitCode() + ", was " + actual.exitCode());
    }
    if (actual.exitCode() != 0 && (actual.err().isBlank() || actual.err().contains("Exception"))) {
      discrepancies.add("no clear reason for the failure");
    }
    if (!oracle.acceptsOutput(wanted.out(), actual.out())) {
      discrepancies.add(
          "output: expected %.500s, was %.500s".formatted(wanted.out(), actual.out()));
    }
    SortedMap<String, Entry> before = Objects.requireNonNull(expected.get(Side.CLUSTER));
    boolean copies = List.of("put", "cp").contains(invocation.command());
    compareTrees(
        Side.CLUSTER,
        (path, property, entry, other) ->
            oracle.tolerates(property, entry, other)
                || (copies && PERMISSIONS.contains(property) && targetAclDecides(before, path)));
    if (invocation.operands().stream().anyMatch(operand -> operand.side() == Side.LOCAL)) {
      compareTrees(
          Side.LOCAL, (_, property, entry, other) -> oracle.tolerates(property, entry, other));
    }
    if (!discrepancies.isEmpty()) {
      discrepancies.addFirst((shown + '\n' + wanted.err() + withTwinPaths(actual.err())).strip());
    }
  }

  /// Unlike `cp -a`, a copy into the cluster keeps the ACL of what it overwrites and follows a
  /// default ACL, so that shared files stay shared.
  private static boolean targetAclDecides(SortedMap<String, Entry> before, String path) {
    return before.entrySet().stream()
        .anyMatch(it ->
            (it.getKey().equals(path) && !it.getValue().acl().isEmpty())
                || ((path + '/').startsWith(it.getKey() + '/')
                    && !it.getValue().defaultAcl().isEmpty()));
  }

  private String relativeLocal() {
    return local.subpath(local.getNameCount() - 3, local.getNameCount()).toString();
  }

  private List<String> arguments(Invocation invocation) {
    List<String> arguments = new ArrayList<>(List.of(invocation.command()));
    if (List.of("put", "get").contains(invocation.command())) {
      arguments.add("--numeric-ids"); // the generated ACLs name no accounts
    }
    arguments.addAll(invocation.options());
    for (Operand operand : invocation.operands()) {
      arguments.add(
          operand.below(operand.side() == Side.LOCAL ? relativeLocal() : remote) + operand.glob());
    }
    return arguments;
  }

  private String withTwinPaths(String text) {
    return text.replace(remote, twin(Side.CLUSTER).toString())
        .replace(local.toString(), twin(Side.LOCAL).toString());
  }

  /// Decides whether a difference in one property is intended.
  private interface Tolerance {
    boolean test(String path, String property, Entry wanted, Entry actual);
  }

  private void compareTrees(Side side, Tolerance tolerance) throws IOException {
    SortedMap<String, Entry> wanted = LocalTree.read(twin(side));
    SortedMap<String, Entry> actual = side == Side.LOCAL ? LocalTree.read(local) : cluster.read();
    expected.put(side, wanted);
    finished |= !canContinue(side, wanted);
    wanted.forEach((path, entry) -> {
      Entry other = actual.remove(path);
      if (other == null) {
        discrepancies.add(side + "/" + path + ": missing " + entry.type());
      } else {
        compareEntries(side, path, entry, other, tolerance);
      }
    });
    actual.forEach(
        (path, entry) -> discrepancies.add(side + "/" + path + ": extra " + entry.type()));
  }

  private void compareEntries(
      Side side, String path, Entry wanted, Entry actual, Tolerance tolerance) {
    Map<String, String> found = actual.properties();
    wanted
        .properties()
        .forEach((property, value) -> {
          String other = withTwinPaths(found.getOrDefault(property, ""));
          if (!value.equals(other)) {
            finished = true;
            if (!tolerance.test(path, property, wanted, actual)) {
              discrepancies.add(
                  "%s (%s): %s: expected %s, was %s"
                      .formatted(side + "/" + path, wanted.type(), property, value, other));
            }
          }
        });
  }

  /// Checks that further commands stay confined (see [Generator]), and that no absolute link leads
  /// to the other side, which only the twin could follow.
  private boolean canContinue(Side side, SortedMap<String, Entry> tree) {
    return tree.containsKey(Generator.TOP)
        && tree.entrySet().stream()
            .filter(named -> named.getValue().type() == FileType.SYMBOLIC_LINK)
            .allMatch(link -> {
              String text = link.getValue().content();
              return link.getKey().startsWith(Generator.TOP + '/')
                  && (!text.startsWith("/") || text.startsWith(twin(side) + "/"));
            });
  }
}
