package io.skerry.testkit.differential;

import io.skerry.proto.types.FileType;
import io.skerry.testkit.differential.Invocation.Operand;
import io.skerry.testkit.differential.Invocation.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// Generates awkward trees and command lines. There are few names, so that they often collide.
///
/// Commands are privileged and must not escape their directory. An operand contains at most one
/// `..`, link text contains it only as the first component, and absolute links point below [#TOP].
/// While all links are below `TOP`, no path therefore leads more than two levels above it. The
/// remaining levels are for links that the command itself moves there, after which the scenario
/// ends.
final class Generator {
  static final String TOP = "1/2/3/4/5";
  static final int HOLE_BYTES = 256 << 10;

  private static final Set<FileType> ANY = Set.of(FileType.values());
  private static final Set<FileType> DIRECTORY = Set.of(FileType.DIRECTORY);

  private final SplittableRandom random;

  Generator(long seed) {
    random = new SplittableRandom(seed);
  }

  /// Returns a script that creates a tree in the working directory.
  String tree() {
    StringBuilder script = new StringBuilder("mkdir -p " + TOP + "; cd " + TOP + '\n');
    StringBuilder attributes = new StringBuilder();
    List<String> directories = new ArrayList<>(List.of("."));
    List<String> others = new ArrayList<>();
    while (directories.size() + others.size() < 18) {
      String path = pick(directories) + '/' + name();
      if (directories.contains(path) || others.contains(path)) {
        continue;
      }
      String file = Shell.quote(path);
      String kind =
          others.isEmpty()
              ? "f"
              : directories.size() == 1
                  ? "d"
                  : pick("d", "d", "d", "d", "f", "f", "f", "f", "l", "l", "l", "h", "h", "p");
      script
          .append(
              switch (kind) {
                case "d" -> "mkdir " + file;
                case "f" -> content(file);
                case "l" ->
                    "ln -s -- "
                        + linkTo(pick(chance(60) ? directories : others), path)
                        + ' '
                        + file;
                case "h" -> "ln " + Shell.quote(pick(others)) + ' ' + file;
                default -> "mkfifo " + file;
              })
          .append('\n');
      (kind.equals("d") ? directories : others).add(path);
      attributes(kind).forEach(command -> attributes.append(command + ' ' + file + '\n'));
    }
    return script.append(attributes).toString();
  }

  private String name() {
    return chance(75)
        ? pick("a", "b", "c", "d")
        : pick(
            ".a",
            "-f",
            "a b ",
            "x*",
            "[y]",
            "z\\",
            "new\nline",
            "é日😀",
            "e\u0301",
            "'\"$%s",
            "...",
            "n".repeat(255));
  }

  private String content(String file) {
    String data = "seq " + random.nextInt(1000) + " 999999 | head -c ";
    if (chance(15)) {
      return "%s >%s; truncate -s +%d %s; %s >>%s"
          .formatted(data + pick(0, 1, 70_000), file, HOLE_BYTES, file, data + pick(0, 5), file);
    }
    return data
        + (pick(1, 1, 1, 100, 100, 100, 4096, 4096, 65_536, 1 << 20) + pick(-1, 0, 1))
        + " >"
        + file;
  }

  /// Returns a shell word for the text of a link, which usually resolves to `target`.
  private String linkTo(String target, String link) {
    int depth = link.split("/", -1).length - 2;
    if (chance(8)) {
      return "\"$PWD\"/" + Shell.quote(target);
    }
    return Shell.quote(
        depth > 1 || chance(25)
            ? linkText()
            : "../".repeat(depth) + target + pick("", "", "", "/"));
  }

  private String linkText() {
    return chance(15)
        ? pick(".", "..")
        : pick("", "", "../", ".//") + name() + pick("", "", "", "/", "/.", "//a");
  }

  private List<String> attributes(String kind) {
    List<String> commands = new ArrayList<>();
    if ("fd".contains(kind) && chance(25)) {
      commands.add(
          "setfattr -n user." + pick("a", "b.é") + " -v " + pick("''", "0x00ff0a", "text"));
    }
    if ("fdp".contains(kind) && chance(20)) {
      commands.add("setfacl -m " + pick("u:54321:rw", "g:54322:rwx,g::-", "u:54321:rwx,m::r"));
    }
    if (kind.equals("d") && chance(20)) {
      commands.add("setfacl -d -m " + pick("u:54323:rwx", "g::rwx,o::-"));
    }
    // The owner can always read, because the in-process commands read local files as root.
    if ("fdp".contains(kind) && chance(50)) {
      commands.add(
          "chmod "
              + (kind.equals("d")
                  ? pick("555", "500", "700", "1777", "2775", "705")
                  : pick(
                      "400",
                      "444",
                      "600",
                      "777",
                      "467",
                      "1644",
                      kind.equals("f") ? "6755" : "755")));
    }
    commands.add("touch -h -d " + time());
    return commands;
  }

