package io.skerry.sync.internal.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.sync.internal.endpoint.TreePath;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Edits trees at random and records which content must survive.
///
/// Each edit writes a unique line that starts with `#`, so content can be followed through merges.
final class SimulatedUser {
  private static final List<String> NAMES = List.of("a", "A", "a.txt", "b", "c");
  private static final List<String> FILLERS =
      List.of(filler(1, 2_000), filler(2, 300_000), filler(3, 400_000));

  /// Whether this user never gives existing content or names more readers.
  final boolean cautious;

  /// The lines that were written to more than one file.
  final Set<String> copied = new HashSet<>();

  private final Random random;
  private final List<String> history = new ArrayList<>();
  private final Set<String> written = new HashSet<>();
  private final Set<String> released = new HashSet<>();
  private final boolean largeFiles;
  private int counter;

  SimulatedUser(Random random) {
    this.random = random;
    largeFiles = random.nextInt(16) == 0;
    cautious = random.nextBoolean();
  }

  /// Returns a line of random text.
  static String filler(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return new String(Base64.getEncoder().encode(bytes), 0, length, ISO_8859_1);
  }

  /// Returns the unique lines of all files and links at and below a path.
  static Set<String> lines(MemoryTree tree, String path) {
    return tree.subtree(path).values().stream()
        .flatMap(SimulatedUser::lines)
        .collect(Collectors.toCollection(HashSet::new));
  }

  static Stream<String> lines(MemoryTree.Node node) {
    return (node.content() + node.entry().detail()).lines().filter(line -> line.startsWith("#"));
  }

  /// Returns the lines that no user has replaced or deleted.
  Set<String> required() {
    Set<String> required = new HashSet<>(written);
    required.removeAll(released);
    return required;
  }

  void release(Set<String> lines) {
    released.addAll(lines);
  }

  /// Starts afresh from a tree on which all clients agree.
  void agreeOn(MemoryTree tree) {
    released.clear();
    written.clear();
    written.addAll(lines(tree, ""));
  }

  /// Returns whether a user wrote this content or, if `merged`, each of its lines.
  boolean wrote(String content, boolean merged) {
    return history.contains(content)
        || (merged
            && content
                .lines()
                .allMatch(line -> history.stream().flatMap(String::lines).anyMatch(line::equals)));
  }

  /// Makes one durable change and returns its description.
  String edit(MemoryTree tree) {
    String path = random.nextInt(3) == 0 ? newPath(tree) : existingPath(tree);
    boolean exists = tree.entry(path).isPresent();
    String description =
        switch (random.nextInt(exists ? 16 : 7)) {
          case 0, 1 -> write(tree, path, newContent());
          case 2 -> {
            String content = history.isEmpty() ? "" : pick(history);
            content.lines().forEach(copied::add);
            yield write(tree, path, content);
          }
          case 3 -> {
            delete(tree, path);
            yield "link to " + tree.link(path, newLine()).entry().detail();
          }
          case 4, 5 -> {
            delete(tree, path);
            tree.makeDirectories(path);
            yield "mkdir";
          }
          case 7, 8 -> delete(tree, path);
          case 9, 10, 11 ->
              rename(tree, path, cautious ? childPath(tree, TreePath.parent(path)) : newPath(tree));
          case 12 -> chmod(tree, path);
          default -> modify(tree, tree.isDirectory(path) ? childPath(tree, path) : path);
        };
    tree.flush();
    return path + ": " + description;
  }

  String existingPath(MemoryTree tree) {
    List<String> paths =
        tree.subtree("").keySet().stream().filter(path -> !path.startsWith(".")).toList();
    return paths.isEmpty() ? newPath(tree) : pick(paths);
  }

  /// Replaces the ignore rules and returns them.
  String ignoreSomething(MemoryTree tree) {
    String rule = pick(NAMES) + pick(List.of("", "/", "*"));
    history.add(rule);
    tree.write(".skerryignore", rule);
    tree.flush();
    return rule;
  }

  private String newPath(MemoryTree tree) {
    List<String> directories = new ArrayList<>(List.of(""));
    tree.subtree("").keySet().stream().filter(tree::isDirectory).forEach(directories::add);
    return childPath(tree, pick(directories));
  }

  private String childPath(MemoryTree tree, String directory) {
    String path = TreePath.child(directory, pick(NAMES));
    return tree.collides(path) ? childPath(tree, directory) : path;
  }

  private String newLine() {
    String line = "#" + ++counter;
    written.add(line);
    return line;
  }

  private String newContent() {
    String middle = largeFiles && random.nextInt(3) == 0 ? pick(FILLERS) : "-";
    return newLine() + "\n" + middle + "\n" + newLine() + "\n";
  }

  private String modify(MemoryTree tree, String path) {
    String[] lines = tree.node(path).content().split("\n");
    if (lines.length < 3) {
      return write(tree, path, newContent());
    }
    int index = random.nextBoolean() ? 0 : lines.length - 1;
    released.add(lines[index]);
    lines[index] = newLine();
    return save(tree, path, String.join("\n", lines) + "\n");
  }

  private String write(MemoryTree tree, String path, String content) {
    release(lines(tree, path));
    content.lines().filter(line -> line.startsWith("#")).forEach(written::add);
    return save(tree, path, content);
  }

  private String save(MemoryTree tree, String path, String content) {
    history.add(content);
    if (tree.entry(path).isFile() && random.nextInt(3) == 0) {
      tree.write("~", content);
      if (cautious) {
        tree.chmod("~", tree.entry(path).attributes().mode() & 0777);
      }
      tree.rename("~", path);
    } else {
      if (tree.isDirectory(path)) {
        tree.delete(path);
      }
      tree.write(path, content);
    }
    return "write " + path + " " + lines(tree, path) + ", " + content.length() + " bytes";
  }

  private String delete(MemoryTree tree, String path) {
    release(lines(tree, path));
    tree.delete(path);
    return "delete";
  }

  private String rename(MemoryTree tree, String from, String to) {
    if (TreePath.isWithin(to, from) || TreePath.isWithin(from, to)) {
      return "unchanged";
    }
    if (tree.entry(to).isPresent() && random.nextBoolean()) {
      tree.rename(to, "~");
      tree.rename(from, to);
      tree.rename("~", from);
      return "swap with " + to;
    }
    delete(tree, to);
    tree.rename(from, to);
    return "rename to " + to;
  }

  private String chmod(MemoryTree tree, String path) {
    if (!tree.entry(path).isFile() && !tree.isDirectory(path)) {
      return "unchanged";
    }
    int mode =
        pick(List.of(0700, 0750, 0755))
            & (cautious ? tree.entry(path).attributes().mode() | 0700 : 0777);
    tree.chmod(path, mode);
    return "chmod " + Integer.toOctalString(mode);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
