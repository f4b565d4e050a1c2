package io.skerry.testkit.differential;

import io.skerry.proto.types.FileType;
import io.skerry.testkit.differential.Invocation.Operand;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Translates one command line for coreutils. Every intended difference is in this class, and in
/// the table "Differences from GNU coreutils" in `docs/guides/cli.md`.
final class Oracle {
  private static final String HAS_READ_ONLY_DIRECTORY =
      """
      -d $f && ! -L $f && $(find "$f" -type d ! -empty ! -perm -u+w
      find "$f/.." -maxdepth 0 ! -perm -u+w)\
      """;

  private static final String CONTAINS_TARGET =
      """
      -d $f && $(set +e; cd -P TARGET || cd -P "$(dirname TARGET)"; pwd)/ == "$(realpath "$f")"/*\
      """;

  private final Path twins;
  private final Invocation invocation;

  /// The operands after expansion by the shell, relative to `twins`.
  private final List<String> operands = new ArrayList<>();

  Oracle(Path twins, Invocation invocation) throws IOException {
    this.twins = twins;
    this.invocation = invocation;
    for (Operand operand : invocation.operands()) {
      String path = operand.below(operand.side().name());
      if (operand.glob().isEmpty()) {
        operands.add(path);
      } else {
        operands.addAll(
            List.of(
                Shell.succeed(twins, "printf '%s\\0' " + Shell.quote(path) + operand.glob())
                    .split("\0")));
      }
    }
  }

  /// Returns whether the command cannot be compared in the current state of the twins.
  boolean isExcluded() throws IOException {
    // Skerry expands a pattern only after it has processed the earlier operands.
    if (List.of("rm", "touch", "cp").contains(invocation.command())
        && invocation.operands().stream().skip(1).anyMatch(o -> !o.glob().isEmpty())) {
      return true;
    }
    if (invocation.isTransfer()) {
      return (!invocation.has("-r") && any(sources(), "-p $f"))
          || (sources().size() > 1 && replacesItsSource())
          || writesIntoFifo()
          || copiesIntoItself();
    }
    return switch (invocation.command()) {
      // Opening a FIFO blocks.
      case "cat" -> any(operands, "-p $f");
      case "ln" -> invocation.has("-s") && invocation.has("-f") && replacesItsReferent();
      // Skerry does not empty a directory through LINK/, and removes a tree entirely or not at all.
      case "rm" ->
          any(operands, "-d $f && $f == */ && -L $(sed -z 's|/*$||' < <(printf %s \"$f\"))")
              || (invocation.has("-r") && any(operands, HAS_READ_ONLY_DIRECTORY));
      default -> false;
    };
  }

  /// Skerry refuses this like plain `cp`; `--remove-destination` would allow it.
  private boolean replacesItsSource() throws IOException {
    String target = Shell.quote(operands.getLast());
    return invocation.command().equals("cp")
        && any(sources(), "! -d $f && ($f -ef %s || $f -ef %s/${f##*/})".formatted(target, target));
  }

  /// Skerry does not replace a file with a symbolic link to itself.
  private boolean replacesItsReferent() throws IOException {
    String text = Shell.quote(invocation.options().getLast());
    return any(
        operands,
        "(! -d $f || -L $f) && ${f%%/*}/%s -ef $f || $f/%s -ef $f/$(basename -- %s)"
            .formatted(text, text, text));
  }

  /// With -n, Skerry skips an existing link that cannot be followed, whereas `cp` reports it.
  private boolean skipsBrokenLink(String errors) throws IOException {
    return invocation.isTransfer()
        && invocation.has("-n")
        && errors
            .lines()
            .allMatch(
                line -> line.matches("cp: (warning.*|cannot stat .*: (Not a dir|Too many).*)"))
        && !any(operands, "! -e $f && ! -L $f");
  }

  /// Both commands would wait for a reader.
  private boolean writesIntoFifo() throws IOException {
    String target = Shell.quote(operands.getLast());
    return any(sources(), "-f $f && (-p %s || -p %s/${f##*/})".formatted(target, target));
  }

  /// Skerry refuses this in advance, whereas `cp` leaves a partial copy.
  private boolean copiesIntoItself() throws IOException {
    return invocation.command().equals("cp")
        && invocation.has("-r")
        && any(sources(), CONTAINS_TARGET.replace("TARGET", Shell.quote(operands.getLast())));
  }

  private List<String> sources() {
    return operands.subList(0, operands.size() - 1);
  }

  /// Evaluates a bash condition on each path `$f`. Unlike [Path], it keeps trailing slashes.
  private boolean any(List<String> paths, String condition) throws IOException {
    return !Shell.succeed(
            twins,
            "for f in %s; do if [[ %s ]]; then echo y; fi; done"
                .formatted(Shell.quote(paths), condition))
        .isEmpty();
  }