  private String time() {
    return pick(
        "1970-01-01T00:00:00Z",
        "1969-12-31T23:59:59.999999999Z",
        "1931-05-06T07:08:09.500Z",
        "2001-02-03T04:05:06.123456789Z",
        "2001-02-03T04:05:06.123456788Z",
        "2200-01-01T00:00:00.000000001Z");
  }

  /// Returns a command line for the current trees.
  Invocation invocation(Map<Side, SortedMap<String, Entry>> trees) {
    String command =
        pick(
            "put", "put", "put", "get", "get", "get", "cp", "cp", "cp", "mv", "mv", "rm", "ln",
            "ln", "mkdir", "touch", "chmod", "cat", "du");
    List<String> options = options(command);
    List<Operand> operands = new ArrayList<>();
    boolean symbolic = command.equals("ln") && options.contains("-s");
    boolean single = options.contains("-T");
    int count = symbolic ? 0 : single ? 1 : pick(1, 1, 1, 2, 3);
    Side from = command.equals("put") ? Side.LOCAL : Side.CLUSTER;
    SortedMap<String, Entry> tree = Objects.requireNonNull(trees.get(from));
    for (int i = 0; i < count; i++) {
      if (i > 0 && chance(15)) {
        operands.add(pick(operands));
      } else if (from == Side.CLUSTER && !single && !command.equals("mkdir") && chance(15)) {
        operands.add(
            new Operand(
                from,
                existing(tree, DIRECTORY) + '/',
                pick("*", "?", "[a-c]", "[!a]*", "*/", "*/a", ".[a-z]*")));
      } else {
        boolean missing = chance(command.equals("mkdir") ? 75 : command.equals("touch") ? 40 : 5);
        operands.add(new Operand(from, path(tree, missing, sourceType(command, options)), ""));
      }
    }
    if (List.of("put", "get", "cp", "mv", "ln").contains(command)) {
      Side to = command.equals("get") ? Side.LOCAL : Side.CLUSTER;
      operands.add(
          new Operand(
              to,
              path(
                  Objects.requireNonNull(trees.get(to)),
                  chance(count > 1 ? 3 : 35),
                  chance(count > 1 ? 90 : single ? 30 : 60) ? DIRECTORY : ANY),
              ""));
    }
    return new Invocation(command, options, operands);
  }

  /// Favors the sources with which a command can succeed.
  private Set<FileType> sourceType(String command, List<String> options) {
    if (options.contains("-r") || List.of("mv", "touch", "chmod", "du").contains(command)) {
      return chance(35) ? DIRECTORY : ANY;
    }
    return chance(70) ? Set.of(FileType.REGULAR) : ANY;
  }

  private List<String> options(String command) {
    String text =
        switch (command) {
          case "put", "get", "cp" ->
              pick("-f ", "-f ", "-f ", "-n ")
                  + pick("-r", "-r", "-r", "-r", "-r -T", "-r -H", "", "", "-P", "-T");
          case "mv" -> pick("", "", "-f", "-T", "-n");
          case "rm" -> pick("", "-f", "-r", "-r -f", "-d");
          case "ln" -> pick("", "-s ") + pick("", "-f", "-f -n", "-f -T");
          case "mkdir" ->
              pick("", "-p ") + pick("", "", "-m 700", "-m 1777", "-m 2770", "-m g-w", "-m 555");
          case "touch" -> pick("", "", "-c ", "-m ", "-a ") + pick("", "-d " + time());
          case "chmod" ->
              pick("", "-R ")
                  + pick(
                      "755", "00700", "1777", "u+w", "go=", "a+X", "g=u", "o+t", "o=r", "=rwx",
                      "g-s,+w");
          case "du" -> "-s -b";
          default -> "";
        };
    List<String> options = new ArrayList<>(List.of((text + " --").strip().split(" +")));
    if (command.equals("ln") && options.contains("-s")) {
      options.add(linkText());
    }
    return options;
  }

  private String path(SortedMap<String, Entry> tree, boolean newName, Set<FileType> type) {
    if (chance(2)) {
      return "";
    }
    String path = existing(tree, newName ? DIRECTORY : type);
    List<String> links = paths(tree, Set.of(FileType.SYMBOLIC_LINK));
    if (!links.isEmpty() && chance(10)) {
      path = pick(links) + pick("", "", "/" + name());
    }
    if (newName) {
      path += '/' + pick(name(), "new");
    }
    boolean file = tree.containsKey(path) && tree.get(path).type() == FileType.REGULAR;
    return path
        + (chance(file || newName ? 90 : 75)
            ? ""
            : pick("/", "/", "//", "/.", "/./", "/..", "/../" + name(), "//./" + name()));
  }

  private String existing(SortedMap<String, Entry> tree, Set<FileType> type) {
    List<String> paths = paths(tree, type);
    if (paths.isEmpty() || type.contains(FileType.DIRECTORY)) {
      paths.add(TOP);
    }
    return pick(paths);
  }

  private static List<String> paths(SortedMap<String, Entry> tree, Set<FileType> filter) {
    return tree.entrySet().stream()
        .filter(named ->
            named.getKey().startsWith(TOP + '/') && filter.contains(named.getValue().type()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