  /// Returns the equivalent shell command.
  String script() throws IOException {
    List<String> words = new ArrayList<>();
    if (invocation.isTransfer()) {
      words.addAll(copy());
    } else {
      words.add(invocation.command());
      words.addAll(invocation.command().equals("du") ? List.of("-ab0") : invocation.options());
      words.addAll(operands);
    }
    // Skerry runs in this process, and so writes local files as root.
    return Shell.asOwner(invocation.command().equals("get")) + Shell.quote(words);
  }

  /// Skerry replaces files instead of writing into them, but follows a link in the target operand.
  private List<String> copy() throws IOException {
    List<String> words = new ArrayList<>(List.of("cp", "--preserve=mode,timestamps,links,xattr"));
    String target = operands.getLast();
    boolean follows = invocation.has("-H") || !(invocation.has("-r") || invocation.has("-P"));
    boolean throughLink =
        any(List.of(target), invocation.has("-T") ? "-L $f" : "-L $f && ! -d $f")
            && any(sources(), follows ? "-f $f" : "-f $f && ! -L $f");
    if (throughLink && any(List.of(target), "-f $f")) {
      target = twins.relativize(twins.resolve(target).toRealPath()).toString();
      throughLink = false;
    }
    if (invocation.has("-f") && !throughLink && !replacesItsSource()) {
      words.add("--remove-destination");
    }
    invocation.options().stream().filter(option -> !option.equals("-f")).forEach(words::add);
    words.addAll(sources());
    words.add(target);
    return words;
  }

  /// Returns whether `cp` omitted something that Skerry copies: a directory that is inside two
  /// sources, or the extended attributes of an existing read-only directory.
  static boolean gaveUp(CliRun.Result wanted) {
    return wanted.err().contains("cp: will not create hard link")
        || wanted.err().contains("cp: setting attribute");
  }

  boolean acceptsExitCode(CliRun.Result wanted, CliRun.Result actual) throws IOException {
    // Skerry reports a source that cannot be moved even if -n would skip it.
    boolean immovable =
        invocation.command().equals("mv")
            && invocation.has("-n")
            && sources().stream().anyMatch(source -> source.matches("(?s).*/\\.{0,2}"));
    // With -n, cp accepts a directory as its own target.
    boolean ontoItself =
        invocation.has("-n") && invocation.has("-r") && actual.err().contains("are the same file");
    // Two names of one file are a repeated source for Skerry, and a collision for cp.
    boolean repeated =
        actual.err().contains("specified more than once") && wanted.err().contains("just-created");
    return wanted.exitCode() == actual.exitCode()
        || (actual.exitCode() == 1 && (immovable || ontoItself))
        || (actual.exitCode() == 0 && (repeated || skipsBrokenLink(wanted.err())));
  }

  boolean acceptsOutput(String wanted, String actual) {
    return switch (invocation.command()) {
      case "cat" -> wanted.equals(actual);
      case "du" ->
          sizeWithoutDirectories(wanted)
              == actual
                  .lines()
                  .filter(line -> line.contains("\t"))
                  .mapToLong(line -> Long.parseLong(line.split("\t", 2)[0]))
                  .sum();
      default -> true;
    };
  }

  /// Sums the output of `du -ab0`. Directories have no size, as in coreutils 9.2 and later.
  private long sizeWithoutDirectories(String output) {
    return Stream.of(output.split("\0"))
        .map(line -> line.split("\t", 2))
        .filter(fields -> fields.length == 2 && !fields[1].endsWith("/"))
        .filter(fields -> !Files.isDirectory(twins.resolve(fields[1]), LinkOption.NOFOLLOW_LINKS))
        .mapToLong(fields -> Long.parseLong(fields[0]))
        .sum();
  }

  /// Returns whether the difference in one of the [Entry#properties] is intended.
  boolean tolerates(String property, Entry wanted, Entry actual) {
    boolean directory = wanted.type() == FileType.DIRECTORY;
    return invocation.isTransfer()
        && switch (property) {
          // Skerry clears setuid and setgid of files. GNU cp leaves the special bits that a
          // directory
          // had or inherited if its source has none.
          case "mode" -> actual.mode() == (wanted.mode() & (directory ? 0777 : 01777));
          // GNU cp reads them from the link instead of from the directory.
          case "xattrs" ->
              directory
                  && invocation.has("-H")
                  && actual.xattrs().keySet().containsAll(wanted.xattrs().keySet());
          default -> false;
        };
  }
}
